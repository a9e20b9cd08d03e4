import { afterEach, describe, expect, test, vi } from 'vitest';
import type { OwnStepEvent } from '../../../core/aws/changes.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import { loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { restoreHome, rollBackEndedOperation } from '../../../lambdas/reconciler/adjust.ts';
import { capacityAct, PUT_FLAG, parseResource } from '../../core/acts.ts';
import { buildTerms, HOME, STANDBY } from '../../core/fixture.ts';
import { AT_HOME, AWAY, WORKING, type WorkloadScene, withWorkers } from '../../core/placed.ts';
import { type FakeAwsAnswer, type FakeAwsCall, fakeAws, timeoutError } from '../aws.ts';
import { stepActing } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, fenceLiftedAt, homeStopped, noReturnAt, operationEnded, prewarmed } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const app = withWorkers();
const ANSWERS = { RegisterScalableTarget: {}, UpdateService: {}, EnableRule: {}, DisableRule: {}, DeleteObject: {} };
const counts = (desired: number) => ({ min: desired, desired, max: 12 });
const orders = (step: StepId, region: string, before: number, after: number, seconds: number) =>
  stepActing(step, capacityAct('ecs orders', region, [after, after, 12]), seconds, {
    resource: parseResource('ecs orders'),
    region,
    before: counts(before),
    after: counts(after),
  });
const cron = (region: string, seconds: number) => {
  const worker = { kind: 'eventbridge-rule', name: 'nightly' } as const;
  const [before, after] = region === HOME ? ['ENABLED', 'disabled'] : ['DISABLED', 'enabled'];
  const kind = region === HOME ? 'disable-worker' : 'enable-worker';
  return stepActing('switch-workers', { kind, worker, region }, seconds, { resource: worker, region, before, after });
};

const formatCalls = (calls: readonly FakeAwsCall[]): string[] =>
  calls
    .filter(({ name }) => name !== 'RegisterScalableTarget')
    .map(({ name, region, input }) =>
      name === 'UpdateService' ? `${region} ${input['service']} ${input['desiredCount']}` : `${region} ${name}`,
    );

/** Each call of `minute` is one run of the duty. It returns what was set, and what the ledger has as left. */
async function stage(duty: typeof rollBackEndedOperation, events: readonly TimedEvent[], seconds = 560) {
  const of = await setUpReconciler(events, seconds);
  const minute = async (
    turns: WorkloadScene | readonly WorkloadScene[],
    answers: Readonly<Record<string, FakeAwsAnswer>> = {},
  ) => {
    stubPlacement(...[turns].flat());
    const calls = fakeAws({ ...ANSWERS, ...answers });
    const { operations: recent } = await loadRecentOperations(of.ledger, 'shop');
    const terms = buildTerms(app);
    await of.run(duty, { app, operations: recent.map((one) => ({ ...one, request: { ...one.request, terms } })) });
    const data = of.listNewEvents().at(-1)?.data;
    const left = data !== undefined && 'left' in data ? data.left : undefined;
    return { calls, set: formatCalls(calls), left: left?.map((one) => `${one.resource.name} ${one.why.code}`) };
  };
  return { ...of, minute };
}

describe('the pre-warm of an expired request', () => {
  const expired = [prewarmed(10), operationEnded('expired', 1_000)];
  test('rolls back pre-warmed capacity only after users have left the standby', async () => {
    const { minute, listNewEventTypes } = await stage(rollBackEndedOperation, expired, 4_600);
    const there = { writer: 'none', users: [STANDBY] };
    expect(await minute(there)).toMatchObject({ set: [], left: ['web users-there'] });
    await minute(there);
    expect(listNewEventTypes()).toEqual(['operation-undone']);
    const { calls, set, left } = await minute(AT_HOME);
    expect([set, left]).toEqual([['us-west-2 web 1'], []]);
    expect(calls[0]?.input).toMatchObject({ MinCapacity: 1, MaxCapacity: 2 });
    expect((await minute(AT_HOME)).calls).toEqual([]);
  });
  test('keeps pre-warmed capacity when a newer operation has the lock', async () => {
    const { run, takeLock, listNewEventTypes } = await stage(rollBackEndedOperation, expired, 4_600);
    stubPlacement(AT_HOME);
    const calls = fakeAws(ANSWERS);
    takeLock();
    await run(rollBackEndedOperation);
    expect([calls, listNewEventTypes()]).toEqual([[], []]);
  });
});

describe('capacity that people may need for a move by hand', () => {
  const aborted = [prewarmed(10), operationEnded('aborted', 500)];
  const RAISED = { ...AT_HOME, standby: { web: 9 } };

  test('stays for as long as users are down', async () => {
    const { minute } = await stage(rollBackEndedOperation, aborted);
    expect(await minute({ ...AT_HOME, home: 'lost' })).toMatchObject({ set: [], left: ['web kept'] });
    expect(await minute(AT_HOME)).toMatchObject({ set: ['us-west-2 web 1'], left: [] });
  });
  test('stays while its count cannot be read', async () => {
    const { minute } = await stage(rollBackEndedOperation, [prewarmed(10), operationEnded('declined', 500)]);
    expect(await minute({ ...AT_HOME, standby: 'lost' })).toMatchObject({ set: [], left: ['web unobserved'] });
  });
  test('stays if scale-out has only repeated a person’s count', async () => {
    const change = { resource: parseResource('ecs web'), region: STANDBY, before: counts(9), after: counts(9) };
    const repeated = stepActing('scale-out', capacityAct('ecs web', STANDBY, [9, 9, 12]), 80, change);
    const { minute } = await stage(rollBackEndedOperation, aborted.toSpliced(1, 0, ...approvedAt(60), repeated));
    expect(await minute(RAISED)).toMatchObject({ set: [], left: ['web kept'] });
  });
  test('does not delay an older rollback at home', async () => {
    const older = await setUpReconciler(
      aborted.toSpliced(1, 0, ...approvedAt(60), orders('fence', HOME, 3, 0, 70)),
      560,
    );
    const { run, watch } = await setUpReconciler(aborted, 560);
    stubPlacement(RAISED);
    const calls = fakeAws(ANSWERS);
    await run(rollBackEndedOperation, { operations: [...watch.operations, ...older.watch.operations] });
    expect(formatCalls(calls)).toEqual(['us-east-1 orders 3']);
  });
});

describe('a custom step, which may have started workers,', () => {
  const call = { version: 1, do: 'run', point: 'capacity', from: HOME, to: STANDBY } as OwnStepEvent;
  const change = { resource: parseResource('function jobs'), region: STANDBY, before: 'undone', after: 'called', call };
  const called = stepActing('own-capacity', { kind: 'call-function', name: 'jobs', region: STANDBY }, 70, change);
  const begun = [prewarmed(10), ...approvedAt(60), called];
  const UNDO = { Invoke: { Payload: '{"status":"done"}' } };
  const UNDONE = { set: ['us-west-2 Invoke'], left: ['web kept'] };

  test.each(['aborted', 'failed', 'expired'] as const)('stays only while home is lost (%s)', async (outcome) => {
    const { minute } = await stage(rollBackEndedOperation, [...begun, operationEnded(outcome, 500)]);
    expect(await minute({ ...AT_HOME, home: 'lost' }, UNDO)).toMatchObject({
      set: [],
      left: ['jobs kept', 'web kept'],
    });
    expect(await minute({ ...AT_HOME, home: { door: 'silent' } }, UNDO)).toMatchObject(UNDONE);
  });
  test.each<[string, WorkloadScene]>([
    ['only home’s application fails', { ...AT_HOME, home: { door: 'silent' } }],
    ['people have raised a count', { ...AT_HOME, standby: { web: 9 } }],
  ])('is undone at once if %s', async (_, where) => {
    const { minute } = await stage(rollBackEndedOperation, [...begun, operationEnded('aborted', 500)]);
    expect(await minute(where, UNDO)).toMatchObject(UNDONE);
  });
  test('does not wait for the kept capacity of a newer promote', async () => {
    const older = await setUpReconciler([...begun, operationEnded('aborted', 500)], 560);
    const { run, watch } = await setUpReconciler([prewarmed(10), operationEnded('aborted', 500)], 560);
    stubPlacement({ ...AT_HOME, standby: { web: 9 } });
    const calls = fakeAws(UNDO);
    await run(rollBackEndedOperation, { operations: [...watch.operations, ...older.watch.operations] });
    expect(formatCalls(calls)).toEqual(UNDONE.set);
  });
});

describe('an aborted move', () => {
  const begun = [
    prewarmed(10),
    ...approvedAt(60),
    orders('fence', HOME, 3, 0, 70),
    orders('scale-out', STANDBY, 0, 3, 80),
  ];
  const aborted = [...begun, cron(HOME, 90), cron(STANDBY, 91), operationEnded('aborted', 500)];

  test('a rollback restarts each worker at home once it has stopped in the standby', async () => {
    const { minute } = await stage(rollBackEndedOperation, aborted);
    const draining = { ...AT_HOME, standby: { orders: [0, 3] as const } };
    expect(
      await minute([{ ...AT_HOME, standby: WORKING }, { ...AT_HOME, standby: { orders: [3, 3] } }, draining]),
    ).toMatchObject({
      set: ['us-west-2 DisableRule', 'us-east-1 EnableRule', 'us-west-2 orders 0', 'us-west-2 web 1'],
      left: ['orders runs-elsewhere'],
    });
    expect(await minute(AT_HOME)).toMatchObject({ set: ['us-east-1 orders 3'], left: [] });
  });
  test('a rollback does not restart a worker that failed to stop in the standby', async () => {
    const { minute } = await stage(rollBackEndedOperation, aborted);
    const { left } = await minute(
      { ...AT_HOME, standby: WORKING },
      { DisableRule: timeoutError(), UpdateService: timeoutError() },
    );
    expect(left).toEqual([
      'nightly silent',
      'nightly runs-elsewhere',
      'orders silent',
      'orders runs-elsewhere',
      'web silent',
    ]);
  });
  test('a rollback restarts a single-task worker only after it has stopped in the standby', async () => {
    const events = [...approvedAt(60), orders('fence', HOME, 1, 0, 70), operationEnded('aborted', 500)];
    const { minute } = await stage(rollBackEndedOperation, events);
    expect(await minute({ ...AT_HOME, standby: { orders: [0, 1] } })).toMatchObject({
      set: [],
      left: ['orders runs-elsewhere'],
    });
    expect(await minute(AT_HOME)).toMatchObject({ set: ['us-east-1 orders 1'], left: [] });
  });
  test('a rollback stops a worker in the standby even if users are there', async () => {
    const { minute } = await stage(rollBackEndedOperation, [...begun, operationEnded('aborted', 500)]);
    expect(await minute({ writer: 'none', users: [STANDBY] })).toMatchObject({
      set: ['us-west-2 orders 0', 'us-east-1 orders 3'],
      left: ['web users-there'],
    });
  });
  test('a rollback routes users home only if the writer is there', async () => {
    const flag = {
      resource: { kind: 'flag', name: 'f' },
      region: STANDBY,
      before: 'absent',
      after: 'present',
    } as const;
    const { minute } = await stage(rollBackEndedOperation, [
      stepActing('early-traffic', PUT_FLAG, 80, flag),
      operationEnded('aborted', 500),
    ]);
    expect(await minute(AWAY)).toMatchObject({ set: [], left: ['f cannot-write'] });
    expect(await minute({ ...AWAY, writer: HOME })).toMatchObject({ set: ['us-west-2 DeleteObject'], left: [] });
  });
  test('a rollback starts only the worker that an earlier restore left stopped', async () => {
    const data = { done: [{ resource: parseResource('ecs web'), region: HOME, value: {} }], left: [] };
    const restored = { ...fenceLiftedAt(200), event: { type: 'home-restored', by: 'muster', data } } as const;
    const events = [homeStopped(69), orders('fence', HOME, 3, 0, 70), restored, operationEnded('aborted', 500)];
    expect((await (await stage(rollBackEndedOperation, events)).minute(AT_HOME)).set).toEqual(['us-east-1 orders 3']);
  });
});

describe('restoreHome', () => {
  const stopped = [
    ...approvedAt(60),
    homeStopped(70),
    noReturnAt(80),
    operationEnded('failed', 400),
    fenceLiftedAt(500),
  ];
  test('restores the home region to the capacity recorded in the ledger', async () => {
    const { minute, listNewEventTypes } = await stage(restoreHome, stopped);
    const { calls, set, left } = await minute(AT_HOME);
    expect([set, left, listNewEventTypes()]).toEqual([['us-east-1 web 6'], [], ['home-restored']]);
    expect(calls[0]?.input).toMatchObject({ MinCapacity: 4, MaxCapacity: 24 });
  });
  test('a restore keeps a higher task count that an operator has set', async () => {
    const { minute } = await stage(restoreHome, stopped);
    expect(await minute({ ...AT_HOME, home: 'apis-silent' })).toMatchObject({ set: [], left: ['web silent'] });
    const { calls, set } = await minute({ ...AT_HOME, home: { web: 30 } });
    expect([set, calls[0]?.input['MaxCapacity']]).toEqual([['us-east-1 web 30'], 30]);
  });
  test('a restore starts only the workers that are not running in the standby', async () => {
    const events = [...stopped, orders('fence', HOME, 3, 0, 71), cron(HOME, 72)];
    const { minute } = await stage(restoreHome, events);
    expect(await minute({ ...AWAY, standby: { orders: [3, 3] } })).toMatchObject({
      set: ['us-east-1 EnableRule', 'us-east-1 web 6'],
      left: [],
    });
  });
  test('restores nothing when a newer operation has the lock', async () => {
    const { run, listNewEventTypes, takeLock } = await stage(restoreHome, stopped);
    stubPlacement(AT_HOME);
    const calls = fakeAws(ANSWERS);
    takeLock();
    await run(restoreHome);
    expect([calls, listNewEventTypes()]).toEqual([[], []]);
  });
  test('retries a failed capacity restore and reports the failure once', async () => {
    const { minute, listNewEventTypes } = await stage(restoreHome, stopped);
    for (const _ of [1, 2]) {
      expect(await minute(AT_HOME, { UpdateService: timeoutError() })).toMatchObject({
        set: ['us-east-1 web 6'],
        left: ['web silent'],
      });
    }
    expect(listNewEventTypes()).toEqual(['home-restored']);
  });
});
