import type { CostFigures } from '../../base/config/cost-figures.ts';
import type { Config } from '../../base/config/schema.ts';
import { formatModeLine, type HasMode } from '../../base/mode.ts';
import { SLACK_LIMITS, truncateMrkdwn } from '../../wording/block-kit.ts';
import { formatDuration, formatSlackDateTime, getElapsed_s } from '../../wording/text.ts';
import {
  computeCostPerHour,
  computeOutageCost,
  computeStandbyBusinessCase,
  type OutageCost,
  type StandbyBusinessCase,
} from './cost.ts';

/**
 * The answer of `/dr cost` for one application. Null means that a value does not apply or is unknown. Money is in the
 * currency of the figures.
 */
export interface ApplicationCost {
  readonly application: string;
  /** Null if `muster.yaml` has no figures. */
  readonly outage: OutageCost | null;
  readonly perHour: number | null;
  /** The cost of the ongoing outage. Null if no outage is known. */
  readonly now: {
    readonly since: string;
    readonly soFar: number;
    /** The median time from the request until users were served. Null if no move was measured. */
    readonly move_s: number | null;
  } | null;
  readonly standby: StandbyBusinessCase | null;
}

/**
 * `outageSince` is the time since when users are not served, or undefined if no outage is known. `moveDurations_s` are the
 * durations of earlier moves. Pure.
 */
export function computeApplicationCost(
  application: string,
  figures: CostFigures | undefined,
  {
    outageSince,
    moveDurations_s,
  }: { readonly outageSince: string | undefined; readonly moveDurations_s: readonly number[] },
  now: string,
): ApplicationCost {
  if (figures === undefined) return { application, outage: null, perHour: null, now: null, standby: null };
  const perHour = computeCostPerHour(figures) ?? 0;
  const sorted_s = moveDurations_s.toSorted((a, b) => a - b);
  const computeCostAfter = (hours: number): number => Math.round(perHour * hours * 100) / 100;
  return {
    application,
    outage: computeOutageCost(figures),
    perHour,
    now:
      outageSince === undefined
        ? null
        : {
            since: outageSince,
            soFar: computeCostAfter(getElapsed_s(outageSince, now) / 3600),
            move_s: sorted_s[Math.floor((sorted_s.length - 1) / 2)] ?? null,
          },
    standby: computeStandbyBusinessCase(figures) ?? null,
  };
}

export const formatCostReport = (costs: readonly ApplicationCost[], { applications }: Config, now: string): string =>
  truncateMrkdwn(
    costs.map((cost) => formatApplicationCost(cost, applications[cost.application], now)).join('\n'),
    SLACK_LIMITS.text,
  );

export const formatMoney = (value: number): string => value.toLocaleString('en-US', { maximumFractionDigits: 0 });

function formatApplicationCost(
  { application, outage, perHour, now: ongoingOutage, standby }: ApplicationCost,
  app: HasMode | undefined,
  now: string,
): string {
  if (outage === null || perHour === null)
    return `*${application}:* what an outage costs is not known. Write \`cost\` into its part of muster.yaml, or reckon with \`npx --no-install muster cost --help\`.`;
  if (ongoingOutage !== null) {
    const lostSoFarText = `*${application}: about ${formatMoney(ongoingOutage.soFar)} lost so far*, in ${formatDuration(getElapsed_s(ongoingOutage.since, now))} since ${formatSlackDateTime(ongoingOutage.since)}; ${formatMoney(perHour)} with each further hour.`;
    return `${lostSoFarText} ${formatModeLine(application, app) ?? formatPromoteOrWaitAdvice(ongoingOutage.move_s, perHour)}`;
  }
  const summary = `*${application}:* Muster knows of no outage. One costs about ${formatMoney(outage.total)}, ${formatMoney(perHour)} an hour.`;
  return standby === null ? summary : `${summary} ${formatStandbyBusinessCase(standby)}`;
}

/** Advises a promote, unless home is known to recover in less time than a move takes. */
function formatPromoteOrWaitAdvice(move_s: number | null, perHour: number): string {
  if (move_s === null)
    return 'Promote now unless home is back before a move is over; how long one takes was never measured here.';
  const moveCostText = formatMoney((perHour * move_s) / 3600);
  return `Promote now, unless you know that home is back within ${formatDuration(move_s)}: so long takes a move, and users cost ${moveCostText} meanwhile.`;
}

function formatStandbyBusinessCase({
  net,
  avoidedCost,
  extraInfrastructure,
  recommendation,
}: StandbyBusinessCase): string {
  const verdict = recommendation === 'invest' ? 'The standby pays off' : 'The standby does not pay off';
  return `${verdict}: ${formatMoney(avoidedCost)} of outages avoided, less ${formatMoney(extraInfrastructure)} for it, is ${formatMoney(net)}.`;
}
