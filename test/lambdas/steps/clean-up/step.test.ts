import { afterEach, expect, test, vi } from 'vitest';
import { getDrillOutcome } from '../../../../core/flows/drill-checks.ts';
import { cleanUp } from '../../../../lambdas/steps/clean-up/step.ts';
import { capacityAct, parseResource } from '../../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  eventAt,
  getShop,
  listRequestEvents,
  timeAt,
} from '../../../core/fixture.ts';
import { SHOP_WITH_QUEUE } from '../../../core/jobs.ts';
import { AT_HOME } from '../../../core/placed.ts';
import { answerInTurn, fakeAws, listInputs, timeoutError } from '../../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';
import { observer, stubPlacement } from '../../stub-placement.ts';

afterEach(() => vi.restoreAllMocks());

const DRILL = 'drill-shop-20261120-2314-7f3a';
const idle = { min: 1, desired: 1, max: 2 };
const scaled = eventAt(
  {
    type: 'step-acting',
    by: 'step:scale-test',
    data: {
      step: 'scale-test',
      act: capacityAct('ecs web', 'us-west-2', [3, 3, 24]),
      change: {
        resource: parseResource('ecs web'),
        region: 'us-west-2',
        before: idle,
        after: { min: 3, desired: 3, max: 24 },
      },
    },
  },
  60,
);

/** A rehearsal that has scaled the standby ends, while `holder` has the application's lock. */
async function cleanedUp(holder: string, where = AT_HOME, app = getShop(), queueAnswer: object = {}) {
  stubPlacement(where);
  const { plan, facts } = buildPlanAndFacts('healthy');
  const drill = { ...plan, kind: 'drill' as const, from: plan.to, forced: false };
  const ledger = createMemoryLedger({ now: () => timeAt(100) });
  for (const operation of new Set([DRILL, holder]))
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  for (const { event } of [...listRequestEvents(drill, facts, 'ana', buildTerms(app)), scaled])
    ledger.put(ledger.op(DRILL), event);
  const calls = fakeAws({
    RegisterScalableTarget: {},
    UpdateService: {},
    GetQueueUrl: { QueueUrl: 'url' },
    GetQueueAttributes: answerInTurn(queueAnswer),
  });
  const getNow_ms = (): number => Date.parse(timeAt(100));
  const world = {
    config: buildTestConfig(),
    environment: ENVIRONMENT,
    ledger,
    observer,
    getNow_ms,
    createNonce: () => 'n',
  };
  await cleanUp({ operation: DRILL, step: 'clean-up' } as Parameters<typeof cleanUp>[0], world, getDrillOutcome);
  const events = (ledger.streams.get(ledger.op(DRILL)) ?? []).map(({ event }) => event);
  return {
    counts: listInputs(calls, 'UpdateService').map(({ desiredCount }) => desiredCount),
    rollback: events.find(({ type }) => type === 'operation-undone')?.data,
    end: events.find(({ type }) => type === 'operation-ended')?.data,
    isOver: events.some(({ type }) => type === 'operation-ended'),
  };
}

test('a drill’s clean-up stops the tasks that the drill started in the standby', async () => {
  expect(await cleanedUp(DRILL)).toMatchObject({ counts: [1], rollback: { left: [] }, isOver: true });
});

test('a drill’s clean-up keeps the standby’s tasks if Route 53 has sent users there meanwhile', async () => {
  expect(await cleanedUp(DRILL, { ...AT_HOME, users: ['us-west-2'] })).toMatchObject({
    counts: [],
    rollback: { left: [{ why: { code: 'users-there' } }] },
  });
});

test('a drill’s clean-up keeps its tasks when another operation has the lock', async () => {
  const promote = 'promote-shop-20261120-2316-0bad';
  expect(await cleanedUp(promote)).toMatchObject({
    counts: [],
    rollback: { done: [], left: [{ resource: parseResource('ecs web'), why: { code: 'in-use', operation: promote } }] },
    isOver: true,
  });
});

const holding = (delayed: number) => ({
  Attributes: {
    ApproximateNumberOfMessages: '0',
    ApproximateNumberOfMessagesNotVisible: '0',
    ApproximateNumberOfMessagesDelayed: `${delayed}`,
  },
});

test.each([
  ['has jobs that are not due yet', holding(3), [{ home: 'orders', standby: 'orders', count: 3 }]],
  ['cannot be read', timeoutError(), [{ home: 'orders', standby: 'orders' }]],
  ['is empty', holding(0), undefined],
])('a drill’s end records a standby queue unless it is seen empty: it %s', async (_, answer, expected) => {
  const { end = {} } = await cleanedUp(DRILL, AT_HOME, SHOP_WITH_QUEUE, answer);
  expect('leftJobs' in end ? end['leftJobs'] : undefined).toEqual(expected);
});
