import type { EventData } from '../../core/events/events.ts';
import { isAskingAboutStall } from '../../core/operation/stall.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { getProgressInterval_s, MIN_PROGRESS_INTERVAL_S } from '../../core/runner/pace.ts';
import type { Attempt } from './attempt.ts';
import type { StepContext } from './step.ts';
import { appendUnlessEnded } from './step-events.ts';

type Progress = Omit<EventData['step-looked'], 'step'>;

export const recordProgress = ({ step: { definition }, deps, operation }: Attempt, progress: Progress): Promise<void> =>
  appendUnlessEnded(deps, operation, {
    type: 'step-looked',
    by: `step:${definition.id}`,
    data: { step: definition.id, ...progress },
  });

const formatEvidence = (progress: Progress | undefined): string =>
  [progress?.failing, ...(progress?.shortages ?? []).flatMap(({ service, count }) => [service, count])].join();

/** Records the reason for the step's wait if a progress update is due. Returns whether it wrote an event. */
export async function recordProgressIfDue(
  attempt: Attempt,
  { state }: StepContext,
  progress: Progress,
): Promise<boolean> {
  if (state === undefined) return false;
  const [read, shownRead] = [progress.failedRead, state.progress?.failedRead];
  const hasReadChanged = read?.call !== shownRead?.call || read?.isBlocking !== shownRead?.isBlocking;
  // The last report decides what a promote that ends here shows against the standby.
  const hasEvidenceChanged = progress.isStalled === true && formatEvidence(progress) !== formatEvidence(state.progress);
  if (isAskingAboutStall(state) && !hasEvidenceChanged && !(hasReadChanged && read?.isBlocking)) return false;
  const now_ms = attempt.deps.getNow_ms();
  const lastReportedAt = [state.startedAt, state.resumedAt, state.progress?.at]
    .flatMap((at) => at ?? [])
    .sort()
    .at(-1);
  const interval_s =
    hasReadChanged || hasEvidenceChanged
      ? MIN_PROGRESS_INTERVAL_S
      : getProgressInterval_s(attempt.operation.inFlight, secondsSince(state.startedAt, now_ms));
  if (secondsSince(lastReportedAt, now_ms) < interval_s) return false;
  await recordProgress(attempt, progress);
  return true;
}
