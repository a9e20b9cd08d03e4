import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Plan } from '../../../core/plan/plan.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { report } from '../../../lambdas/steps/report/step.ts';
import { loadStaleHomeHistory } from '../../../lambdas/steps/stale-home.ts';
import { FAILOVER } from '../../core/acts.ts';
import { buildTestConfig, type eventAt, HOME, listRequestEvents, STANDBY, timeAt } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { approvedAt, FORCED_PROMOTE, operationEnded } from '../reconciler/operations.ts';
import { observer } from '../stub-placement.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';
import { stepActing, stepDone } from './fixture.ts';
import { planFailback } from './stale-fixture.ts';

beforeEach(() => {
  fakeNetwork.resolve = () => new Error('no resolver answers');
  stubNetwork();
  fakeAws({});
});
afterEach(() => vi.restoreAllMocks());

interface RecordedOperation {
  readonly plan: Plan;
  readonly events: readonly ReturnType<typeof eventAt>[];
}

const FAILBACK: Plan = { ...FORCED_PROMOTE.plan, kind: 'failback', from: STANDBY, to: HOME, forced: false };
const COPIED_UNTIL = timeAt(-5);
const SNAPSHOT = { snapshot: 'muster-stale-1', at: timeAt(70), since: COPIED_UNTIL, shape: null };

const toMove = (plan: Plan, by: string | null, copiedUntil: string | null): RecordedOperation => ({
  plan,
  events: [
    ...approvedAt(60),
    stepDone('promote-database', 80, 'done', { by, copiedUntil, why: '' }),
    operationEnded('succeeded', 99),
  ],
});
const detached = toMove(FORCED_PROMOTE.plan, 'detach', COPIED_UNTIL);
const adopted = toMove(FORCED_PROMOTE.plan, null, null);
const returned = toMove(FAILBACK, 'switchover', null);
const declined: RecordedOperation = { plan: FORCED_PROMOTE.plan, events: [operationEnded('declined', 50)] };
const manyDeclined: readonly RecordedOperation[] = Array.from({ length: 12 }, () => declined);
const snapshotted: RecordedOperation = {
  plan: FAILBACK,
  events: [...approvedAt(60), stepDone('snapshot-stale', 70, 'done', SNAPSHOT), operationEnded('failed', 99)],
};
const keptNothing: RecordedOperation = {
  plan: FAILBACK,
  events: [
    ...approvedAt(60),
    stepDone('snapshot-stale', 70, 'not-needed', { ...SNAPSHOT, snapshot: null }),
    operationEnded('failed', 99),
  ],
};

/** Records these operations, oldest first, and then a failback that is verified. */
function recordBeforeFailback(earlier: readonly RecordedOperation[]): { deps: StepDependencies; id: string } {
  const ledger = createMemoryLedger({ now: () => timeAt(100) });
  const failback = { plan: FAILBACK, events: [...approvedAt(60), stepDone('verify', 90)] };
  let id = '';
  for (const [index, { plan, events }] of [...earlier, failback].entries()) {
    id = `${plan.kind}-shop-20261120-2314-${String(index).padStart(4, '0')}`;
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
    for (const { event } of [...listRequestEvents(plan, FORCED_PROMOTE.facts), ...events])
      ledger.put(ledger.op(id), event);
    if (events.some(({ event }) => event.type === 'step-done' && event.data.step === 'promote-database'))
      ledger.put(ledger.abort(id), {
        type: 'no-return',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, how: 'called' },
      });
  }
  const now_ms = (): number => Date.parse(timeAt(100));
  return {
    deps: {
      config: buildTestConfig(),
      environment: ENVIRONMENT,
      ledger,
      observer,
      getNow_ms: now_ms,
      createNonce: () => 'n',
    },
    id,
  };
}

describe('the history of a stale home', () => {
  test.each<[string, readonly RecordedOperation[], string | null, typeof SNAPSHOT | undefined]>([
    ['passes over a promote that was declined', [detached, declined], COPIED_UNTIL, undefined],
    ['ignores a promote that found the writer already moved', [detached, adopted], COPIED_UNTIL, undefined],
    [
      'finds the snapshot despite many newer declined requests',
      [detached, snapshotted, ...manyDeclined],
      COPIED_UNTIL,
      SNAPSHOT,
    ],
    ['passes over a failback that kept nothing', [detached, snapshotted, keptNothing], COPIED_UNTIL, SNAPSHOT],
    [
      'ignores the replication time of a failback',
      [detached, toMove(FAILBACK, 'switchover', timeAt(50))],
      null,
      undefined,
    ],
    ['takes nothing from an earlier stay in the standby', [detached, snapshotted, returned, adopted], null, undefined],
  ])('loadStaleHomeHistory %s', async (_, earlier, copiedUntil, keptSnapshot) => {
    const { deps, id } = recordBeforeFailback(earlier);
    const history = await loadStaleHomeHistory(deps.ledger, await requireOperation(deps, id));
    expect(history).toEqual({ copiedUntil, earlierSnapshot: keptSnapshot });
  });

  const shape = { cluster: { DeletionProtection: true }, instances: [], left: [] };
  const abortedAfter = (act: Parameters<typeof stepActing>[1], plan = FAILBACK): RecordedOperation => ({
    plan,
    events: [
      ...approvedAt(60),
      stepDone('snapshot-stale', 70, 'done', { ...SNAPSHOT, shape }),
      stepActing('delete-stale', act, 80),
      operationEnded('aborted', 99),
    ],
  });
  const unprotect = { kind: 'unprotect-cluster', cluster: 'shop-use1' } as const;
  const ofOtherCluster = planFailback();

  test.each<[string, readonly RecordedOperation[], typeof shape | undefined]>([
    ['returns the cluster settings from before an unfinished deletion', [abortedAfter(unprotect), snapshotted], shape],
    [
      'returns no cluster settings when only snapshots were taken',
      [abortedAfter({ kind: 'take-snapshot', snapshot: 's', cluster: 'c' })],
      undefined,
    ],
    ['ignores the settings of another cluster', [abortedAfter(unprotect, ofOtherCluster)], undefined],
  ])('loadStaleHomeHistory %s', async (_, earlier, expected) => {
    const { deps, id } = recordBeforeFailback([detached, ...earlier]);
    const history = await loadStaleHomeHistory(deps.ledger, await requireOperation(deps, id));
    expect(history.shapeBeforeDeletion).toEqual(expected);
  });
});

describe('the report of a failback', () => {
  async function reportAfter(earlier: readonly RecordedOperation[]): Promise<readonly string[] | undefined> {
    const { deps, id } = recordBeforeFailback(earlier);
    await report({ operation: id, step: 'report' }, deps);
    const { ended } = await requireOperation(deps, id);
    expect(ended?.outcome).toBe('succeeded');
    return ended?.report?.failback;
  }

  test('a failback’s report names the original promote despite many declined requests since', async () => {
    expect((await reportAfter([detached, ...manyDeclined]))?.join()).toContain('promote-shop-20261120-2314-0000');
  });

  test('a failback’s report omits a promote that an earlier failback reversed', async () => {
    expect(await reportAfter([detached, returned])).toBeUndefined();
  });
});
