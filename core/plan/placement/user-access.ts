import { known, type Observed, type UnknownValue, unknown } from '../../base/observed.ts';
import { canWriteOverrule } from '../../data/database-state.ts';
import {
  areChecksMixed,
  type Checks,
  doChecksPass,
  getChecks,
  isAnswerCutShort,
  isCutShort,
  sumChecks,
} from '../health/checks.ts';
import { CLOSED_CODE, isClosed } from '../health/closed.ts';
import {
  CUT_SHORT_TEXT,
  canWriteIfRoutedTo,
  findWriteDoubt,
  getRegionPlacement,
  hasUnverifiedEndpoint,
  isRegionLost,
  isServing,
  listPossibleUserRegions,
  listUnnamedOrigins,
  type Placement,
} from './placement.ts';

/** How many of the users can write, and in which regions. */
export interface UserAccess {
  readonly canWrite: 'all' | 'some' | 'none';
  /** The regions in which users can write. Empty if no user can, or if DNS does not identify the region. */
  readonly regions: readonly string[];
}

/**
 * After a detach, treats the old writer as the writer of its own region. Users there can still write, although Muster
 * would never route them there.
 */
function withOldWriterAsWriter(placement: Placement, region: string): Placement {
  const { writer } = placement;
  if (writer?.known !== true || writer.value.oldRegion !== region) return placement;
  return { ...placement, writer: { ...writer, value: { region, takesRemoteWrites: false } } };
}

/** Returns whether the region's tasks may still write to the writer that a detach is leaving behind. */
function mayWriteDuringDetach(placement: Placement, region: string): boolean {
  const { writer } = placement;
  const detach = writer?.known === true ? writer.value.detach : undefined;
  if (writer?.known !== true || detach === undefined) return false;
  if (!(detach.from in placement.regions) || isRegionLost(placement, detach.from)) return false;
  const value = { region: detach.from, takesRemoteWrites: detach.isReachedByBoth };
  const writeAccess = canWriteIfRoutedTo({ ...placement, writer: { ...writer, value } }, region);
  return writeAccess.known && writeAccess.value;
}

/** Returns whether the region's users write to a database that is tagged as stale. They are neither down nor safe. */
function mayWriteToStaleDatabase(placement: Placement, region: string): boolean {
  const { writer } = placement;
  if (writer?.known !== true || writer.value.staleRegion !== region) return false;

  const value = { region, takesRemoteWrites: false };
  const writeAccess = canWriteIfRoutedTo({ ...placement, writer: { ...writer, value } }, region);
  return writeAccess.known && writeAccess.value;
}

/** The reason code of a test write that was due, but would have disturbed a move. */
export const WRITE_WITHHELD_CODE = 'write-withheld';

/**
 * Returns whether only a status such as `rebooting` says that the region's users cannot write, and no test write can check
 * that. None is sent during a move, or to an old writer.
 */
export function isOutageUntested(placement: Placement, region: string): boolean {
  const { regions, write, writer } = placement;
  if (writer?.known !== true || write?.known === true) return false;
  const isOldWriter = region === (writer.value.oldRegion ?? writer.value.detach?.from);
  if (!isOldWriter && write?.code !== WRITE_WITHHELD_CODE) return false;

  const cluster = regions[isOldWriter ? region : (writer.value.region ?? '')]?.cluster;
  const serving = isServing(placement, region);
  return cluster?.known === true && canWriteOverrule(cluster.value.status) && serving.known && serving.value;
}

function canCurrentUsersWriteIn(placement: Placement, region: string): Observed<boolean> {
  if (isOutageUntested(placement, region))
    return unknown('the database may take writes despite its status', WRITE_DOUBT_CODE);
  if (mayWriteToStaleDatabase(placement, region))
    return unknown(`writes in ${region} reach a database that is tagged as stale`);
  if (mayWriteDuringDetach(placement, region)) return unknown('the old writer may take writes during a detach');
  const { writer } = placement;
  const writeAccess = canWriteIfRoutedTo(withOldWriterAsWriter(placement, region), region);
  const isEndpointUnverified =
    hasUnverifiedEndpoint(placement) && writer?.known === true && writer.value.region === region;
  return writeAccess.known && writeAccess.value && isEndpointUnverified
    ? unknown(`the database’s endpoint has changed, and no write in ${region} was seen since`)
    : writeAccess;
}

/** Returns whether users can write, wherever DNS leads them. */
export function getUserAccess(placement: Placement): Observed<UserAccess> {
  const { at, resolvedTo } = placement;
  const access = getPossibleUserAccess(placement);
  if (resolvedTo === undefined || !access.known || access.value.canWrite !== 'some') return access;
  const resolvedAccess = getPossibleUserAccess({ ...placement, dns: { ...known(resolvedTo), at } });
  return resolvedTo.length > 0 && resolvedAccess.known && resolvedAccess.value.canWrite !== 'all'
    ? access
    : unknown('a region fails, and its health check may have moved its users');
}

/** The reason code for user access that is unknown only because of `findWriteDoubt`. */
export const WRITE_DOUBT_CODE = 'write-doubt';

/** Like `getUserAccess`, but assumes users in every region of `dns`, including a region that no resolver returned. */
export function getPossibleUserAccess(placement: Placement): Observed<UserAccess> {
  const access = getAccessByChecks(placement);
  return access.known && placement.unlocatedUsers ? known({ ...access.value, regions: [] }) : access;
}

function getAccessByChecks(placement: Placement): Observed<UserAccess> {
  const access = getAccessByRegion(placement);
  if (!access.known || access.value.canWrite !== 'all') return access;
  const checks = access.value.regions.map((region) => countServingChecks(placement, region));
  // While requests are unanswered, the failed share of the rest is too high. One failure then proves no outage.
  const isIncomplete = checks.some(isCutShort) || (checks.length === 0 && isAnswerCutShort(placement.users));
  if (isIncomplete && checks.every(({ ok, of }) => of - ok < 2)) return unknown(CUT_SHORT_TEXT);
  const mixedChecks = checks.filter(areChecksMixed);
  const doubt = findWriteDoubt(placement);
  if (mixedChecks.length === 0) return doubt === undefined ? access : unknown(doubt, WRITE_DOUBT_CODE);
  return mixedChecks.every(doChecksPass)
    ? unknown('a single check failed, which may be noise or a share of the requests')
    : known({ ...access.value, canWrite: 'some' });
}

/**
 * Returns the probe counts of a serving region: its load balancer's if any passed, and otherwise those of the public
 * name.
 */
function countServingChecks(placement: Placement, region: string): Checks {
  const { frontDoor } = getRegionPlacement(placement, region);
  if (frontDoor.known && getChecks(frontDoor.value).ok > 0) return getChecks(frontDoor.value);
  const byName = placement.users.known ? getChecks(placement.users.value) : sumChecks([]);
  // Without a CDN, the public name gets a single probe, which hits the same load balancer. Add that load balancer's
  // errors, so that one lucky success does not hide them.
  const errors = frontDoor.known && frontDoor.value.result === 'failing' ? frontDoor.value.checks : undefined;
  return byName.of === 1 && errors !== undefined ? sumChecks([byName, errors]) : byName;
}

/** Returns whether users cannot write, wherever they are. */
function canNoRegionWrite(placement: Placement): boolean {
  const { users, write, writer } = placement;
  const regions = Object.keys(placement.regions);
  const isAnswer = (expected: boolean, observed: Observed<boolean>): boolean =>
    observed.known && observed.value === expected;
  if (!regions.every((region) => isAnswer(false, canCurrentUsersWriteIn(placement, region)))) return false;
  const writerCluster = writer?.known === true ? placement.regions[writer.value.region ?? '']?.cluster : undefined;
  if (write?.known === true) return !write.value.isAccepted;
  if (writerCluster?.known === true && writerCluster.value.isDown) return true;
  // Require more evidence: a working region also seems down if DNS lookups fail or its load balancer blocks Muster.
  return (
    users.known &&
    (users.value.result !== 'ok' || regions.some((region) => isAnswer(true, isServing(placement, region))))
  );
}

/** Whether the users who may be in a region can write there. */
interface RegionAccess {
  readonly region: string;
  readonly writeAccess: Observed<boolean>;
}

const listWritableRegions = (accesses: readonly RegionAccess[]): readonly string[] =>
  accesses.filter(({ writeAccess }) => writeAccess.known && writeAccess.value).map(({ region }) => region);

const findUnknownAccess = (accesses: readonly RegionAccess[]): UnknownValue | undefined =>
  accesses.map(({ writeAccess }) => writeAccess).find((access) => !access.known);

/** Computes user access region by region. A region counts as serving if at least one of its probes passes. */
function getAccessByRegion(placement: Placement): Observed<UserAccess> {
  const { dns, unlocatedUsers, users: publicHealth } = placement;
  if (!dns.known) return canNoRegionWrite(placement) ? known({ canWrite: 'none', regions: [] }) : unknown(dns.why);

  const accesses = listPossibleUserRegions(placement).map((region) => ({
    region,
    writeAccess: canCurrentUsersWriteIn(placement, region),
  }));
  if (dns.value.length > 0) return getAccessInRoutedRegions(placement, accesses);

  // DNS shows no region, so the answer of the public name decides.
  if (unlocatedUsers && isClosed(publicHealth)) return getAccessBehindClosedProxy(placement, unlocatedUsers.home);
  if (!publicHealth.known) return unknown(publicHealth.why);
  if (publicHealth.value.result === 'ok') return getAccessByOrigin(placement, accesses, publicHealth.value.signature);
  return known({ canWrite: getChecks(publicHealth.value).ok > 0 ? 'some' : 'none', regions: [] });
}

/** Returns user access if DNS shows the regions to which it leads. */
function getAccessInRoutedRegions(placement: Placement, accesses: readonly RegionAccess[]): Observed<UserAccess> {
  if (doesFrontFailUnexplained(placement, accesses)) return known({ canWrite: 'some', regions: [] });

  const unknownAccess = findUnknownAccess(accesses);
  if (unknownAccess?.code === CLOSED_CODE || unknownAccess?.code === WRITE_DOUBT_CODE) return unknownAccess;
  if (unknownAccess !== undefined) return unknown(unknownAccess.why);

  const regions = listWritableRegions(accesses);
  if (regions.length === 0) return known({ canWrite: 'none', regions });
  return known({ canWrite: regions.length < accesses.length ? 'some' : 'all', regions });
}

/**
 * Returns user access if the public name works, but DNS shows no region. Any writable region with a matching signature
 * may be the origin.
 */
function getAccessByOrigin(
  placement: Placement,
  accesses: readonly RegionAccess[],
  publicSignature: string | undefined,
): Observed<UserAccess> {
  const { unlocatedUsers } = placement;
  const possibleOrigins = listWritableRegions(accesses).filter((region) => {
    // A proxy rewrites the headers that make up the signature.
    if (unlocatedUsers) return true;
    const { frontDoor } = getRegionPlacement(placement, region);
    const signature = frontDoor.known ? frontDoor.value.signature : undefined;
    return signature === undefined || signature === publicSignature;
  });
  if (possibleOrigins.length > 0) {
    const origins = new Set([
      ...possibleOrigins,
      ...listUnnamedOrigins(placement),
      ...listOriginsWithFailedRead(placement),
    ]);
    return known({ canWrite: 'all', regions: origins.size === 1 ? possibleOrigins : [] });
  }

  const unknownAccess = findUnknownAccess(accesses);
  // A load balancer that admits only the proxy leaves the proxy's answer as the only evidence.
  if (unlocatedUsers && unknownAccess?.code === CLOSED_CODE) return known({ canWrite: 'all', regions: [] });

  const isAnyRegionServing = Object.keys(placement.regions).some((region) => {
    const serving = isServing(placement, region);
    return serving.known && serving.value;
  });
  // A proxy may answer from its cache after its origin is lost.
  const isOriginLost = unlocatedUsers && accesses.some(({ region }) => isRegionLost(placement, region));
  if (unknownAccess === undefined && (isAnyRegionServing || isOriginLost))
    return known({ canWrite: 'none', regions: [] });
  return unknown('the addresses do not tell which region answers users');
}

/** If a region's target is gone and its services cannot be read, it may still serve under a new name. */
const listOriginsWithFailedRead = ({ regions }: Placement): readonly string[] =>
  Object.entries(regions).flatMap(([region, { frontDoor, services }]) =>
    frontDoor.known && frontDoor.value.hasNoAddress && Object.values(services).some((service) => !service.known)
      ? [region]
      : [],
  );

/** Decides by the region in which users belong, so that its loss pages although the proxy turns Muster away. */
function getAccessBehindClosedProxy(placement: Placement, home: string): Observed<UserAccess> {
  const region = (placement.writer?.known ? placement.writer.value.region : null) ?? home;
  const access = canCurrentUsersWriteIn(placement, region);
  if (!access.known) return access;
  return known(access.value ? { canWrite: 'all', regions: [region] } : { canWrite: 'none', regions: [] });
}

/**
 * Returns whether the public name fails while all load balancers block Muster, and no region is known to be the cause.
 * Healthy targets can hide such a failure, and the CDN's response does not name the failing region.
 */
function doesFrontFailUnexplained({ regions, users }: Placement, accesses: readonly RegionAccess[]): boolean {
  const canWrite = accesses.map(({ writeAccess }) => (writeAccess.known ? writeAccess.value : undefined));
  const isExplained = canWrite.includes(false) && !canWrite.includes(undefined);
  const areAllClosed = accesses.every(({ region }) => regions[region] && isClosed(regions[region].frontDoor));
  return users.known && users.value.result !== 'ok' && areAllClosed && !isExplained;
}
