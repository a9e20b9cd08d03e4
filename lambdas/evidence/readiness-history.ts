import { READINESS_RUNS_KEY } from '../../core/base/streams.ts';
import type { Voters } from '../../core/base/voters.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import { EMPTY_READINESS, type Readiness, type ReadinessSnapshot } from '../../core/events/readiness.ts';
import type { Ledger } from '../ledger/ledger.ts';

/** How many readiness changes to read: enough to show a trend, and the findings that flap within a day. */
export const READINESS_HISTORY_LENGTH = 40;

/** Returns the newest recorded states of an application, oldest first. */
export const readReadinessHistory = async (
  ledger: Ledger,
  application: string,
  count: number,
): Promise<readonly ReadinessSnapshot[]> =>
  toReadinessSnapshots(await ledger.readNewest(ledger.ready(application), count));

export const toReadinessSnapshots = (records: readonly LedgerRecord[]): readonly ReadinessSnapshot[] =>
  records.flatMap(({ event }) =>
    event.type === 'readiness-changed' ? [{ at: event.at, state: event.data.state }] : [],
  );

export const getLatestReadiness = (snapshots: readonly ReadinessSnapshot[]): Readiness =>
  snapshots.at(-1)?.state ?? EMPTY_READINESS;

/** Returns when the last check of all applications ended, UTC, ISO 8601. Undefined if there was none. */
export async function readLastReadinessRunTime(ledger: Ledger): Promise<string | undefined> {
  const [lastRecord] = await ledger.readNewest(ledger.ready(READINESS_RUNS_KEY), 1);
  return lastRecord?.event.at;
}

/** Returns what Slack last said of the approvers. */
export async function readRecordedVoters(ledger: Ledger): Promise<Voters | undefined> {
  const [lastRecord] = await ledger.readNewest(ledger.ready(READINESS_RUNS_KEY), 1);
  return lastRecord?.event.type === 'readiness-looked' ? lastRecord.event.data.voters : undefined;
}

/** Returns when the last check ended, and what it noted of an application. */
export async function readLastReadinessRun(ledger: Ledger, application: string) {
  const [lastRecord] = await ledger.readNewest(ledger.ready(READINESS_RUNS_KEY), 1);
  const data = lastRecord?.event.type === 'readiness-looked' ? lastRecord.event.data : undefined;
  return {
    at: lastRecord?.event.at,
    tables: (data?.tables ?? []).filter((table) => table.application === application),
    loadSamples: data?.load?.find((load) => load.application === application)?.services ?? [],
    homeInstance: data?.homeInstances?.[application],
  };
}
