import { describe, expect, test } from 'vitest';
import type { Change, OwnStepEvent } from '../../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import {
  type DesiredSetting,
  fillMissingValues,
  findRestoreTarget,
  getPreviousCapacity,
  listFenceActsInForce,
  planHomeRestore,
  planRollback,
  planWorkerRestart,
} from '../../../core/operation/undo.ts';
import {
  buildOperation,
  fenceLiftedAt,
  noReturnAt,
  operationEnded,
  undone,
} from '../../lambdas/reconciler/operations.ts';
import { stepActing } from '../../lambdas/steps/fixture.ts';
import { END_OPERATION, notAdjusted, parseResource } from '../acts.ts';
import { eventAt, HOME, STANDBY, timeAt } from '../fixture.ts';
import { withWorkers } from '../placed.ts';

const app = { ...withWorkers(), fence: { listeners: ['first', 'second'] } } as ApplicationConfig;
const changeOf = (words: string, region: string, before: unknown = 'old', more: Partial<Change> = {}): Change => ({
  resource: parseResource(words),
  region,
  before,
  after: 'new',
  ...more,
});
const byStep = (step: StepId, seconds: number, change?: Change) => stepActing(step, END_OPERATION, seconds, change);
const byReconciler = (seconds: number, change: Change, runsTwice?: true) =>
  eventAt(
    { type: 'fence-acting', by: 'muster', data: { act: END_OPERATION, change, ...(runsTwice && { runsTwice }) } },
    seconds,
  );
const format = (settings: readonly DesiredSetting[]): string[] =>
  settings.map(({ kind, change, side, role }) => `${kind} ${change.resource.name} ${side} ${role}`);
const listValues = (settings: readonly DesiredSetting[]): unknown[] => settings.map(({ change }) => change.before);
const withPlan = (operation: Operation, plan: Partial<Operation['plan']>): Operation => ({
  ...operation,
  plan: { ...operation.plan, ...plan },
});
const BACK = { from: STANDBY, to: HOME };
const call = { do: 'run' } as OwnStepEvent;

describe('a rollback', () => {
  const plan = (...events: ReturnType<typeof eventAt>[]) => planRollback(buildOperation(events), app);
  const begun = [
    byStep('prewarm', 10, changeOf('ecs web', STANDBY)),
    byStep('fence', 70, changeOf('listener second', HOME)),
    byReconciler(71, changeOf('ecs web', HOME)),
    byStep('fence', 72, changeOf('ecs orders', HOME)),
    byStep('scale-out', 80, changeOf('ecs orders', STANDBY)),
    byStep('scale-out', 81),
    byStep('promote-database', 82, changeOf('db-instance added', STANDBY)),
    byStep('own-capacity', 83, changeOf('function warm', STANDBY, 'old', { call })),
    byStep('switch-listener', 84, changeOf('listener door', STANDBY, 'old', { listenerAction: {} })),
    byStep('early-traffic', 85, changeOf('flag f', STANDBY)),
  ];

  test('a rollback reverts the changes of the steps and the reconciler in reverse order', () => {
    expect(format(plan(...begun))).toEqual([
      'traffic f home idle',
      'page door standby idle',
      'function warm standby idle',
      'instance added standby idle',
      'service orders standby off',
      'service orders home active',
      'service web home active',
      'users second home active',
      'service web standby idle',
    ]);
  });
  test('a rollback reverts nothing after the point of no return', () => {
    expect(plan(...begun, noReturnAt(90))).toEqual([]);
  });
  test.each([
    ['a step that is never rolled back', byStep('own-ready', 80, changeOf('function f', STANDBY, 'old', { call }))],
    ['the reconciler in the region that is moved to', byReconciler(80, changeOf('ecs orders', STANDBY))],
    ['a listener of which there is no copy', byStep('switch-listener', 80, changeOf('listener door', STANDBY))],
    ['a service that is not configured', byStep('fence', 80, changeOf('ecs gone', HOME))],
  ])('a rollback does not revert the change of %s', (_, event) => {
    expect(plan(event)).toEqual([]);
  });
  test('rolling back a failback restores the standby’s capacity and returns home to idle', () => {
    const failback = buildOperation([
      byStep('scale-out', 70, changeOf('ecs web', HOME)),
      byStep('scale-out', 71, changeOf('ecs orders', HOME)),
      byStep('stop-writes', 80, changeOf('ecs orders', STANDBY)),
    ]);
    expect(format(planRollback(withPlan(failback, BACK), app))).toEqual([
      'service orders standby active',
      'service orders home off',
      'service web home idle',
    ]);
  });
  test('rolling back a drill deletes its test record and keeps the reconciler’s changes', () => {
    const drill = buildOperation([
      byStep('test-record', 70, changeOf('test-record drill.example', STANDBY)),
      byReconciler(80, changeOf('ecs web', STANDBY)),
    ]);
    expect(format(planRollback(withPlan(drill, { kind: 'drill', from: STANDBY }), app))).toEqual([
      'record drill.example standby idle',
    ]);
  });
  test('a rollback restores the oldest recorded value of each capacity field', () => {
    const settings = plan(
      byStep('fence', 72, changeOf('ecs web', HOME, { min: 4, desired: 0, max: 24 })),
      byReconciler(70, changeOf('ecs web', HOME, { desired: 6 })),
      byReconciler(74, changeOf('ecs web', HOME, { min: 0, desired: 0, max: 9 })),
    );
    expect(listValues(settings)).toEqual([{ min: 4, desired: 6, max: 24 }]);
  });
});

describe('the restore of home', () => {
  const stopping = (before: string, seconds: number, ...more: ReturnType<typeof eventAt>[]) =>
    buildOperation([byStep('fence', seconds, changeOf('ecs web', HOME, before)), ...more]);
  const failback = withPlan(buildOperation([byStep('stop-writes', 70, changeOf('ecs web', STANDBY))]), BACK);

  test.each<[string, Operation, string]>([
    ['failed', stopping('older', 70, operationEnded('failed', 90)), 'older'],
    ['was rolled back in part', stopping('older', 70, undone([notAdjusted('ecs web')], 90)), 'older'],
    ['was rolled back', stopping('older', 70, undone([], 90)), 'own'],
    ['succeeded', stopping('older', 70, operationEnded('succeeded', 90)), 'own'],
    ['had its fence lifted', stopping('older', 70, fenceLiftedAt(90)), 'own'],
    ['left the other region', failback, 'own'],
  ])('chooses which recorded capacity to restore at home when an earlier operation %s', (_, older, expected) => {
    expect(listValues(planHomeRestore([stopping('own', 500, fenceLiftedAt(600)), older], app))).toEqual([expected]);
  });
  test('restoring home reverts only the changes in the home region', () => {
    const own = stopping(
      'own',
      70,
      byStep('scale-out', 80, changeOf('ecs web', STANDBY)),
      undone([], 90),
      fenceLiftedAt(99),
    );
    expect(format(planHomeRestore([own], app))).toEqual(['service web home active']);
    expect(planHomeRestore([], app)).toEqual([]);
  });
});

describe('worker restart after the application returns to its intended region', () => {
  const operation = buildOperation([
    byReconciler(500, changeOf('ecs web', STANDBY)),
    byReconciler(510, changeOf('eventbridge-rule nightly', STANDBY), true),
    byReconciler(520, changeOf('ecs orders', HOME), true),
    byReconciler(530, changeOf('ecs orders', STANDBY), true),
  ]);
  test('restarts workers that were stopped because they ran in both regions', () => {
    expect(format(planWorkerRestart(operation, app))).toEqual([
      'service orders standby active',
      'worker nightly standby active',
    ]);
  });
  test('does not restart workers that were handled when the application last returned', () => {
    const backBefore = { ...operation, home: { ...operation.home, intentMetAt: timeAt(510) } };
    expect(format(planWorkerRestart(backBefore, app))).toEqual(['service orders standby active']);
    expect(listFenceActsInForce(backBefore).map(({ at }) => at)).toEqual([500, 520, 530].map(timeAt));
  });
});

test.each<[string, object | undefined]>([
  ['ecs orders', { kind: 'service', service: { name: 'orders' } }],
  ['eventbridge-rule nightly', { kind: 'worker', worker: { name: 'nightly' } }],
  ['listener second', { kind: 'users', listener: 'second' }],
  ['test-record drill.example', { kind: 'record', record: 'drill.example' }],
  ['eventbridge-rule orders', undefined],
  ['ecs nightly', undefined],
  ['ecs second', undefined],
  ['listener third', undefined],
])('matches a recorded change to a configured resource by kind and name: %s', (words, expected) => {
  const target = findRestoreTarget(changeOf(words, HOME), app);
  if (expected === undefined) expect(target).toBeUndefined();
  else expect(target).toMatchObject(expected);
});

test.each<[unknown, unknown, unknown]>([
  [
    { min: undefined, desired: 0 },
    { min: 4, desired: 6 },
    { min: 4, desired: 0 },
  ],
  ['ENABLED', 'DISABLED', 'ENABLED'],
  [null, { min: 4 }, null],
  [{ desired: 6 }, 'absent', { desired: 6 }],
])('fills only the missing fields of the recorded value %j from the later value %j', (oldest, next, expected) => {
  const [first, second] = [changeOf('ecs web', HOME, oldest), changeOf('ecs web', HOME, next)];
  expect(fillMissingValues(first, second)).toEqual({ ...first, before: expected });
});

test.each([
  [{ min: 4, desired: 6, max: 24, suspended: [] }, {}],
  [{ min: 4, desired: 6, max: 24 }, {}],
  [{}, { min: undefined, desired: 0, max: undefined }],
])('adds no scaling bounds or suspension to the recorded capacity %j', (before, defaults) => {
  expect(getPreviousCapacity(changeOf('ecs web', HOME, before))).toStrictEqual({ ...defaults, ...before });
});
