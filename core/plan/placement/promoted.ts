import { isLocationRouting, isRoutedByLocation, isTargetInSourceRegion } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { isNotFound } from '../../base/observed.ts';
import { getWriterKind } from '../../data/database-state.ts';
import { hasDatabase } from '../../data/kinds.ts';
import { getTrafficRules } from '../../traffic/kinds.ts';
import { findOldWriterUse } from './old-writer.ts';
import { listStraySwitches } from './placement.ts';
import { toPlacement } from './to-placement.ts';
import type { Topology } from './topology.ts';
import { isOutage, summarizeUsers } from './users.ts';

export function isPromoteComplete(app: ApplicationConfig, topology: Topology): boolean {
  const hasCapacity = app.services.every((service, index) => {
    const observed = topology.standbyServices[index];
    // A missing service does not make the promote incomplete, because another promote would leave it out again.
    if (isNotFound(observed)) return topology.standbyServices.some((other) => other.known);
    return observed?.known === true && observed.value.running >= service.active.desired;
  });
  return hasCapacity && isMovedToStandby(app, topology);
}

/**
 * Returns whether the writer, the `switches` entries and the users are in the standby. A service may still lack
 * capacity.
 */
export function isMovedToStandby(app: ApplicationConfig, topology: Topology): boolean {
  const placement = toPlacement(topology, app);
  if (findOldWriterUse(placement, app) !== undefined || listStraySwitches(placement).length > 0) return false;
  // Users who cannot be located count as moved with the writer, unless they are seen to fail.
  if (placement.unlocatedUsers)
    return hasDatabase(app) && hasWriterMoved(topology) && !isOutage(summarizeUsers(placement));
  const isRoutedToStandby =
    topology.traffic.known && topology.traffic.value.answer === 'standby' && !topology.traffic.value.isAgainstSwitch;
  return isRoutedToStandby && !mayUsersReturnHome(app, topology) && hasWriterMoved(topology);
}

/**
 * Returns whether users are known to be in the standby. If a location-routed set still points home, Muster's resolvers
 * may return the standby even in normal operation. Their answer then counts only if a move there was approved.
 */
export function areUsersInStandby(
  app: ApplicationConfig,
  { intendedRegion, isReplanning, recordSets, traffic }: Topology,
): boolean {
  if (!traffic.known || traffic.value.answer !== 'standby') return false;
  const maySomeUsersReachHome = recordSets?.known
    ? recordSets.value.some(
        ({ routing, target }) =>
          (isLocationRouting(routing) || servesBoth(app)) && isTargetInSourceRegion(target, app.traffic),
      )
    : isRoutedByLocation(app.traffic);
  return !maySomeUsersReachHome || isReplanning === true || intendedRegion === app.standby;
}

/**
 * Returns whether users may be in the standby only because of a Route 53 failover, which ends when home recovers. With
 * a database, the writer's location proves a deliberate move. Without one, the S3 failover flag or the record sets do.
 * The ledger is the last resort, because people may have undone its move by hand.
 */
function mayUsersReturnHome(app: ApplicationConfig, { database, flag, home, lastMove, recordSets }: Topology): boolean {
  const { standby, traffic } = app;
  const { canFailOverWithoutMuster, isRoutedHome } = getTrafficRules(traffic);
  if (database !== undefined || !canFailOverWithoutMuster) return false;
  const isLastMoveToStandby = lastMove?.to === standby;
  if (isRoutedHome !== null && recordSets?.known === true) {
    return isRoutedHome(recordSets.value) && !(isLastMoveToStandby && lastMove.hasRecordsLeft);
  }
  const isHeldInStandby = flag?.known === true ? flag.value : isLastMoveToStandby;
  return !isHeldInStandby && (home.verdict !== 'healthy' || servesBoth(app));
}

/**
 * Returns whether only the traffic settings distinguish a deliberate move from an automatic failover. That is so if
 * there is no database writer to look at, and traffic can fail over without Muster.
 */
export const isMoveShownOnlyByRouting = (app: ApplicationConfig): boolean =>
  !hasDatabase(app) && getTrafficRules(app.traffic).canFailOverWithoutMuster;

function hasWriterMoved({ database }: Topology): boolean {
  if (database === undefined) return true;
  if (!database.known || !database.value.standbyCluster.known) return false;
  return getWriterKind(database.value, database.value.standbyCluster.value.arn) !== undefined;
}
