import type { FailedChecks } from '../../core/watch/failed-checks.ts';
import { SHARE_WINDOW_MINUTES } from '../../core/watch/failing-share.ts';
import { logError } from '../base/log.ts';
import type { WatchTarget } from './watch-target.ts';

/** Records this run's failed health checks, if any. Returns the failures of the most recent failing runs, oldest first. */
export async function recordFailedChecks(
  { ledger, name }: WatchTarget,
  data: FailedChecks | undefined,
): Promise<readonly FailedChecks[]> {
  const stream = ledger.watch(`${name}/failed-checks`);
  try {
    if (data !== undefined) await ledger.append(stream, () => ({ type: 'checks-failed', by: 'muster', data }));
    const records = await ledger.readNewest(stream, SHARE_WINDOW_MINUTES);
    return records.flatMap(({ event }) => (event.type === 'checks-failed' ? [event.data] : []));
  } catch (error) {
    // Without the ledger's history, still return the failures of this run, so that they can be reported.
    logError('failed checks were not counted', { application: name, why: String(error) });
    return data === undefined ? [] : [data];
  }
}
