import { truncateText } from '../../core/base/shorten.ts';
import { toEvents } from '../../core/events/events.ts';
import { findWatchFailure, getOutcomeStreamName } from '../../core/evidence/watch-outcome.ts';
import { logError } from '../base/log.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import type { WatchTarget } from './watch-target.ts';

/** Lambda ends the watch after a minute. The rest of that time is for recording that the checks have not finished. */
const CHECKS_TIMEOUT_MS = 57_000;
const MAX_WHY_LENGTH = 200;
/** Another execution environment may have recorded a failure, so even a passing watch reads the ledger this often. */
const REREAD_INTERVAL_MINUTES = 15;

/** Each application's last passing run in this execution environment, in minutes since 1970. */
const passedAtByApp_minutes = new Map<string, number>();

/** Waits for all checks of one application, and records when they begin or cease to fail. Throws if one has failed. */
export async function awaitAndRecordChecks(target: WatchTarget, checks: readonly Promise<void>[]): Promise<void> {
  const now_minutes = Math.floor(Date.now() / 60_000);
  const hasJustPassed = passedAtByApp_minutes.get(target.name) === now_minutes - 1;
  passedAtByApp_minutes.delete(target.name);
  const pending = Promise.allSettled(checks);
  const { ok: isInTime } = await tryCallWithin(CHECKS_TIMEOUT_MS, 'the watch', pending);
  if (!isInTime) await tryRecordOutcome(target, 'its checks take too long');
  const errors = (await pending).flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  if (errors.length > 0) {
    await tryRecordOutcome(target, truncateText(String(errors[0]), MAX_WHY_LENGTH));
    throw errors.length === 1 ? errors[0] : new AggregateError(errors, errors.map(String).join('; '));
  }
  const isRecorded = hasJustPassed && isInTime && now_minutes % REREAD_INTERVAL_MINUTES !== 0;
  if (isRecorded || (await tryRecordOutcome(target, null))) passedAtByApp_minutes.set(target.name, now_minutes);
}

/** Returns whether the ledger has the outcome now. */
async function tryRecordOutcome({ ledger, name }: WatchTarget, failure: string | null): Promise<boolean> {
  try {
    await ledger.append(ledger.watch(getOutcomeStreamName(name)), (records) =>
      (findWatchFailure(toEvents(records)) === undefined) === (failure === null)
        ? undefined
        : { type: 'watch-ran', by: 'muster', data: { failure } },
    );
    return true;
  } catch (error) {
    logError('the outcome of the watch was not recorded', { application: name, why: String(error) });
    return false;
  }
}
