import { READINESS_RUNS_KEY } from '../../core/base/streams.ts';
import {
  decideLapse,
  formatFreshResults,
  formatStaleResults,
  LAPSE_CHECK_INTERVAL_MINUTES,
  type LapseFacts,
} from '../../core/watch/stale-readiness.ts';
import { logError } from '../base/log.ts';
import { readLastReadinessRunTime } from '../evidence/readiness-history.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { tryPost } from './raise-alert.ts';

/**
 * Posts once when the readiness results go stale, and once when they are fresh again. A run that Lambda kills cannot
 * report itself. Never throws, because the next check repeats whatever was not recorded.
 */
export async function watchReadinessRuns(deps: Dependencies): Promise<void> {
  if (new Date().getUTCMinutes() % LAPSE_CHECK_INTERVAL_MINUTES !== 0) return;
  await reportLapse(deps).catch((error) => logError('the runs of readiness were not checked', { why: String(error) }));
}

async function reportLapse({ config, environment, ledger }: Dependencies): Promise<void> {
  const stream = ledger.watch(`${READINESS_RUNS_KEY}/readiness`);
  const [checkedAt, [lastRecord]] = await Promise.all([readLastReadinessRunTime(ledger), ledger.readNewest(stream, 1)]);
  const event = lastRecord?.event;
  const recorded: LapseFacts['recorded'] =
    event?.type === 'watch-ran' && event.data.failure !== null
      ? { lapse: event.data.failure === 'stale' ? 'stale' : 'missed', at: event.at }
      : undefined;
  const lapse = decideLapse({ now: new Date().toISOString(), checkedAt, recorded });
  if (lapse === recorded?.lapse) return;

  if (lapse === 'stale' || recorded?.lapse === 'stale') {
    const text = lapse === 'stale' ? formatStaleResults(config, environment, checkedAt) : formatFreshResults(config);
    const audience = { config, environment, name: Object.keys(config.applications) };
    if (!(await tryPost(audience, text, `${stream}/${recorded?.at}`))) return;
  }
  await ledger.append(stream, () => ({ type: 'watch-ran', by: 'muster', data: { failure: lapse ?? null } }));
}
