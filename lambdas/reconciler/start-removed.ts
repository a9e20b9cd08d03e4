import { planCapacityRaise } from '../../core/aws/capacity.ts';
import { isNotFound } from '../../core/base/observed.ts';
import { getSide } from '../../core/base/side.ts';
import { getComputeRules } from '../../core/compute/kinds.ts';
import { RECENT_OPERATION_COUNT } from '../../core/ledger/operation-index.ts';
import { findIntentHolder } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import {
  findRemovedServicesNote,
  findRestartTime,
  listRemovedFromTarget,
  listRemovedServices,
  type RemovedService,
} from '../../core/operation/removed-services.ts';
import { isServerless } from '../../core/plan/capacity/capacity-calls.ts';
import { isMove } from '../../core/plan/plan.ts';
import { isTargetRestarted } from '../../core/steps/set-switches/restart.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { toObserved, tryCall } from '../base/errors.ts';
import { createCapacityClient } from '../compute/capacity.ts';
import {
  type ApplicationHistory,
  loadOperationsBackTo,
  type ReconcilerDependencies,
} from '../ledger/recent-operations.ts';
import { createGuard } from '../steps/guard.ts';
import { recordNoteOnce } from './rollback-log.ts';

const CALL_TIMEOUT_MS = 3_000;
/** How long after a move or a restart this is due. What leaves muster.yaml later was started with the rest. */
const DUE_MS = 10 * 60_000;

/** When a region runs again, starts what Muster had stopped there although muster.yaml no longer lists it. */
export async function startRemovedServices(history: ApplicationHistory, deps: ReconcilerDependencies): Promise<void> {
  const listedApps = Object.values(deps.config.applications);
  const isOver = (at: string): boolean => deps.now_ms > Date.parse(at) + DUE_MS;

  for (const operation of history.operations) {
    const { from } = operation.plan;
    const restartedAt = findRestartTime(operation);
    if (restartedAt === undefined || isOver(restartedAt)) continue;
    // An idle region needs no tasks, and a restored one has got those of the approved file.
    const removed = listRemovedServices(operation, listedApps).filter(({ service }) => isServerless(service));
    await start(removed, from, operation, history, deps);
  }

  const [newest] = history.operations;
  const isPreparing = newest?.ended === undefined && newest?.abort === undefined && newest?.steps.has('scale-out');
  const move = isPreparing ? newest : findIntentHolder(history.operations);
  if (move === undefined || !isMove(move.plan)) return;
  if (move.ended !== undefined && isOver(move.ended.at)) return;

  // Functions start with the listed ones, because users may need them. Tasks wait, because no abort would stop them.
  const removed = listRemovedFromTarget(move, await loadEarlierOperations(move, history, deps), listedApps);
  const canStartEarly =
    isPreparing && !isTargetRestarted(move) && removed.every(({ service }) => isServerless(service));
  if (canStartEarly || move.steps.get('switch-traffic')?.status === 'done')
    await start(removed, move.plan.to, move, history, deps);
}

async function loadEarlierOperations(move: Operation, history: ApplicationHistory, { ledger }: ReconcilerDependencies) {
  const isEarlier = ({ request }: Operation): boolean => request.draftedAt < move.request.draftedAt;
  const isMoveAway = (one: Operation): boolean =>
    isEarlier(one) && one.plan.from === move.plan.to && findIntentHolder([one]) !== undefined;
  const hasAll = history.operations.length < RECENT_OPERATION_COUNT || history.operations.some(isMoveAway);
  const { operations } = hasAll ? history : await loadOperationsBackTo(ledger, history.name, isMoveAway);
  return operations.filter(isEarlier);
}

/** Tells people once. Muster's role usually has no rights beyond muster.yaml, so they often get the commands instead. */
async function start(
  removed: readonly RemovedService[],
  region: string,
  operation: Operation,
  history: ApplicationHistory,
  deps: ReconcilerDependencies,
): Promise<void> {
  if (removed.length === 0 || findRemovedServicesNote(operation, region) !== undefined) return;
  const refusal = await createGuard(deps, history, operation.id).check({ kind: 'keep-capacity', region });
  if (refusal !== undefined) return;

  const side = getSide(history.app, region);
  const client = createCapacityClient(region, side, getBestEffortOptions(history.app, CALL_TIMEOUT_MS));
  const failed: (RemovedService & { readonly why: string })[] = [];
  for (const { service, names } of removed) {
    const raised = client.observeToStart(service, 'count').then((observed) => {
      const capacity = planCapacityRaise(observed, service.active);
      return capacity && client.set(service, capacity);
    });
    const result = await tryCall(raised);
    if (result.ok || isNotFound(toObserved(result))) continue;
    // While the move runs, the next minute may bring an answer.
    if (result.failure.kind !== 'refused' && operation.ended === undefined) return;
    failed.push({ service, names, why: result.failure.text });
  }

  const names = (failed.length > 0 ? failed : removed).flatMap((one) => one.names).join(', ');
  const subject = `${names} in ${region}, which it had stopped and muster.yaml no longer lists`;
  const words = failed[0]
    ? `Muster cannot start ${subject}. If you still need it, run the commands below. Cause: ${failed[0].why}`
    : `Muster has started ${subject}, unless it was deleted`;
  const commands = failed.flatMap(({ service }) =>
    getComputeRules(service).listScaleCommands(side, region, service.active),
  );
  await recordNoteOnce(deps.ledger, operation.id, 'close', { kind: 'removed-services', region, words, commands });
}
