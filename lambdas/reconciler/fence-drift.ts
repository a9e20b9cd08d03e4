import { type Act, isSameAct } from '../../core/aws/acts.ts';
import { formatStopAdvice } from '../../core/base/controllers.ts';
import { isFenceConfirmed } from '../../core/events/fence.ts';
import type { FenceChange } from '../../core/operation/fence/decide.ts';
import { isFencing } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { describeUndoneChange } from '../../core/operation/reverted-changes.ts';
import { getPreviousCapacity } from '../../core/operation/undo.ts';
import { getLatestFenceVerdict } from '../../core/steps/fence/verdict.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { mustShowChange, rememberAccepted } from '../runner/accepted-changes.ts';
import { recordNoteOnce } from './rollback-log.ts';

const ROLLBACK_WINDOW_MS = 10 * 60_000;

/**
 * Returns the key under which accepted stop calls are remembered. It changes whenever Muster itself restarts the
 * region, so that the restart is not blamed on another tool.
 */
const getScope = ({ id, home }: Operation): string =>
  [id, 'reconciler', home.states.findLast(({ state }) => state === 'open')?.at, home.intentMetAt].join();

export const rememberFenceChange = (operation: Operation, act: Act, now_ms: number): void =>
  rememberAccepted(getScope(operation), act, now_ms);

/** Returns which of these stops was in force before and has been undone outside Muster, or undefined if none was. */
export function describeUndoneFence(
  changes: readonly FenceChange[],
  operation: Operation,
  { operations }: Pick<ApplicationHistory, 'operations'>,
  now_ms: number,
): string | undefined {
  const { home, request, steps } = operation;
  const verdict = getLatestFenceVerdict(operation);

  // Do not blame another tool if a later failback started home's tasks, and its rollback may still be under way.
  const mayMusterHaveStarted = operations.some(
    (later) =>
      later.request.draftedAt > request.draftedAt &&
      later.plan.to === operation.plan.from &&
      later.steps.has('scale-out') &&
      (later.ended === undefined || now_ms - Date.parse(later.ended.at) < ROLLBACK_WINDOW_MS),
  );
  if (mayMusterHaveStarted) return undefined;

  const wasConfirmed = verdict !== undefined && isFenceConfirmed(verdict.fence) && home.states.at(-1)?.state !== 'open';
  const earlierActs = [...(steps.get('fence')?.acts ?? []), ...home.fenceActs];
  // A confirmed fence proves that the task counts were 0, but not that a listener was blocked.
  const wasSeenStopped = (act: Act): boolean =>
    wasConfirmed && act.kind === 'set-capacity' && earlierActs.some((earlier) => isSameAct(earlier.act, act));
  const wasAccepted = (act: Act): boolean => mustShowChange(getScope(operation), act, now_ms);

  // An earlier stop without a minimum shows that Muster could not read the one that it finds now.
  const wasMinimumMissed = ({ act, change }: FenceChange): boolean =>
    (getPreviousCapacity(change).min ?? 0) > 0 &&
    !wasAccepted(act) &&
    earlierActs.some(
      ({ act: earlier }) =>
        earlier.kind === 'set-capacity' &&
        earlier.service.name === change.resource.name &&
        earlier.capacity.min === undefined,
    );

  const [undoneText] = changes
    .filter(({ act }) => wasSeenStopped(act) || wasAccepted(act))
    .map((change) => (wasMinimumMissed(change) ? { ...change, mayKeepMinimum: true } : change))
    .flatMap((change) => describeUndoneChange(change, operation) ?? []);
  // Only the reconciler's own verdict proves that the rules, schedules and mappings were off.
  const wereWorkersOff = wasConfirmed && verdict.isFromReconciler && isFencing(operation);
  return undoneText ?? (wereWorkersOff ? describeRestartedWorker(changes, operation.plan.from) : undefined);
}

function describeRestartedWorker(changes: readonly FenceChange[], region: string): string | undefined {
  const [name] = changes.flatMap(({ act }) =>
    act.kind === 'disable-worker' && act.region === region ? act.worker.name : [],
  );
  return name && `the worker ${name} in ${region} was switched on again. ${formatStopAdvice(undefined)}`;
}

export const reportUndoneFence = ({ id }: Operation, says: string, { ledger }: ReconcilerDependencies): Promise<void> =>
  recordNoteOnce(ledger, id, 'fence', { kind: 'set-back', subject: 'fence', says });
