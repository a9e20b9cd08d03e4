import { mayShareUsers } from '../aws/record-sets.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LastWriter, UsersStayed } from '../base/last-writer.ts';
import { formatBothWritten } from '../data/standby-writes.ts';
import { formatFailingHome } from './failing-home.ts';
import { isStandbyEmpty } from './placement/empty-standby.ts';
import { getRegionPlacement, type Placement } from './placement/placement.ts';
import type { Topology } from './placement/topology.ts';
import { summarizeUsers, type UsersObserved } from './placement/users.ts';
import { isMoveFromHome, type Plan, type PlanFacts } from './plan.ts';

type Regions = Pick<ApplicationConfig, 'home' | 'standby'>;

export const isKeepingHome = (plan: Plan): boolean => plan.database.choice !== undefined && !isMoveFromHome(plan);

function findRoutingRisk({ standby }: Regions, stayed: UsersStayed, users: UsersObserved): UsersStayed['writeRisk'] {
  if (users.isStandbyEmpty) return undefined;
  // Users who were once sent to the standby may still have its address.
  if (stayed.reliesOnEmptyStandby || users.routedTo.includes(standby)) return 'traffic';
  return users.hasSilentResolver || users.routedTo.length === 0 ? 'unobserved' : undefined;
}

function findSwitchRisk(app: ApplicationConfig, placement: Placement): 'switch' | undefined {
  const counts = Object.values(getRegionPlacement(placement, app.home).services);
  if (counts.length > 0 && counts.every((count) => count.known && count.value.running === 0)) return undefined;
  const areAllHome = (app.switches ?? []).every(({ name }) => {
    const observed = placement.switches?.[name];
    return observed?.known === true && observed.value.leadsTo.join() === app.home;
  });
  return areAllHome ? undefined : 'switch';
}

/** Returns the stuck promote with the first risk that a requested `keep` has observed. A risk never ends. Pure. */
export function withLaterUsers(
  regions: Regions,
  promotion: LastWriter | undefined,
  observations: readonly UsersObserved[],
): LastWriter | undefined {
  const stayed = promotion?.usersStayed;
  if (promotion === undefined || stayed === undefined) return promotion;
  const writeRisk = stayed.writeRisk ?? observations.map((one) => findRoutingRisk(regions, stayed, one)).find(Boolean);
  // The request has ended the promote and may have opened home, so a risk no longer refuses it. People are asked.
  const { allowsNoRisk: _, ...rest } = stayed;
  return { ...promotion, usersStayed: { ...rest, writeRisk } };
}

/** Like `withLaterUsers`, for what a plan observes itself. Unknown counts as written. Pure. */
export function withPresentUsers(
  app: ApplicationConfig,
  promotion: LastWriter | undefined,
  placement: Placement,
  recordSets?: Topology['recordSets'],
): LastWriter | undefined {
  const stayed = promotion?.usersStayed;
  if (promotion === undefined || stayed === undefined) return promotion;
  const users: UsersObserved = {
    ...summarizeUsers(placement),
    // Routing by location or weight sends other users where Muster's resolvers may never be sent.
    ...(recordSets?.known && mayShareUsers(app.traffic, recordSets.value) && { routedTo: [app.home, app.standby] }),
    ...(isStandbyEmpty(app, placement, promotion.at) && { isStandbyEmpty: true }),
  };
  const writeRisk = stayed.writeRisk ?? findRoutingRisk(app, stayed, users) ?? findSwitchRisk(app, placement);
  return { ...promotion, usersStayed: { ...stayed, writeRisk } };
}

/** Returns the warning that approvers of `approved` have not read, or undefined if `now` has no new risk. */
export const findNewWriteRisk = (
  regions: Regions,
  approved: LastWriter | undefined,
  now: LastWriter | undefined,
): string | undefined =>
  approved?.usersStayed?.writeRisk === undefined ? formatBothWritten(regions, now?.usersStayed) : undefined;

/** Returns what a new plan with `keep` knows, and approvers of the earlier one must read. Undefined if nothing. */
export function findKeepChange(regions: Regions, approved: PlanFacts, now: PlanFacts): string | undefined {
  const checks = approved.failingHomeChecks === undefined ? now.failingHomeChecks : undefined;
  return (
    findNewWriteRisk(regions, approved.lastWriter, now.lastWriter) ??
    (checks && formatFailingHome(regions.home, checks))
  );
}
