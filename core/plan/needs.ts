import { ROUTE_53_REGION } from '../aws/record-sets.ts';
import { needsStopConfirmed, needsWritesStopped } from '../data/kinds.ts';
import { getTrafficMove } from '../traffic/kinds.ts';
import type { EarlierEvidence } from './assessment.ts';
import type { Plan } from './plan.ts';

/** An API without which a move does not get users to the writer. Calls that are best effort are no need. */
export interface Need {
  readonly region: string;
  readonly api: 'rds' | 'compute' | 'route-53';
}

export function listNeeds(plan: Plan, { wasForcedHome }: EarlierEvidence = {}): readonly Need[] {
  const { capacity, database, forced, from, oneRegion, to } = plan;
  const trafficMove = getTrafficMove(plan);
  const needs: Need[] = [];
  if (database.method === 'switchover') needs.push({ region: database.callRegion, api: 'rds' });
  if ((needsWritesStopped(plan) && !needsStopConfirmed(plan)) || (oneRegion !== undefined && !forced))
    needs.push({ region: from, api: 'compute' });
  if (capacity.length > 0) needs.push({ region: to, api: 'compute' });
  // After `force-home.sh` the health check ignores the flag, and only the pin moves users.
  if (trafficMove?.calls.some((call) => call.startsWith('route53:')) || (trafficMove?.needsPin && wasForcedHome))
    needs.push({ region: ROUTE_53_REGION, api: 'route-53' });
  return needs;
}

const SOURCE_NEED_TEXTS = {
  rds: "RDS (a switchover is called in the primary's region)",
  compute: 'its APIs (Muster stops the tasks there first)',
} as const;

/** Returns what the plan needs of the region that it leaves, or undefined if nothing. Its notices speak of Route 53. */
export const formatSourceRegionDependencies = (plan: Plan): string | undefined =>
  listNeeds(plan)
    .flatMap(({ api, region }) => (region === plan.from && api !== 'route-53' ? SOURCE_NEED_TEXTS[api] : []))
    .join(' and ') || undefined;
