import { splitByEntrance } from '../../base/config/entrances.ts';
import type { Config } from '../../base/config/schema.ts';
import { isAtCloudflare } from '../../base/config/traffic-zone.ts';

export const READ_INTERVAL_VARIABLE = 'MUSTER_CLOUDFLARE_INTERVAL_MS';

/**
 * Cloudflare allows 1,200 calls in five minutes, and then refuses all for five more. The steps' reads take at most half,
 * which leaves room for the changes, the watch and the checks.
 */
const TIME_PER_CALL_MS = 300_000 / 600;

/**
 * Tells the functions how often they may read an application's records, if all applications move at once. A read makes
 * at most one call for each entrance, and `verify` reads each further one again. All tokens count, as one user may own them.
 */
export function getCloudflareVariables({ applications }: Pick<Config, 'applications'>): Record<string, string> {
  const callCount = Object.values(applications)
    .map(({ traffic }) => (isAtCloudflare(traffic) ? 2 * splitByEntrance(traffic).length - 1 : 0))
    .reduce((sum, count) => sum + count, 0);
  return callCount === 0 ? {} : { [READ_INTERVAL_VARIABLE]: String(callCount * TIME_PER_CALL_MS) };
}
