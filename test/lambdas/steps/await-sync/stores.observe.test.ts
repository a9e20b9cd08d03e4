import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { StoreObserved } from '../../../../core/aws/stores.ts';
import type { StoreConfig } from '../../../../core/base/config/data.ts';
import { known, type Observed, unknown } from '../../../../core/base/observed.ts';
import { decideStoreSync, observeStoreSync } from '../../../../lambdas/steps/await-sync/stores.ts';
import { at, failed, wholeRule } from '../../../core/data/buckets.ts';
import { ACTIVE, table } from '../../../core/data/tables.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { buildFailbackPlanAndFacts } from '../../../core/way-home.ts';
import { fakeAws, listCallNames } from '../../aws.ts';
import {
  CARTS,
  completeJob,
  FILES,
  MACHINES,
  neverAnswer,
  outwait,
  restoreAll,
  storeAnswers,
  stubEnvironment,
} from '../../data/stores-fixture.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import { stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

beforeEach(stubEnvironment);
afterEach(restoreAll);

const DAY_S = 86_400;
const app = getShop();
const promote = buildPlanAndFacts('lost', { app });
const { context: failback } = buildObserveContext('await-sync', 330, { app, from: buildFailbackPlanAndFacts({}, app) });

/** A failback. With `movedAt_s`, the ledger has the promote that was drafted at that second. */
function createContext(data: readonly StoreConfig[], movedAt_s?: number) {
  const ledger = createMemoryLedger({ now: () => timeAt(movedAt_s ?? 0) });
  if (movedAt_s !== undefined) {
    for (const { event } of [...listRequestEvents(promote.plan, promote.facts), stepDone('switch-traffic', 0)])
      ledger.put(ledger.op('away'), event);
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: 'away', by: 'ana' } });
  }
  const environment = { ...failback.environment, stateMachineArnPrefix: MACHINES };
  return { ...failback, configuredApp: { ...app, data: [...data] }, ledger, environment };
}

describe('observeStoreSync', () => {
  test('calls only the AWS APIs that the configured data stores need', async () => {
    const calls = fakeAws(storeAnswers());
    expect((await observeStoreSync(createContext([]))).stores).toEqual([]);
    expect(calls).toEqual([]);
    expect(await observeStoreSync(createContext([CARTS]))).toMatchObject({
      stores: [{ value: CARTS }],
      backfillEvidence: [undefined],
      earliestWriteAt: undefined,
    });
    expect(listCallNames(calls).toSorted()).toEqual([`${HOME} DescribeTable`, `${STANDBY} GetMetricData`]);
  });

  test('counts only the replication failures since the move to the standby', async () => {
    const published = {
      [`${STANDBY} OperationsFailedReplication Sum files-usw2 files-use1`]: [[at(3, 19 * DAY_S), at(5, 20.5 * DAY_S)]],
      [`${HOME} OperationsPendingReplication Maximum files-usw2 files-use1 all`]: [[at(0, 20.5 * DAY_S)]],
    };
    fakeAws(storeAnswers(published));
    expect(await observeStoreSync(createContext([FILES], -20 * DAY_S))).toMatchObject({
      stores: [{ value: { source: FILES.standby, failedCopies: failed(3) } }],
      backfillEvidence: [{ doRulesPredateMove: known(true) }],
      earliestWriteAt: timeAt(-21 * DAY_S),
    });
  });

  test.each([OPERATION_ID, 'away'])('finds the S3 batch job that was started for the operation `%s`', async (id) => {
    fakeAws({ ...storeAnswers(), ListJobs: { Jobs: [completeJob(`${id}/files-usw2`, 100)] } });
    expect((await observeStoreSync(createContext([FILES], -DAY_S))).backfillEvidence).toMatchObject([
      { doRulesPredateMove: known(false), job: { value: { id: 'j-1' } } },
    ]);
  });

  const withThirdBucket = (description: string, metricAge_s: number) =>
    fakeAws({
      ...storeAnswers({
        [`${HOME} OperationsPendingReplication Maximum files-usw2 files-use1 all`]: [[at(0, metricAge_s)]],
      }),
      GetBucketReplication: {
        ReplicationConfiguration: {
          Role: 'copies',
          Rules: [wholeRule(FILES.home), wholeRule('backup', { ID: 'backup' })],
        },
      },
      ListJobs: { Jobs: [completeJob(description, 10)] },
    });

  test.each([
    ['that skips copied objects is ignored', '', 600, { job: known(undefined) }],
    ['after the rule’s first metrics counts', 'all/', 600, { doRulesPredateJob: known(true) }],
    ['just after the rule’s first metrics is too early', 'all/', 120, { doRulesPredateJob: known(false) }],
  ])('with a third bucket, a job %s', async (_, mark, metricAge_s, evidence) => {
    withThirdBucket(`${OPERATION_ID}/${mark}files-usw2`, metricAge_s);
    expect((await observeStoreSync(createContext([FILES], -DAY_S))).backfillEvidence).toMatchObject([evidence]);
  });

  test('ignores the older metrics of a rule that was disabled when the failback was requested', async () => {
    withThirdBucket(`${OPERATION_ID}/all/files-usw2`, 3_600);
    const context = createContext([FILES], -DAY_S);
    const request = structuredClone(context.operation.request);
    const data = [{ kind: 's3-bucket', name: FILES.home, faults: [{ kind: 'unselected', says: 'no enabled rule' }] }];
    Object.assign(request.choices[0]?.facts ?? {}, { data });
    const { backfillEvidence } = await observeStoreSync({ ...context, operation: { ...context.operation, request } });
    expect(backfillEvidence).toMatchObject([{ doRulesPredateJob: known(false) }]);
  });

  test('reports a data store as unknown after 20 seconds without an answer', async () => {
    fakeAws({ ...storeAnswers(), DescribeTable: neverAnswer });
    const { stores } = await outwait(() => observeStoreSync(createContext([CARTS])));
    expect(stores).toMatchObject([{ known: false, why: expect.stringMatching(/ 20 s/) }]);
  });
});

describe('a failback with two tables', () => {
  const context = createContext([CARTS, { ...CARTS, name: 'bills' }]);
  const description = known({ ...ACTIVE, replicas: [{ region: STANDBY, status: 'ACTIVE' }] });
  const well = known(table({ description }));
  const behind = known(table({ description, metrics: known({ latency: [at(45_000)], writes: [] }) }));
  const unread = unknown('AccessDenied');
  const decide = (stores: readonly Observed<StoreObserved>[], waited_s: number) =>
    decideStoreSync({ stores, backfillEvidence: [], earliestWriteAt: undefined }, context, waited_s);

  test.each([
    ['continues when both are in sync', [well, well], 0, 'done'],
    ['waits when the second is behind', [well, behind], 0, 'wait'],
    ['waits for one that was not observed', [well], 0, 'wait'],
    ['waits an hour for one that is behind', [behind, well], 3_600, 'wait'],
    ['pauses when one is still behind after an hour', [behind, well], 3_601, 'pause'],
    ['waits 10 minutes for one that it cannot read', [behind, unread], 600, 'wait'],
    ['pauses when one is still unreadable after 10 minutes', [behind, unread], 601, 'pause'],
  ])('a failback with two tables %s', (_, stores, waited_s, expected) => {
    expect(decide(stores, waited_s).do).toBe(expected);
  });

  test('the pause message lists each table’s problem and a fix for the first', () => {
    expect(decide([behind, unread], 601)).toMatchObject({
      why: expect.stringMatching(
        /carts.*45 s behind.*bills.*AccessDenied\. To fix it: aws dynamodb describe-table --region us-east-1/,
      ),
    });
    expect(decide([unread, well], 601)).toMatchObject({ why: expect.stringMatching(/AccessDenied\. Check it$/) });
  });

  test('pauses early when users have been unable to write for 10 minutes', () => {
    const outage = { at: timeAt(100), canWrite: 'none', regions: [], routedTo: [STANDBY], writer: STANDBY } as const;
    const operation = { ...context.operation, users: [outage] };
    const state = approvedOperation([stepDone('await-sync', 100)], promote).steps.get('await-sync');
    const observation = { stores: [behind, well], backfillEvidence: [], earliestWriteAt: undefined };
    const decideAt = (seconds: number) =>
      decideStoreSync(observation, { ...context, operation, state, now_ms: Date.parse(timeAt(seconds)) }, 60).do;
    expect([decideAt(699), decideAt(700)]).toEqual(['wait', 'pause']);
  });
});
