import { describe, expect, test } from 'vitest';
import type { FailedAdjustment } from '../../../core/aws/changes.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { ECS_SUSPEND_FLAGS } from '../../../core/compute/ecs/scaling.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findDueScaleIn } from '../../../core/reconciler/due.ts';
import { findBake, planIdleCapacity } from '../../../core/slack/bake.ts';
import { stepActing } from '../../lambdas/steps/fixture.ts';
import { capacityAct, notAdjusted } from '../acts.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, getShop, HOME, observedService, timeAt } from '../fixture.ts';

const app = { ...getShop(), bake_minutes: 30 };
const at_ms = (seconds: number): number => Date.parse(timeAt(seconds));
const verified = (outcome: 'done' | 'skipped', seconds: number) =>
  eventAt({ type: 'step-done', by: 'step:verify', data: { step: 'verify', outcome, detail: '' } }, seconds);
const ended = (outcome: 'succeeded' | 'failed', seconds: number) =>
  eventAt({ type: 'operation-ended', by: 'step:report', data: { outcome, why: '' } }, seconds);
const scaledIn = (left: readonly FailedAdjustment[], seconds: number) =>
  eventAt({ type: 'side-scaled-in', by: 'muster:reconciler', data: { region: HOME, done: [], left } }, seconds);
const moved = (...more: Parameters<typeof approvedOperation>[0] & object): Operation =>
  approvedOperation([verified('done', 590), ended('succeeded', 600), ...more], buildPlanAndFacts('healthy'));

describe('the bake period of a planned move', () => {
  test('the bake period lasts for the configured minutes after a verified move', () => {
    expect(findBake([moved()], app)?.endsAt).toBe(timeAt(600 + 30 * 60));
  });
  test.each<[string, Operation]>([
    [
      'the move was forced: the fence decides about home',
      approvedOperation([verified('done', 590), ended('succeeded', 600)]),
    ],
    [
      'no check verified the move',
      approvedOperation([verified('skipped', 590), ended('succeeded', 600)], buildPlanAndFacts('healthy')),
    ],
    ['it failed', approvedOperation([verified('done', 590), ended('failed', 600)], buildPlanAndFacts('healthy'))],
    ['it runs', approvedOperation([verified('done', 590)], buildPlanAndFacts('healthy'))],
  ])('a move has no bake period if %s', (_, operation) => {
    expect(findBake([operation], app)).toBeUndefined();
  });
  test('a newer finished move cancels the pending scale-in, but a newer request does not', () => {
    const [older, at] = [moved(), at_ms(600 + 31 * 60)];
    expect(findDueScaleIn([approvedOperation([ended('succeeded', 600)]), older], app, at)).toBeUndefined();
    expect(findDueScaleIn([approvedOperation([], buildPlanAndFacts('healthy')), older], app, at)).toBe(older);
  });
  test.each([
    ['is not scaled in during the bake period', 29 * 60, [], false],
    ['is scaled in after the bake period', 30 * 60, [], true],
    ['is scaled in only once', 31 * 60, [scaledIn([], 600 + 30 * 60)], false],
    [
      'is scaled in again if a service was not adjusted',
      31 * 60,
      [scaledIn([notAdjusted('ecs web')], 600 + 30 * 60)],
      true,
    ],
    [
      'gets no more scale-in attempts after a day',
      25 * 3_600,
      [scaledIn([notAdjusted('ecs web')], 600 + 30 * 60)],
      false,
    ],
  ] as const)('the old region %s', (_, after_s, events, isDue) => {
    expect(findDueScaleIn([moved(...events)], app, at_ms(600 + after_s)) !== undefined).toBe(isDue);
  });
});

test('scale-in lowers only services that are observed above their idle capacity', () => {
  const [web, orders] = app.services;
  if (web === undefined || orders === undefined) throw new Error('the example has two services');
  const seen = [known(observedService({ region: HOME, min: 4, desired: 6, max: 24 })), unknown('no answer')];
  expect(planIdleCapacity(moved(), app, seen)).toEqual([
    {
      kind: 'service',
      role: 'idle',
      side: 'home',
      service: web,
      change: {
        resource: { kind: web.kind, name: web.name },
        region: HOME,
        after: { min: 4, desired: 6, max: 24 },
        before: { min: web.idle.min, desired: web.idle.desired, max: web.idle.max },
      },
    },
  ]);
  expect(
    planIdleCapacity(moved(), app, [known(observedService({ region: HOME, min: 0, desired: 0, max: 1 }))]),
  ).toEqual([]);
});

test('after the bake period, a stopped service returns to idle capacity unless it is a worker', () => {
  const [web] = app.services;
  if (web?.kind !== 'ecs') throw new Error('the example has a service of ECS');
  const resource = { kind: web.kind, name: web.name };
  const before = { min: 4, desired: 6, max: 24, suspended: ['ScheduledScalingSuspended'] };
  const after = { min: 0, desired: 0, max: 24, suspended: [] };
  const stopped = stepActing('stop-writes', capacityAct('ecs web', HOME, [0, 0, 24]), 500, {
    resource,
    region: HOME,
    before,
    after,
  });
  const off = [...ECS_SUSPEND_FLAGS];
  const seen = [known(observedService({ region: HOME, min: 0, desired: 0, max: 24, suspended: off }))];
  expect(planIdleCapacity(moved(stopped), app, seen).map(({ change }) => change.before)).toEqual([
    { ...web.idle, suspended: ['ScheduledScalingSuspended'] },
  ]);
  const worker = { ...app, services: [{ ...web, worker: true }] };
  expect(planIdleCapacity(moved(stopped), worker, seen).map(({ change }) => change.before)).toEqual([
    { min: 0, desired: 0, max: web.idle.max },
  ]);
  // Without idle tasks its scaling must still work.
  const none = { ...app, services: [{ ...web, idle: { min: 0, desired: 0, max: 2 } }] };
  const standing = { min: 0, desired: 0, max: 2, suspended: ['ScheduledScalingSuspended'] };
  expect(planIdleCapacity(moved(stopped), none, seen).map(({ change }) => change.before)).toEqual([standing]);
  expect(planIdleCapacity(moved(stopped), none, [known(observedService({ region: HOME, ...standing }))])).toEqual([]);
});

test('restores a service’s auto scaling settings when only a later change recorded them', () => {
  const [web] = app.services;
  if (web?.kind !== 'ecs') throw new Error('the example has a service of ECS');
  const stop = (seconds: number, before: object) =>
    stepActing('stop-writes', capacityAct('ecs web', HOME, [0, 0, 24]), seconds, {
      resource: { kind: web.kind, name: web.name },
      region: HOME,
      before,
      after: { desired: 0 },
    });
  const suspended = ['ScheduledScalingSuspended'];
  const operation = moved(stop(500, { desired: 6 }), stop(510, { min: 4, desired: 0, max: 24, suspended }));
  const seen = [
    known(observedService({ region: HOME, min: 0, desired: 0, max: 24, suspended: [...ECS_SUSPEND_FLAGS] })),
  ];
  expect(planIdleCapacity(operation, app, seen).map(({ change }) => change.before)).toEqual([
    { ...web.idle, suspended },
  ]);
});
