import type { Config } from '../base/config/schema.ts';
import { getLogGroupName } from '../base/names.ts';
import { formatLogCommand } from '../base/printed-commands.ts';
import { READINESS_MINUTE, READINESS_OVERDUE_S } from '../base/readiness-ids.ts';
import { formatList } from '../wording/block-kit.ts';
import { formatUtc, getElapsed_s } from '../wording/text.ts';

/** `missed`: a scheduled run recorded nothing. `stale`: people have been told that the results are too old. */
export type ReadinessLapse = 'missed' | 'stale';

export interface LapseFacts {
  readonly now: string;
  /** When the last run ended. Undefined if none has. */
  readonly checkedAt: string | undefined;
  readonly recorded: { readonly lapse: ReadinessLapse; readonly at: string } | undefined;
}

export const LAPSE_CHECK_INTERVAL_MINUTES = 5;
/** A run stops calling AWS after 12 minutes, and then records its results. */
const MAX_RUN_MINUTES = 13;
const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;

/** Returns the scheduled start of the newest run that must have ended. */
function getLastDueStart(now: string): string {
  const offset_ms = READINESS_MINUTE * MINUTE_MS;
  const hours = Math.floor((Date.parse(now) - MAX_RUN_MINUTES * MINUTE_MS - offset_ms) / HOUR_MS);
  return new Date(hours * HOUR_MS + offset_ms).toISOString();
}

/**
 * Returns the lapse that applies now, or undefined if readiness runs. After a pause of all of Muster, results are old
 * although readiness works. So they count as stale only if another run has failed since Muster noted a missed one. Pure.
 */
export function decideLapse({ now, checkedAt, recorded }: LapseFacts): ReadinessLapse | undefined {
  const dueStart = getLastDueStart(now);
  if (recorded === undefined) {
    if (checkedAt !== undefined) return checkedAt < dueStart ? 'missed' : undefined;
    // A new deployment has missed nothing, so its count begins when the next run should have ended.
    return getElapsed_s(dueStart, now) < 60 * (MAX_RUN_MINUTES + LAPSE_CHECK_INTERVAL_MINUTES) ? 'missed' : undefined;
  }

  if (checkedAt !== undefined && (checkedAt >= dueStart || checkedAt > recorded.at)) return undefined;
  const isOverdue = getElapsed_s(checkedAt ?? recorded.at, now) > READINESS_OVERDUE_S;
  return isOverdue && recorded.at < dueStart ? 'stale' : recorded.lapse;
}

const listArmedNames = ({ applications }: Pick<Config, 'applications'>): readonly string[] =>
  Object.entries(applications).flatMap(([name, { armed }]) => (armed === undefined ? [] : name));

/** Returns the one message for all applications. */
export function formatStaleResults(
  config: Pick<Config, 'applications'>,
  { region }: { readonly region: string },
  checkedAt: string | undefined,
): string {
  const armedNames = listArmedNames(config);
  const lapseText = checkedAt === undefined ? 'have never finished' : `have not finished since ${formatUtc(checkedAt)}`;
  const logCommand = formatLogCommand(region, getLogGroupName('readiness'));
  return [
    `*The hourly readiness checks ${lapseText}.* No application is known to be ready.`,
    ...(armedNames.length === 0
      ? []
      : [`*The automatic failover of ${formatList(armedNames, 5)} is blocked.* If home is lost, people must promote.`]),
    `A running drill or move postpones the checks. If \`/dr status\` shows none, read their log: \`${logCommand}\``,
    'Meanwhile, `npx --no-install muster doctor` runs the checks with your credentials. Muster will post when they finish again.',
  ].join('\n');
}

export function formatFreshResults(config: Pick<Config, 'applications'>): string {
  const armedText = listArmedNames(config).length === 0 ? '' : ' Old results no longer block the automatic failover.';
  return `*The hourly readiness checks work again.*${armedText} \`/dr readiness\` shows what they found.`;
}
