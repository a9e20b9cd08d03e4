import { type Adjustments, type FailedAdjustment, isKept } from '../../aws/changes.ts';
import { NO_TURN_CODE } from '../../base/observed.ts';
import type { EventData } from '../../events/events.ts';
import { isRefusedByGuard } from '../../steps/guard.ts';
import { quoteText } from '../../wording/block-kit.ts';
import { formatAdjustment, formatFailedAdjustment, formatResource } from '../../wording/resources.ts';

export const isLeftToOtherOperation = ({ why }: FailedAdjustment): boolean => why.code === 'in-use';

/**
 * Returns whether people should repair an adjustment by hand. False if Muster's guard deferred it, or another operation
 * uses the resource.
 */
export const needsRepairByHand = (adjustment: FailedAdjustment): boolean =>
  !isRefusedByGuard(adjustment) && !isLeftToOtherOperation(adjustment) && !awaitsTurn(adjustment);

/** Returns the thread's line on which changes were rolled back, and which were not. */
export function formatRollback({ done, left }: Adjustments): string {
  const doneText = done.length === 0 ? 'Nothing was rolled back' : `Rolled back: ${formatDoneAdjustments(done)}`;
  const failed = left.filter((adjustment) => !isKept(adjustment));
  return `${doneText}.${formatFailedAdjustments(failed, 'NOT rolled back')}${formatKeptCapacity(left.filter(isKept))}`;
}

function formatKeptCapacity(kept: Adjustments['left']): string {
  const [first] = kept;
  if (first === undefined || !('says' in first.why)) return '';
  const names = kept.map(({ resource }) => quoteText(formatResource(resource), 300)).join(', ');
  const hasCustomStep = kept.some(({ resource }) => resource.kind === 'function');
  const customStepText = hasCustomStep ? ' Your own step is undone as soon as home answers.' : '';
  return ` *Kept in ${first.region}, in case you move by hand:* ${names}. ${quoteText(first.why.says, 300)}.${customStepText}`;
}

/** Returns the thread's line on the old region's return to its idle capacity, including changes that could not be made. */
export function formatBakeEnd({ region, done, left, isRestart }: EventData['side-scaled-in']): string {
  const doneText = done.length === 0 ? '' : ` Set: ${formatDoneAdjustments(done)}.`;
  const changesText = `${doneText}${formatFailedAdjustments(left, 'NOT set')}`;
  if (isRestart)
    return left.length === 0
      ? `Users have left ${region}, so it starts again at its idle capacity.${changesText}`
      : `*${region} is still stopped*, so it could not serve users.${changesText}`;

  const keepsCapacity = left.some(isRefusedByGuard) || (done.length === 0 && left.some(isLeftToOtherOperation));
  return `*The bake is over*: ${region} ${keepsCapacity ? 'keeps its capacity' : 'returns to its idle capacity'}.${changesText}`;
}

/** Reports the restart of workers. Muster tries only once, so the text asks people to start the workers that stayed off. */
export function formatWorkerRestart({ left }: Adjustments): string {
  if (left.length === 0) return 'Muster has started its workers there again.';
  const texts = left.map((adjustment) => quoteText(formatFailedAdjustment(adjustment), 300));
  return `*These workers stay off there.* Start each when it runs nowhere else: ${texts.join('; ')}.`;
}

const awaitsTurn = ({ why }: FailedAdjustment): boolean => why.code === NO_TURN_CODE;

const formatDoneAdjustments = (done: Adjustments['done']): string =>
  done.map((adjustment) => quoteText(formatAdjustment(adjustment), 300)).join('; ');

function formatFailedAdjustments(failed: Adjustments['left'], failedLabel: string): string {
  const formatGroup = (label: string, isInGroup: (adjustment: FailedAdjustment) => boolean): string => {
    const texts = failed.filter(isInGroup).map((adjustment) => quoteText(formatFailedAdjustment(adjustment), 300));
    return texts.length === 0 ? '' : ` ${label} ${texts.join('; ')}.`;
  };
  return [
    formatGroup(`*${failedLabel}, check this yourself:*`, needsRepairByHand),
    formatGroup('Still to follow:', awaitsTurn),
    formatGroup('*Not safe yet*, so Muster waits:', isRefusedByGuard),
    formatGroup('Left to another operation, so do not change it:', isLeftToOtherOperation),
  ].join('');
}
