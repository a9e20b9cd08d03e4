import type { StepId } from '../../core/base/step-rules.ts';
import type { NewEvent } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { toCallFailure } from '../base/errors.ts';
import { logError } from '../base/log.ts';
import type { Ledger } from '../ledger/ledger.ts';

/**
 * Awaits a page about an operation, and records a new failure or its end for the Slack message. Rejects only if the
 * page does. Pass `step` if the page is needless once that step is done.
 */
export async function recordPageOutcome(
  ledger: Ledger,
  { id, pageFailure, steps }: Operation,
  page: Promise<void>,
  step?: StepId,
): Promise<void> {
  const record = (event: NewEvent): Promise<unknown> =>
    ledger
      .append(ledger.op(id), () => event)
      .catch((error: unknown) => logError('the outcome of a page was not recorded', { error: String(error) }));
  try {
    await page;
  } catch (error) {
    // One failure stands for all while it is shown. Otherwise two stalled steps would each record one at every poll.
    const isOutdated =
      pageFailure?.step !== undefined && pageFailure.step !== step && steps.get(pageFailure.step)?.status === 'done';
    const isRecorded = pageFailure !== undefined && pageFailure.round === undefined && !isOutdated;
    if (!isRecorded)
      await record({
        type: 'page-failed',
        by: 'muster',
        data: { error: toCallFailure(error).text, ...(step && { step }) },
      });
    throw error;
  }
  if (pageFailure !== undefined) await record({ type: 'page-recovered', by: 'muster', data: {} });
}
