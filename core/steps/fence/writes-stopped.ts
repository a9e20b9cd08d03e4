import { type FenceState, isFenceConfirmed } from '../../events/fence.ts';
import { isFencing } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { getFenceStepVerdict, isStopLeftToPeople } from './verdict.ts';

export const canWriteIn = ({ canWrite, regions }: UsersObserved, region: string): boolean =>
  (canWrite === 'all' || canWrite === 'some') && regions.includes(region);

/** Returns the checks that cover everything that writes at home, since home was last restored. Oldest first. */
function listFenceChecks(operation: Operation): readonly { readonly at: string; readonly fence: FenceState }[] {
  const { fenceStates = [], openedAt = '' } = operation.home;
  // In a forced move, the step leaves crons and consumers running. Only the reconciler stops and watches them.
  const hasWorkers = (getApprovedApp(operation)?.workers ?? []).length > 0;
  if (hasWorkers && !isFencing(operation)) return [];

  const stepVerdict = hasWorkers ? undefined : getFenceStepVerdict(operation);
  return [...(stepVerdict === undefined ? [] : [stepVerdict]), ...fenceStates]
    .filter(({ at }) => at > openedAt)
    .toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

/** Returns since when every check has confirmed the fence, or undefined if the latest one has not. */
function findFencedSince(operation: Operation): string | undefined {
  let since: string | undefined;
  let lastAnswer: FenceState | undefined;

  for (const { at, fence } of listFenceChecks(operation)) {
    // Silence stops no writes, but neither does it start a region in which nothing runs.
    if (fence === 'unreachable' && lastAnswer === 'fenced') continue;
    since = isFenceConfirmed(fence) ? (since ?? at) : undefined;
    lastAnswer = fence;
  }
  return since;
}

/** Returns since when a forced move's home has verifiably taken no writes, or undefined if it may still take some. Pure. */
export function findWritesStoppedAt(operation: Operation): string | undefined {
  const { home, plan, users } = operation;
  const fencedSince = findFencedSince(operation);
  if (fencedSince === undefined || home.fenceLifted !== undefined || isStopLeftToPeople(operation)) return undefined;

  // Users who write at home refute the fence. The reconciler checks them even while it does not keep the fence.
  return users.some((seen) => seen.at > fencedSince && canWriteIn(seen, plan.from)) ? undefined : fencedSince;
}
