import { getStepRules } from '../base/step-rules.ts';
import { findNoSkipReason, getRetryLabel } from '../operation/folds/steps.ts';
import { getCurrentRound, type Operation } from '../operation/operation.ts';
import { findPendingAbort, isAbortOpen } from '../operation/stall.ts';

/** Returns the sentence that offers an abort, or '' if Muster would refuse one or already has one. */
export const formatAbortOffer = (operation: Operation): string =>
  canOfferAbort(operation) ? `To stop it, type \`/dr abort ${operation.id}\`.` : '';

export const canOfferAbort = (operation: Operation): boolean =>
  !(operation.abort ?? operation.pendingAbort ?? operation.ended) && isAbortOpen(operation);

/** Returns what people can do to continue an approved operation. It names only choices that Muster accepts now. */
export function formatWayForward(operation: Operation): string {
  if (operation.abort || operation.ended || findPendingAbort(operation))
    return `\`/dr status ${operation.application}\` shows how it ends.`;
  const round = getCurrentRound(operation);
  if (round !== undefined && round.decision === undefined)
    return `It needs another approval: \`/dr approve ${operation.application}\`.`;
  const paused = [...operation.steps.values()].find(({ status }) => status === 'paused');
  if (paused === undefined) return 'Follow it in the channel.';
  const choices = `${getRetryLabel(paused)}${findNoSkipReason(paused) === undefined ? ' or Skip' : ''}`;
  return `"${getStepRules(paused.step).title}" waits for a decision, such as ${choices}. Its message in the channel explains the choices.`;
}
