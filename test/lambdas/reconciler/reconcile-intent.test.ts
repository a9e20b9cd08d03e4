import { afterEach, describe, expect, test, vi } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { describeGuardRefusal, findWorkersToStop } from '../../../core/reconciler/divergence.ts';
import { listChannelNotices } from '../../../core/slack/messages/notices.ts';
import { recordPlacement } from '../../../lambdas/evidence/placement-history.ts';
import { reconcileIntent } from '../../../lambdas/reconciler/reconcile-intent.ts';
import { parseResource } from '../../core/acts.ts';
import { buildPlanAndFacts, castVote, eventAt, HOME, STANDBY, timeAt } from '../../core/fixture.ts';
import { AT_HOME, AWAY, buildWorkloadPlacement, WORKING, type WorkloadScene, withWorkers } from '../../core/placed.ts';
import { fakeAws } from '../aws.ts';
import { stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, buildOperation, operationEnded, prewarmed, promoted } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

const app = withWorkers();
const healthy = buildPlanAndFacts('healthy');
const moved = [...approvedAt(60), stepDone('switch-traffic', 300), operationEnded('succeeded', 400)];
const twice = (where: WorkloadScene): WorkloadScene => ({ ...where, home: WORKING, standby: WORKING });

async function stage(events: readonly TimedEvent[] = moved, seconds = 5_000) {
  const of = await setUpReconciler(events, seconds, [castVote('bo', 'approve', 59, healthy.plan)], healthy);
  /** One run in which another duty has observed the first of these placements. Returns what was stopped. */
  const minute = async (...turns: readonly WorkloadScene[]): Promise<readonly string[]> => {
    stubPlacement(...turns);
    const calls = fakeAws({
      DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 3, runningCount: 3 }] },
      DescribeScalableTargets: {},
      DescribeRule: { State: 'ENABLED' },
      UpdateService: {},
      DisableRule: {},
      EnableRule: {},
    });
    await of.runAgain(
      async (watch, world, guard) => {
        await guard.observePlacement();
        await reconcileIntent(watch, world, guard);
      },
      { app },
    );
    const changes = calls.filter(({ name }) => !name.startsWith('Describe'));
    return changes.map(({ region, input }) => `${region} ${input['service'] ?? input['Name']}`).toSorted();
  };
  const messages = () =>
    of.listNewEvents().flatMap(({ type, data }) => (type === 'intent-blocked' ? [`${data.says} ${data.command}`] : []));
  return { ...of, minute, messages };
}

test.each<[WorkloadScene, readonly string[]]>([
  [AWAY, [`${HOME} orders`]],
  [{ ...AWAY, users: [HOME, STANDBY] }, [`${HOME} orders`]],
  [AT_HOME, []],
  [{ writer: 'none', users: [HOME] }, []],
])(
  'given %j while a planned move verifies, a worker service that runs only at home is stopped: %j',
  async (where, stops) => {
    const verifying = eventAt(
      { type: 'step-started', by: 'step:verify', data: { step: 'verify', region: STANDBY } },
      81,
    );
    const events = [...approvedAt(60), stepDone('preflight', 70), stepDone('switch-traffic', 80), verifying];
    const [move] = (await stage(events, 90)).watch.operations;
    const placement = buildWorkloadPlacement({ ...where, home: { orders: [3, 3] } }, 90);
    const due = findWorkersToStop({ app, placement, intentHolder: move, otherRunningOperation: move });
    expect(due?.services.map(({ name }) => `${due.region} ${name}`) ?? []).toEqual(stops);
  },
);

describe('a worker that runs in both regions', () => {
  test.each<[WorkloadScene, string | undefined]>([
    [AWAY, HOME],
    [AT_HOME, STANDBY],
    [{ writer: STANDBY, users: [HOME] }, HOME],
    [{ writer: 'none', users: [HOME] }, STANDBY],
    [{ writer: 'none', users: [HOME, STANDBY] }, HOME],
    [{ ...AWAY, writer: 'unknown' }, undefined],
    [{ ...AWAY, writer: null }, undefined],
  ])('given %j, stops duplicate workers in %s', async (where, region) => {
    const { minute, listNewEvents } = await stage();
    expect(await minute(twice(where))).toEqual(region === undefined ? [] : [`${region} nightly`, `${region} orders`]);
    if (region !== undefined)
      expect(listNewEvents()[0]).toMatchObject({ type: 'fence-acting', data: { runsTwice: true } });
  });
  test('records once that a worker left enabled by the move is now disabled', async () => {
    const data = { stranded: [{ worker: 'nightly', why: 'HTTP 503' }], idle: [] };
    const stranded = eventAt(
      {
        type: 'step-done',
        by: 'step:switch-workers',
        data: { step: 'switch-workers', outcome: 'unconfirmed', detail: '', data },
      },
      200,
    );
    const { minute, listNewEvents } = await stage(moved.toSpliced(-2, 0, stranded));
    const listNotes = () => listNewEvents().flatMap((event) => (event.type === 'step-noted' ? event.data.note : []));
    await minute(twice(AWAY));
    expect(listNotes()).toEqual([]);
    await minute({ ...AWAY, standby: WORKING });
    await minute({ ...AWAY, standby: WORKING });
    expect(listNotes()).toEqual([{ kind: 'old-worker-disabled', worker: 'nightly' }]);
  });
  test('stops a worker only after seeing it enabled in both regions twice', async () => {
    const { minute } = await stage();
    expect(await minute({ ...AWAY, standby: WORKING, home: { orders: [0, 3] } })).toEqual([]);
    expect(await minute({ ...AWAY, home: WORKING })).toEqual([]);
    expect(await minute(twice(AWAY), { ...AWAY, standby: WORKING })).toEqual([]);
    expect(await minute({ ...AWAY, standby: WORKING, home: { nightly: true } })).toEqual([`${HOME} nightly`]);
  });
  test('during a move, stops duplicate workers in the region being left', async () => {
    const { minute } = await stage([...approvedAt(60), stepDone('preflight', 4_990)]);
    expect(await minute(twice(AT_HOME))).toEqual([`${HOME} nightly`, `${HOME} orders`]);
  });
  test('after an interrupted move, stops duplicate workers only once the writer’s region is confirmed', async () => {
    const interrupted = [...approvedAt(60), stepDone('preflight', 62)];
    const data = { observedAt: timeAt(4_980), sign: `the writer is in ${HOME}` };
    const checked = eventAt({ type: 'interruption-checked', by: 'muster:reconciler', data }, 4_990);
    expect(await (await stage(interrupted)).minute(twice(AT_HOME))).toEqual([]);
    expect(await (await stage([...interrupted, checked])).minute(twice(AT_HOME))).toEqual([
      `${STANDBY} nightly`,
      `${STANDBY} orders`,
    ]);
  });
});

describe('a move outside Muster', () => {
  test('reports a manual move once, with the command to run next', async () => {
    const { minute, messages } = await stage();
    const after = { ...AT_HOME, home: WORKING };
    await minute(twice(AT_HOME), twice(AT_HOME), after);
    await minute(after);
    expect(messages()).toEqual([
      'shop was moved to us-east-1 outside Muster. Its workers in us-west-2 are stopped. /dr failback shop',
    ]);
  });
  test.each<[WorkloadScene, string]>([
    [
      { ...AT_HOME, standby: WORKING },
      'shop was moved to us-east-1 outside Muster. Its workers in us-west-2 still run. /dr failback shop',
    ],
    [
      twice(AT_HOME),
      'shop was moved to us-east-1 outside Muster. Its workers in us-west-2 still run. /dr failback shop',
    ],
    [{ ...AWAY, writer: HOME }, 'The writer of shop was moved to us-east-1 outside Muster. /dr failback shop'],
    [
      { ...AWAY, users: [HOME], standby: WORKING },
      'Users of shop were moved to us-east-1 outside Muster. /dr promote shop',
    ],
    [{ writer: 'none', users: [HOME] }, 'shop was moved to us-east-1 outside Muster. /dr failback shop'],
  ])('the notice of a manual move states only what was observed (%#)', async (where, message) => {
    const { minute, messages } = await stage();
    await minute(where);
    expect(messages()).toEqual([message]);
  });
  test('warns when a manual move leaves a worker running in neither region', async () => {
    const { minute, messages } = await stage();
    const leftBehind = { ...AT_HOME, standby: WORKING };
    await minute(leftBehind, leftBehind, AT_HOME);
    expect(messages()).toEqual([expect.stringContaining('are stopped, and not all run in us-east-1.')]);
  });
  test('keeps the standby’s workers running when DNS points at a lost region', async () => {
    const { minute, messages } = await stage();
    expect(await minute({ writer: 'none', users: [HOME], home: 'lost', standby: WORKING })).toEqual([]);
    expect(messages()).toEqual([]);
  });
  test('stops workers left behind by a manual move only until the move is reported', async () => {
    const { minute } = await stage();
    const leftBehind = { ...AT_HOME, standby: WORKING };
    expect(await minute(leftBehind)).toEqual([`${STANDBY} nightly`, `${STANDBY} orders`]);
    expect(await minute(leftBehind)).toEqual([]);
  });
  test.each([
    [4_900, 0],
    [4_500, 1],
  ])(
    'waits for users to follow before reporting a manual writer move (seen since second %i)',
    async (seconds, count) => {
      vi.useFakeTimers({ now: Date.parse(timeAt(5_000)), toFake: ['Date'] });
      const { minute, ledger, messages } = await stage();
      const half = { ...AWAY, writer: HOME };
      for (let at = seconds; at <= 5_000; at += 100)
        await recordPlacement(ledger, 'shop', buildWorkloadPlacement(half, at));
      await minute(half);
      expect(messages()).toHaveLength(count);
    },
  );
  test('the notice of a manual move mentions the last move’s approver', async () => {
    const { minute, ledger, watch, world } = await stage();
    await minute(AT_HOME);
    const [operation] = watch.operations as [Operation];
    const events = toEvents(ledger.streams.get(ledger.op(operation.id)));
    const format = (afterSeq: number) => listChannelNotices(operation, events, afterSeq, world.config)[0]?.message.text;
    expect(format(events.length - 1)).toMatch(/<@U0BO> shop was moved .* Type `\/dr failback shop`/);
    expect(format(events.length)).toBeUndefined();
  });
  test('reports each manual move only after observing it twice', async () => {
    const { minute, listNewEventTypes } = await stage();
    await minute(AT_HOME, AWAY);
    expect(listNewEventTypes()).toEqual([]);
    for (const where of [AT_HOME, { ...AWAY, writer: 'unknown' }, AT_HOME, AWAY, AWAY, AT_HOME]) await minute(where);
    expect(listNewEventTypes()).toEqual(['intent-blocked', 'intent-met', 'intent-blocked']);
  });
  test.each<[string, WorkloadScene, readonly string[], number]>([
    ['gets back the workers that Muster stopped', AWAY, [`${STANDBY} nightly`, `${STANDBY} orders`], 0],
    ['gets no worker that runs at home', { ...AWAY, home: WORKING }, [], 2],
  ])('when a manual move is reverted, the standby %s', async (_, back, started, leftCount) => {
    const { minute, listNewEvents } = await stage();
    expect(await minute({ ...AT_HOME, standby: WORKING })).toHaveLength(2);
    expect(await minute({ ...AWAY, home: { orders: [0, 1] } })).toEqual([]);
    expect(await minute(back)).toEqual(started);
    expect(listNewEvents().at(-1)).toMatchObject({
      type: 'intent-met',
      data: { workers: { left: { length: leftCount } } },
    });
    // Muster stops nothing this time, so it starts nothing.
    for (const where of [back, AT_HOME, back]) expect(await minute(where)).toEqual([]);
  });
  test('restarts the stopped workers if the application returns before its move was reported', async () => {
    const first = await stage();
    await first.minute({ ...AT_HOME, standby: WORKING });
    const stops = first.listNewEvents().filter(({ type }) => type === 'fence-acting');
    const { minute, listNewEventTypes } = await stage([...moved, ...stops.map((stop) => eventAt(stop, 4_940))]);
    expect(await minute(AWAY)).toEqual([`${STANDBY} nightly`, `${STANDBY} orders`]);
    expect(listNewEventTypes()).toEqual(['intent-met']);
  });
  test('queries AWS for a manual move only when monitoring has recorded a change', async () => {
    vi.useFakeTimers({ now: Date.parse(timeAt(5_060)), toFake: ['Date'] });
    const { run, ledger, messages } = await stage();
    const observed = stubPlacement(AT_HOME);
    await run(reconcileIntent);
    await recordPlacement(ledger, 'shop', buildWorkloadPlacement(AWAY));
    await run(reconcileIntent);
    expect(observed).not.toHaveBeenCalled();
    await recordPlacement(ledger, 'shop', buildWorkloadPlacement(AT_HOME, 5_050));
    await run(reconcileIntent);
    expect(messages()).toHaveLength(1);
  });
});

describe('a refusal of the guard', () => {
  const refused = (code: string) => {
    const left = [{ resource: parseResource('ecs web'), region: STANDBY, why: { code, says: 'so it is' } }];
    return [
      prewarmed(10),
      operationEnded('declined', 90),
      eventAt({ type: 'operation-undone', by: 'muster', data: { done: [], left } }, 100),
    ];
  };
  const says = 'Muster does not roll back shop in us-west-2 (ecs web), because so it is.';
  test.each([
    ['users-there', 341, [`${says} /dr promote shop`]],
    ['unobserved', 341, [`${says} /dr status shop`]],
    ['users-there', 340, []],
    ['AccessDenied', 341, []],
  ])(
    'reports a blocked rollback only after DNS propagation time (`%s` at second %i)',
    async (code, seconds, expected) => {
      const { minute, messages } = await stage(refused(code), seconds);
      await minute(AT_HOME);
      await minute(AT_HOME);
      expect(messages()).toEqual(expected);
    },
  );
  test('does not report a blocked rollback that a later move has superseded', () => {
    const declined = buildOperation(refused('users-there'));
    const moved = promoted('fenced');
    const laterMove = { ...moved, request: { ...moved.request, draftedAt: timeAt(200) } };
    const describe = (intentHolder: Operation | undefined) =>
      describeGuardRefusal(
        declined,
        { app: withWorkers(), placement: buildWorkloadPlacement(AWAY), intentHolder, otherRunningOperation: undefined },
        Date.parse(timeAt(341)),
      );
    expect([describe(undefined)?.cause, describe(laterMove)]).toEqual(['refused', undefined]);
  });
  test('advises a manual scale-in when DNS records may always send users to the standby', () => {
    const traffic = { ...app.traffic, strategy: 'record' } as typeof app.traffic;
    const placement = buildWorkloadPlacement({ ...AT_HOME, users: [HOME, STANDBY] });
    const facts = { app: { ...app, traffic }, placement, intentHolder: undefined, otherRunningOperation: undefined };
    expect(describeGuardRefusal(buildOperation(refused('users-there')), facts, Date.parse(timeAt(999)))?.says).toMatch(
      /^shop keeps its active capacity in us-west-2 \(ecs web\).*lower it yourself/,
    );
  });
  test('suggests `/dr status` when DNS sends users to both regions', async () => {
    const { minute, messages } = await stage(refused('users-there'), 341);
    await minute({ ...AT_HOME, users: [HOME, STANDBY] });
    expect(messages()).toEqual([`${says} /dr status shop`]);
  });
});
