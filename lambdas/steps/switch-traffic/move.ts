import { listNewestMoves, type RecordSetChange, retarget } from '../../../core/aws/record-moves.ts';
import { summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import { secondsBetween } from '../../../core/engine/format/text.ts';
import { hasMoved } from '../../../core/engine/intent.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { listRecordMoves } from '../../../core/engine/record-moves.ts';
import { getApprovedAppOr } from '../../../core/engine/terms.ts';
import { getLastDecisionTime } from '../../../core/engine/waiting.ts';
import { PROPAGATION_S } from '../../aws/records.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import type { StepChange, StepContext } from '../../engine/runner/step.ts';
import type { SwitchChange, UserMove } from '../../traffic/client.ts';

/** Returns what a strategy may know of the operation. */
export const getUserMove = (context: StepContext): UserMove => ({
  operation: context.operation.id,
  configured: context.configured,
  isWayHome: isReturningHome(context),
  readEarlierMoves: () => loadMovesSinceLeavingHome(context),
});

export const toStepChange = (change: SwitchChange): StepChange<SwitchChange> => ({
  action: change,
  act: change.act,
  change: change.change,
});

const isReturningHome = ({ operation, configured }: StepContext): boolean => operation.plan.to === configured.home;

/** Returns when Route 53 last accepted a change of this operation, or undefined if it has accepted none. */
export const findAcceptedAt = ({ notes }: Operation): string | undefined =>
  notes.findLast(({ note }) => note.kind === 'record-change-accepted')?.at;

/** Records that Route 53 took a change, so that no later round asks it for a known answer. */
export async function recordAccepted({ ledger, operation }: StepContext, change: string): Promise<void> {
  await ledger.append(ledger.op(operation.id), () => ({
    type: 'step-noted',
    by: 'step:switch-traffic',
    data: { step: 'switch-traffic', note: { kind: 'record-change-accepted', change } },
  }));
}

/** Muster asks this API for as long as it takes: nothing else can move the users whom no health check has moved. */
export const waitForRoute53 = (why: string) =>
  ({
    do: 'wait',
    why: `the Route 53 API does not answer (${why}), and no health check has moved users. Muster tries again every minute`,
    every_s: 60,
    isEndless: true,
  }) as const;

/** Returns for how long the step had to wait until Route 53 took its change. Users can arrive only after that. */
export function waitedForRoute53_s(operation: Operation): number {
  const state = operation.steps.get('switch-traffic');
  const since = [state?.startedAt ?? '', getLastDecisionTime(operation, state)].toSorted().at(-1) ?? '';
  const accepted = findAcceptedAt(operation) ?? '';
  return accepted > since && since !== '' ? secondsBetween(since, accepted) : 0;
}

/**
 * Returns whether users of a failback have arrived although some are led to the region that was left. Latency, weighted and
 * similar record sets may do that, as they did before the move. The change has had its time to reach all resolvers.
 */
export function isSharedAgain(context: StepContext): boolean {
  const { operation, app, state, now_ms } = context;
  const at = findAcceptedAt(operation);
  if (at === undefined || !isReturningHome(context)) return false;
  const sets = (state?.acts ?? []).flatMap(({ change }) => change?.sets ?? []);
  const hasSharedRouting = sets.some(
    ({ after }) => !/^(undefined|failover .*)$/.test(`${summarizeRecordSet(after).routing}`),
  );
  return hasSharedRouting && now_ms - Date.parse(at) > (app.traffic.ttl_s + PROPAGATION_S) * 1000;
}

/**
 * What Muster wrote over each record set since the application was last at home. Where muster.yaml has named another
 * load balancer since, the old sets lead to that one.
 */
async function loadMovesSinceLeavingHome({
  configured,
  ledger,
  operation,
}: StepContext): Promise<readonly RecordSetChange[]> {
  const { to } = operation.plan;
  const isReturn = (candidate: Operation): boolean => hasMoved(candidate) && candidate.plan.to === to;
  const { recent } = await loadOperationsBackTo(ledger, operation.application, isReturn);
  const returnIndex = recent.findIndex(isReturn);
  const movesAway = (returnIndex < 0 ? recent : recent.slice(0, returnIndex)).filter(
    (candidate) => candidate.plan.from === to,
  );
  const listRetargetedMoves = (candidate: Operation): readonly RecordSetChange[] =>
    listRecordMoves(candidate).map((move) =>
      retarget(move, getApprovedAppOr(configured, candidate).traffic.home, configured.traffic),
    );
  return listNewestMoves(movesAway.map(listRetargetedMoves));
}
