import { describe, expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import type { WorkerConfig } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { toUpdateScheduleInput, toWorkerObservation } from '../../../../lambdas/aws/workers.ts';
import {
  decideWorkers,
  getHomeCallTimeout_ms,
  type HomeWorkerResult,
  switchWorkers,
  type WorkerPairObservation,
} from '../../../../lambdas/steps/switch-workers/step.ts';
import { parseResource } from '../../../core/acts.ts';
import { buildPlanAndFacts, eventAt, getShop } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { buildStepContext, listActingEvents, listChanges, listDecidedActs, silent, throttled } from '../fixture.ts';

const rule: WorkerConfig = {
  kind: 'eventbridge-rule',
  name: 'nightly',
  home: { name: 'nightly-use1', bus: 'default' },
  standby: { name: 'nightly-usw2', bus: 'default' },
};
const queue: WorkerConfig = {
  kind: 'event-source-mapping',
  name: 'orders',
  home: { uuid: '0d2f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f' },
  standby: { uuid: '1d2f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f' },
};
const home = (raw: string): HomeWorkerResult => ({ kind: 'seen', value: toWorkerObservation(raw) });
const one = (standby: string, of: HomeWorkerResult, worker: WorkerConfig = rule): WorkerPairObservation => ({
  worker,
  standby: known(toWorkerObservation(standby)),
  home: of,
});
const at = (seconds: number, events = {}) => buildStepContext('switch-workers', seconds, events);
const worker = parseResource('eventbridge-rule nightly');
const ENABLE: Act = { kind: 'enable-worker', worker, region: 'us-west-2', place: 'default/nightly-usw2' };
const DISABLE: Act = { kind: 'disable-worker', worker, region: 'us-east-1', place: 'default/nightly-use1' };

describe('a worker’s state in AWS', () => {
  test.each([
    ['ENABLED', 'enabled'],
    ['ENABLED_WITH_ALL_CLOUDTRAIL_MANAGEMENT_EVENTS', 'enabled'],
    ['DISABLED', 'disabled'],
    ['Enabled', 'enabled'],
    ['Disabled', 'disabled'],
    ['Enabling', 'changing'],
    ['Disabling', 'changing'],
    ['Updating', 'changing'],
    [undefined, 'changing'],
  ])('maps the AWS worker state %s to `%s`', (raw, state) => expect(toWorkerObservation(raw).state).toBe(state));
});

test('switch-workers does not apply to an application without workers', () => {
  expect(switchWorkers.definition.describe(buildPlanAndFacts().plan, { ...getShop(), workers: [] })).toEqual({
    applies: false,
    why: expect.any(String),
  });
});

describe('switch-workers with a reachable home region', () => {
  const first = decideWorkers([one('DISABLED', home('ENABLED'))], at(100));
  test('home’s worker is disabled before the standby’s is enabled', () => {
    expect(listDecidedActs(first)).toEqual([DISABLE]);
    const events = listActingEvents('switch-workers', first, 100);
    const second = decideWorkers([one('DISABLED', home('DISABLED'))], at(101, { events }));
    expect(listDecidedActs(second)).toEqual([ENABLE]);
    expect(listChanges(second)[0]?.change).toEqual({
      resource: worker,
      region: 'us-west-2',
      before: 'DISABLED',
      after: 'enabled',
    });
  });
  test('enables the standby’s worker after one failed attempt to disable home’s', () => {
    const events = listActingEvents('switch-workers', first, 100);
    expect(listDecidedActs(decideWorkers([one('DISABLED', home('ENABLED'))], at(101, { events })))).toEqual([
      ENABLE,
      DISABLE,
    ]);
  });
  test('stops trying to disable home’s workers after three seconds', () => {
    const events = listActingEvents('switch-workers', first, 100);
    expect(listDecidedActs(decideWorkers([one('DISABLED', home('ENABLED'))], at(103, { events })))).toEqual([ENABLE]);
    expect(listDecidedActs(decideWorkers([one('DISABLED', home('ENABLED'))], at(103)))).toEqual([ENABLE]);
  });
  test('the step is done when the standby’s worker is enabled and home’s is not', () => {
    const events = listActingEvents('switch-workers', first, 100);
    const decision = decideWorkers([one('ENABLED', home('DISABLED'))], at(102, { events }));
    expect(decision).toMatchObject({ do: 'done', outcome: 'done', data: { stranded: [] } });
  });
  test('ends as `adopted` when the workers were already switched', () => {
    expect(decideWorkers([one('ENABLED', home('DISABLED'))], at(100))).toMatchObject({ outcome: 'adopted' });
  });
  test('a planned move waits up to a minute for home’s consumer to be disabled', () => {
    const decide = (standby: string, atHome: string, elapsed_s: number, forced = false) => {
      const { operation, state } = at(100);
      const context = { operation: { ...operation, plan: { ...operation.plan, forced } }, state, elapsed_s };
      return decideWorkers([one(standby, home(atHome), queue)], context);
    };
    expect(decide('Disabled', 'Disabling', 59)).toEqual({ do: 'wait', why: 'orders in us-east-1 is Disabling' });
    expect(decide('Disabled', 'Disabled', 5).do).toBe('change');
    expect(decide('Disabled', 'Disabling', 5, true).do).toBe('change');
    expect(decide('Disabled', 'Disabling', 60).do).toBe('change');
    expect(decide('Enabled', 'Disabling', 65)).toMatchObject({ data: { stranded: [{ worker: 'orders' }] } });
  });
  test('a forced move treats a home worker in the `Disabling` state as off', () => {
    const decided = (raw: string) => decideWorkers([one('Enabled', home(raw), queue)], at(100));
    expect(decided('Disabling')).toMatchObject({ outcome: 'adopted' });
    expect(decided('Updating')).toMatchObject({ outcome: 'unconfirmed' });
  });
});

describe('a schedule that has another role than muster.yaml says', () => {
  const WHY = 'the schedule default/hourly has the role a, and muster.yaml says b';
  const hourly: WorkerConfig = {
    kind: 'schedule',
    name: 'hourly',
    home: { name: 'hourly', group: 'default', roleName: 'b' },
    standby: { name: 'hourly', group: 'default', roleName: 'b' },
  };
  const barred = (raw: string) => ({ ...toWorkerObservation(raw), blocker: WHY });
  const inStandby: WorkerPairObservation = {
    worker: hourly,
    standby: known(barred('DISABLED')),
    home: home('DISABLED'),
  };

  test('skips and reports a schedule whose role differs from muster.yaml', () => {
    const both = [inStandby, one('DISABLED', home('DISABLED'))];
    expect(listDecidedActs(decideWorkers(both, at(100)))).toEqual([ENABLE]);
    const later = [inStandby, one('ENABLED', home('DISABLED'))];
    expect(decideWorkers(later, at(101))).toMatchObject({
      do: 'done',
      outcome: 'unconfirmed',
      detail: textContaining('nightly', 'hourly', WHY),
      data: { stranded: [], idle: [{ worker: 'hourly', why: WHY }] },
    });
  });
  test('accepts an already enabled standby schedule despite its mismatched role', () => {
    const works: WorkerPairObservation = { ...inStandby, standby: known(barred('ENABLED')) };
    expect(decideWorkers([works], at(101))).toMatchObject({ do: 'done', outcome: 'adopted' });
  });
  test('reports a home schedule that stays enabled because of its mismatched role', () => {
    const atHome: HomeWorkerResult = { kind: 'seen', value: barred('ENABLED') };
    const stays: WorkerPairObservation = {
      worker: hourly,
      standby: known(toWorkerObservation('ENABLED')),
      home: atHome,
    };
    expect(decideWorkers([stays], at(101))).toMatchObject({
      outcome: 'unconfirmed',
      data: { stranded: [{ worker: 'hourly', why: textContaining(WHY) }] },
    });
  });
});

describe('switch-workers with an unreachable home region', () => {
  const lost: HomeWorkerResult = { kind: 'failed', failure: silent };
  test('enables the standby’s worker immediately when home does not answer', () => {
    expect(listDecidedActs(decideWorkers([one('DISABLED', lost)], at(100)))).toEqual([ENABLE]);
  });
  test.each([
    ['silent', lost, 'us-east-1'],
    ['not asked any more', { kind: 'not-asked' } as const, 'us-east-1'],
    ['throttled', { kind: 'failed', failure: throttled } as const, 'ThrottlingException: Rate exceeded'],
    ['still at work', home('ENABLED'), 'ENABLED'],
  ])('lists the workers that may still run when home is %s', (_, of, why) => {
    const decision = decideWorkers([one('ENABLED', of), one('ENABLED', home('DISABLED'), queue)], at(104));
    expect(decision).toMatchObject({
      do: 'done',
      outcome: 'unconfirmed',
      data: { stranded: [{ worker: 'nightly', why: textContaining(why) }] },
      detail: textContaining('us-east-1', 'nightly', why),
    });
  });
  test('calls to home get three seconds in total, plus one to confirm a change', () => {
    expect(getHomeCallTimeout_ms(at(100))).toBe(3_000);
    expect(getHomeCallTimeout_ms(at(102))).toBe(1_000);
    expect(getHomeCallTimeout_ms(at(104))).toBe(0);
    const events = listActingEvents('switch-workers', decideWorkers([one('DISABLED', home('ENABLED'))], at(100)), 100);
    expect(getHomeCallTimeout_ms(at(104, { events }))).toBe(1_000);
    const there = listActingEvents('switch-workers', decideWorkers([one('DISABLED', lost)], at(100)), 100);
    expect(getHomeCallTimeout_ms(at(104, { events: there }))).toBe(0);
    // In a planned move it answers.
    expect(getHomeCallTimeout_ms(at(104, { from: buildPlanAndFacts('healthy') }))).toBe(1_000);
  });
  test.each([
    ['fenced', 1_000],
    ['unreachable', 0],
  ] as const)(
    'if the reconciler last found home `%s`, a late call to home has a timeout of %i ms',
    (fence, timeout_ms) => {
      const events = [eventAt({ type: 'fence-observed', by: 'x', data: { fence, detail: '' } }, 90)];
      expect(getHomeCallTimeout_ms(at(104, { events }))).toBe(timeout_ms);
    },
  );
});

describe('the standby’s worker', () => {
  const gone: HomeWorkerResult = { kind: 'not-asked' };
  test('waits without another call while the standby’s worker is `Enabling`', () => {
    expect(decideWorkers([one('Enabling', gone, queue)], at(110))).toEqual({
      do: 'wait',
      why: textContaining('orders', 'Enabling'),
    });
  });
  test('enables the other workers while waiting for one that cannot be read', () => {
    const unseen: WorkerPairObservation = { worker: queue, standby: unknown('silent'), home: gone };
    expect(listDecidedActs(decideWorkers([one('DISABLED', gone), unseen], at(110)))).toEqual([ENABLE]);
    expect(decideWorkers([one('ENABLED', gone), unseen], at(110))).toMatchObject({ do: 'wait' });
  });
});

describe('toUpdateScheduleInput', () => {
  const now_ms = Date.parse('2026-11-20T23:14:00.000Z');
  const found = {
    Arn: 'arn:aws:scheduler:us-west-2:111122223333:schedule/dr/hourly',
    CreationDate: new Date(0),
    LastModificationDate: new Date(0),
    $metadata: {},
    Name: 'hourly',
    GroupName: 'dr',
    Description: 'what it is for',
    ScheduleExpression: 'rate(1 hour)',
    ScheduleExpressionTimezone: 'Europe/Berlin',
    FlexibleTimeWindow: { Mode: 'FLEXIBLE' as const, MaximumWindowInMinutes: 5 },
    KmsKeyArn: 'arn:aws:kms:us-west-2:111122223333:key/k',
    ActionAfterCompletion: 'NONE' as const,
    EndDate: new Date('2027-01-01T00:00:00.000Z'),
    State: 'DISABLED' as const,
    Target: { Arn: 'a', RoleArn: 'r', Input: '{"x":1}', RetryPolicy: { MaximumRetryAttempts: 3 } },
  };
  const { Arn: _a, CreationDate: _c, LastModificationDate: _l, $metadata: _m, ...definition } = found;
  test('changes a schedule’s state and keeps all its other fields', () => {
    expect(toUpdateScheduleInput(found, true, now_ms)).toEqual({ ...definition, State: 'ENABLED' });
    expect(toUpdateScheduleInput(found, false, now_ms)).toEqual({ ...definition, State: 'DISABLED' });
  });
  test('keeps a schedule’s start date only when it is in the future', () => {
    const StartDate = new Date(now_ms + 1);
    expect(toUpdateScheduleInput({ ...found, StartDate }, true, now_ms).StartDate).toEqual(StartDate);
    expect(toUpdateScheduleInput({ ...found, StartDate: new Date(now_ms) }, true, now_ms)).not.toHaveProperty(
      'StartDate',
    );
  });
  test('throws when the schedule’s definition is incomplete', () => {
    const { Target: _t, ...less } = found;
    expect(() => toUpdateScheduleInput(less, true, now_ms)).toThrow('hourly');
  });
});
