import { type Day, formatDay, isDay } from '../../../core/base/calendar.ts';
import { formatRefusal, type Refusal, refuse } from '../../../core/base/refusals.ts';
import type { LedgerRecord } from '../../../core/events/events.ts';
import type { SubmissionResponse } from '../../../core/slack/inbound.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import { type ModalView, quoteText } from '../../../core/wording/block-kit.ts';
import type { RequestContext } from '../context.ts';
import type { ActionPayload, SubmissionPayload } from '../slack-payloads.ts';

/** A feature's button and its dialog. The feature handles the submission itself, without the `approve` function. */
export interface FeatureModal {
  /** Returns the dialog of the button, or the command that the button stands for. */
  open(context: RequestContext, action: ActionPayload, now_ms: number): Promise<ModalView | string>;
  submit(context: RequestContext, submission: SubmissionPayload, now_ms: number): Promise<SubmissionResponse>;
}

/** Returns what a button or a dialog of this name does. Undefined if it does not belong to the feature. */
export type FindFeatureModal = (name: string) => FeatureModal | undefined;

/** Replaces the dialog with the refusal, because no input in it can be corrected. */
export const replaceWithRefusal = (refusal: Refusal): SubmissionResponse => ({
  response_action: 'update',
  view: renderRefusalModal(refusal),
});

/** Shows the refusal below the input with this block id, where the user can correct it. */
export const toFieldError = (blockId: string, refusal: Refusal): SubmissionResponse => ({
  response_action: 'errors',
  errors: { [blockId]: formatRefusal(refusal) },
});

/**
 * Answers a refusal that no other input can repair. Slack shows it at a field. The command line would ask for that field
 * again without limit, so it gets a refusal that ends the command.
 */
export const toFinalError = (
  { terminal }: Pick<RequestContext, 'terminal'>,
  blockId: string,
  refusal: Refusal,
): SubmissionResponse =>
  // `seen-once` passes within seconds, so the same input may be sent again.
  terminal === undefined || refusal.code === 'seen-once'
    ? toFieldError(blockId, refusal)
    : { response_action: 'update', view: renderRefusalModal(refusal) };

/** Returns whether the ledger already has this submission. Slack may send it twice, and an attacker may replay it. */
export const isSubmissionRecorded = (records: readonly LedgerRecord[], clickDedupeKey: string): boolean =>
  records.some(({ event: { data } }) => 'click' in data && data.click === clickDedupeKey);

export function checkDayInRange(
  day: string,
  [firstDay, lastDay]: readonly [Day, Day],
  today: Day,
): Refusal | undefined {
  const why = !isDay(day)
    ? 'there is no such day'
    : day < firstDay
      ? 'it is over'
      : day > lastDay
        ? 'it is too late'
        : undefined;
  if (why === undefined) return undefined;
  return refuse('day-not-possible', {
    day: isDay(day) ? formatDay(day, today) : quoteText(day, 40),
    why,
    first: formatDay(firstDay, today),
    last: formatDay(lastDay, today),
  });
}
