import type { UsersStayed } from '../base/last-writer.ts';
import type { Side } from '../base/side.ts';
import { formatTimestamps } from '../base/timestamps.ts';

type Regions = Readonly<Record<Side, string>>;

export const BOTH_WRITTEN_TEXT = 'Both databases may have users’ writes';

const MAX_NAMED_WORKERS = 3;

function explainWriteRisk({ home, standby }: Regions, { until, writeRisk }: UsersStayed): string {
  if (writeRisk === 'switch') return `a switch may have let ${home} write in ${standby}`;
  if (writeRisk === 'traffic') return `${standby} may have served users`;
  return until === undefined
    ? `users may have reached ${standby} unseen`
    : 'users may have moved after the promote ended';
}

/** Returns why both databases may have users' writes, without a full stop. Undefined if only home's can. */
export const formatBothWritten = (regions: Regions, stayed: UsersStayed | undefined): string | undefined =>
  stayed?.writeRisk && `${BOTH_WRITTEN_TEXT}: ${explainWriteRisk(regions, stayed)}`;

/** Returns a sentence on users and one on workers, if they may have written in the standby of a stuck promote. */
export function listStandbyWriteWarnings(regions: Regions, stayed: UsersStayed | undefined): readonly string[] {
  if (stayed === undefined) return [];
  const { workers, writeRisk } = stayed;
  const names = workers.slice(0, MAX_NAMED_WORKERS).join(', ');
  const moreText = workers.length > MAX_NAMED_WORKERS ? ` and ${workers.length - MAX_NAMED_WORKERS} more` : '';
  const workersText = workers.length === 1 ? `worker ${names} was` : `workers ${names}${moreText} were`;
  return [
    ...(writeRisk === undefined ? [] : [`${formatBothWritten(regions, stayed)}.`]),
    ...(workers.length === 0 ? [] : [`The ${workersText} started in ${regions.standby}.`]),
  ];
}

/** Returns why the data is disputed after a stuck promote. The text follows a colon, and has no final full stop. */
export function explainUsersStayed(regions: Regions, stayed: UsersStayed | undefined): string {
  const claim = stayed?.reliesOnEmptyStandby
    ? `seen no task run in ${regions.standby}`
    : `not moved users out of ${regions.home}`;
  const usersText =
    stayed?.until === undefined
      ? `the promote has ${claim}.`
      : `the promote had ${claim} when it ended at ${formatTimestamps(stayed.until)}.`;
  return [usersText, ...listStandbyWriteWarnings(regions, stayed)].join(' ').slice(0, -1);
}
