import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Plan } from '../../../core/plan/plan.ts';
import type { StepDependencies } from '../../../lambdas/engine/runner/dependencies.ts';
import { requireOperation } from '../../../lambdas/engine/runner/step-events.ts';
import { report } from '../../../lambdas/steps/report/step.ts';
import { loadStaleHomeHistory } from '../../../lambdas/steps/stale-home.ts';
import { FAILOVER } from '../../core/acts.ts';
import { config, HOME, later, opening, STANDBY, type timed } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';
import { ENVIRONMENT, memoryLedger } from '../memory-ledger.ts';
import { observer } from '../place.ts';
import { approvedBy, end, lost } from '../reconciler/operations.ts';
import { connect, net } from '../web.ts';
import { acted, ended } from './fixture.ts';
import { planFailback } from './stale-fixture.ts';

beforeEach(() => {
  net.resolve = () => new Error('no resolver answers');
  connect();
  fakeAws({});
});
afterEach(() => vi.restoreAllMocks());

interface RecordedOperation {
  readonly plan: Plan;
  readonly events: readonly ReturnType<typeof timed>[];
}

const FAILBACK: Plan = { ...lost.plan, kind: 'failback', from: STANDBY, to: HOME, forced: false };
const COPIED_UNTIL = later(-5);
const SNAPSHOT = { snapshot: 'muster-stale-1', at: later(70), since: COPIED_UNTIL, shape: null };

const toMove = (plan: Plan, by: string | null, copiedUntil: string | null): RecordedOperation => ({
  plan,
  events: [
    ...approvedBy(60),
    ended('promote-database', 80, 'done', { by, copiedUntil, why: '' }),
    end('succeeded', 99),
  ],
});
const detached = toMove(lost.plan, 'detach', COPIED_UNTIL);
const adopted = toMove(lost.plan, null, null);
const returned = toMove(FAILBACK, 'switchover', null);
const declined: RecordedOperation = { plan: lost.plan, events: [end('declined', 50)] };
const manyDeclined: readonly RecordedOperation[] = Array.from({ length: 12 }, () => declined);
const snapshotted: RecordedOperation = {
  plan: FAILBACK,
  events: [...approvedBy(60), ended('snapshot-stale', 70, 'done', SNAPSHOT), end('failed', 99)],
};
const keptNothing: RecordedOperation = {
  plan: FAILBACK,
  events: [
    ...approvedBy(60),
    ended('snapshot-stale', 70, 'not-needed', { ...SNAPSHOT, snapshot: null }),
    end('failed', 99),
  ],
};

/** Records these operations, oldest first, and then a failback that is verified. */
function recordBeforeFailback(earlier: readonly RecordedOperation[]): { deps: StepDependencies; id: string } {
  const ledger = memoryLedger({ now: () => later(100) });
  const failback = { plan: FAILBACK, events: [...approvedBy(60), ended('verify', 90)] };
  let id = '';
  for (const [index, { plan, events }] of [...earlier, failback].entries()) {
    id = `${plan.kind}-shop-20261120-2314-${String(index).padStart(4, '0')}`;
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
    for (const { event } of [...opening(plan, lost.facts), ...events]) ledger.put(ledger.op(id), event);
    if (events.some(({ event }) => event.type === 'step-done' && event.data.step === 'promote-database'))
      ledger.put(ledger.abort(id), {
        type: 'no-return',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, how: 'called' },
      });
  }
  const now_ms = (): number => Date.parse(later(100));
  return {
    deps: { config: config(), environment: ENVIRONMENT, ledger, observer, getNow_ms: now_ms, createNonce: () => 'n' },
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
      [detached, toMove(FAILBACK, 'switchover', later(50))],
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
  const abortedAfter = (act: Parameters<typeof acted>[1], plan = FAILBACK): RecordedOperation => ({
    plan,
    events: [
      ...approvedBy(60),
      ended('snapshot-stale', 70, 'done', { ...SNAPSHOT, shape }),
      acted('delete-stale', act, 80),
      end('aborted', 99),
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
