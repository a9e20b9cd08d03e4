import { SAMPLE_EVERY_MS } from '../rules/rule.ts';
import { MINUTE_MS } from '../stage.ts';
import type { Truth } from './truth.ts';

/** What a partial outage cost. One lost minute is a minute of all users' writes. */
export interface OutageCost {
  readonly lost_min: number;
  readonly twinLost_min: number;
  readonly canMoveHelp: boolean;
}

/** The shares of the twins' failed writes that Muster avoided. Null if the twins lost nothing. */
interface Avoided {
  readonly all: number | null;
  readonly helpable: number | null;
}

export const sumLost_min = (samples: readonly Truth[]): number =>
  (samples.reduce((sum, { failingShare }) => sum + failingShare, 0) * SAMPLE_EVERY_MS) / MINUTE_MS;

function computeShare(costs: readonly OutageCost[]): number | null {
  const lost_min = costs.reduce((sum, cost) => sum + cost.lost_min, 0);
  const twinLost_min = costs.reduce((sum, cost) => sum + cost.twinLost_min, 0);
  return twinLost_min === 0 ? null : Number((1 - lost_min / twinLost_min).toFixed(3));
}

export const computeAvoided = (costs: readonly OutageCost[]): Avoided => ({
  all: computeShare(costs),
  helpable: computeShare(costs.filter(({ canMoveHelp }) => canMoveHelp)),
});

export function formatAvoided({ all, helpable }: Avoided): string | undefined {
  if (all === null) return undefined;
  const formatShare = (share: number): string =>
    `${Math.round(Math.abs(share) * 100)} % ${share < 0 ? 'more' : 'fewer'}`;
  const helpableNote = helpable === null ? '' : `, and ${formatShare(helpable)} where a move could help`;
  return `In the partial outages, ${formatShare(all)} writes failed than by waiting${helpableNote}.`;
}
