import { isNotFound } from '../base/observed.ts';
import { isFindingOfKind } from '../checks/finding-ids.ts';
import { isInstanceStarting } from '../data/added-instance.ts';
import { mayWorkUnrepaired, takesNoWrites } from '../data/database-state.ts';
import type { Readiness } from '../events/readiness.ts';
import { findIntendedRegion } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { areChecksMixed, getChecks } from '../plan/health/checks.ts';
import {
  canWriteIfRoutedTo,
  findWriteDoubt,
  getRegionPlacement,
  hasUnverifiedEndpoint,
  isRegionLost,
  listPossibleUserRegions,
  type Placement,
} from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { isMove } from '../plan/plan.ts';

/** Returns whether a test write through the application's public name is needed to tell whether users are served. Pure. */
export function isTestWriteDue(placement: Placement): boolean {
  const { dns, resolvedTo, users } = placement;
  // Make no test write if the name times out, because it may be blocking only Muster's requests.
  if (findWriteDoubt(placement) === undefined || !users.known || users.value.result === 'silent') return false;
  const mayTakeWrites = (region: string): boolean => {
    const canWrite = canWriteIfRoutedTo(placement, region);
    return !canWrite.known || canWrite.value;
  };
  const regions = resolvedTo ?? (dns.known ? dns.value : []);
  // Test only if every region that the name resolves to may take writes. A failure in a broken region says nothing
  // about the other.
  return regions.length > 0
    ? regions.every(mayTakeWrites)
    : users.value.result === 'ok' && Object.keys(placement.regions).some(mayTakeWrites);
}

/** Returns whether users of the other region may still write to a database whose region looks lost. Pure. */
export function mayLostWriterServe(placement: Placement): boolean {
  const { resolvedTo, users, writer } = placement;
  const region = writer?.known && writer.value.takesRemoteWrites ? writer.value.region : null;
  if (region === null || !(region in placement.regions) || !isRegionLost(placement, region)) return false;
  return (
    users.known && users.value.result === 'ok' && !(resolvedTo ?? listPossibleUserRegions(placement)).includes(region)
  );
}

/** Returns whether RDS shows that the writer needs repair, while the application passes its health check. Pure. */
export function mayUnrepairedWriterServe(placement: Placement): boolean {
  const { regions, users, writer } = placement;
  if (!writer?.known || !users.known || users.value.result !== 'ok') return false;
  const { hasNoFollower, region } = writer.value;
  // Beside a separate database, an accepted write is evidence only if all users are in the writer's region.
  if (hasNoFollower && listPossibleUserRegions(placement).join() !== region) return false;
  const cluster = regions[region ?? '']?.cluster;
  return cluster?.known === true && mayWorkUnrepaired(cluster.value.status);
}

/** Returns whether RDS shows the only writer as restarting, while the application passes its health check. Pure. */
export function mayWriterStatusBeStale({ regions, users, writer }: Placement): boolean {
  const cluster =
    writer?.known && !writer.value.hasNoFollower ? regions[writer.value.region ?? '']?.cluster : undefined;
  return (
    cluster?.known === true &&
    cluster.value.isDown &&
    isInstanceStarting(cluster.value.status) &&
    users.known &&
    users.value.result === 'ok'
  );
}

export const isMoveUnderWay = (operations: readonly Operation[]): boolean =>
  operations.some(
    ({ ended, plan, steps }) => ended === undefined && isMove(plan) && steps.get('preflight')?.status === 'done',
  );

/** Returns false if a test write could keep the old writer busy during a move, or add a row to a stale database. Pure. */
export function isTestWriteSafe(placement: Placement, newestFirst: readonly Operation[], home: string): boolean {
  const intended = findIntendedRegion(newestFirst) ?? home;
  // The last failback may name a former home.
  return (
    !isMoveUnderWay(newestFirst) && !mayReachSecondWriter(placement, intended in placement.regions ? intended : home)
  );
}

export const mayHaveTwoWriters = ({ writer }: Placement): boolean =>
  writer !== undefined && (!writer.known || Boolean(writer.value.hasNoFollower || writer.value.oldRegion));

export function mayReachSecondWriter(placement: Placement, intendedRegion: string): boolean {
  const { regions, switches = {} } = placement;
  if (!mayHaveTwoWriters(placement)) return false;
  return Object.keys(regions).some((region) => {
    const { cluster } = getRegionPlacement(placement, region);
    const isDead =
      isRegionLost(placement, region) || (cluster?.known ? takesNoWrites(cluster.value) : isNotFound(cluster));
    if (isDead || region === intendedRegion) return false;
    return (
      hasUnverifiedEndpoint(placement) ||
      listPossibleUserRegions(placement).includes(region) ||
      Object.values(switches).some((observed) => !observed.known || observed.value.leadsTo.includes(region))
    );
  });
}

/** The failed writes in a row that prove a total failure. At a 60 % error rate, 20 in a row happen once in 27,000 tries. */
const TRIES_BESIDE_FAILING_SHARE = 20;

/**
 * Returns how many test writes must fail to conclude that all writes fail. One is enough, unless the health checks fail
 * intermittently too.
 */
export function countConclusiveWriteFailures(placement: Placement): number {
  const regionalEndpoints = listPossibleUserRegions(placement).map(
    (region) => getRegionPlacement(placement, region).frontDoor,
  );
  const doesShareFail = [placement.users, ...regionalEndpoints].some(
    (answer) => answer.known && areChecksMixed(getChecks(answer.value)),
  );
  return doesShareFail ? TRIES_BESIDE_FAILING_SHARE : 1;
}

/** Returns whether a test write is safe, and its failure could only be the fault of `verify.writeUrl` itself. Pure. */
export function canTestWriteUrl(placement: Placement, newestFirst: readonly Operation[], home: string): boolean {
  const { write: _, ...untested } = placement;
  const { canWrite, isNameClosed, writeDoubt } = summarizeUsers(untested);
  return (
    canWrite === 'all' && !isNameClosed && writeDoubt === undefined && isTestWriteSafe(placement, newestFirst, home)
  );
}

/** Returns whether readiness found that `verify.writeUrl` fails while users are served. */
export const hasWriteUrlWarning = ({ findings }: Readiness): boolean =>
  findings.some((finding) => isFindingOfKind(finding, 'write-url'));
