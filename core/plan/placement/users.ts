import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isDenied, isUnsent, lacksResources, type Observed } from '../../base/observed.ts';
import { formatServiceApi } from '../../compute/kinds.ts';
import { getDatabaseRules } from '../../data/kinds.ts';
import { doChecksPass, getChecks } from '../health/checks.ts';
import { isClosed, isClosedButAlive, isTargetHealth } from '../health/closed.ts';
import type { Probe } from './home.ts';
import {
  findWriteDoubt,
  findWriteFailure,
  getRegionPlacement,
  type HealthAnswer,
  isRegionLost,
  type Placement,
  type TimedObservation,
} from './placement.ts';
import { getUserAccess, isOutageUntested, type UserAccess } from './user-access.ts';

/** A summary of a placement from the users' point of view. Operations record it, and all text about users is based on it. */
export interface UsersObserved {
  readonly at: string;
  readonly canWrite: UserAccess['canWrite'] | 'unknown';
  /** The regions in which users can write. */
  readonly regions: readonly string[];
  /** The regions that DNS resolves to. Empty if that is unknown. */
  readonly routedTo: readonly string[];
  /** See `Placement.unlocatedUsers`. */
  readonly isUnlocated?: true;
  /** The writer's region. Null if it is unknown, while the writer moves, or if there is no database. */
  readonly writer: string | null;
  /** True if a resolver did not respond, so `routedTo` may be incomplete. */
  readonly hasSilentResolver?: true;
  /** True if a further entrance leads to a region that the main one does not. `some` may then concern only its users. */
  readonly areEntrancesSplit?: true;
  /** True if the standby ran no task that could serve a user. Recorded only while a `keep` may rely on it. */
  readonly isStandbyEmpty?: true;
  /** Why writes may fail although the health endpoint passes. If set, `canWrite: 'some'` may mean that all users fail. */
  readonly writeDoubt?: string;
  /** The region that was lost at this observation, if any. Set only together with `writeDoubt`. */
  readonly lostRegion?: string;
  /** Why writes fail although the health endpoint passes. */
  readonly writeFailure?: string;
  /** See `Placement.writeWarning`. Messages apply it with `withWriteWarning`. */
  readonly writeWarning?: string;
  /** True if the test write is refused, so `canWrite` rests on the health check alone. It changes only words. */
  readonly isWriteRefused?: true;
  /** True if RDS shows the users' database as down, and no test write can check that. It pages like an outage. */
  readonly isOutageUntested?: true;
  /**
   * The smoke tests that fail at home while its other checks pass. Only a rescue sends them there, until it interrupts
   * users. They never change `canWrite`. Absent before ledger version 12.
   */
  readonly failedPages?: readonly string[];
  /** True if the application's public name blocks Muster's probes, so Muster cannot see what users get. */
  readonly isNameClosed?: true;
  /** True if `canWrite` is `some` only according to target health. No probe passed, so all users may be failing. */
  readonly mayAllFail?: true;
  /**
   * True if the diagnosis was uncertain when the reconciler recorded this observation (core/steps/diagnosis/doubts.ts).
   */
  readonly isDoubted?: true;
  /** True if the target's application or database failed, in a doubted observation after `verify`. */
  readonly isTargetFailing?: true;
  /**
   * True if, during a planned move, the reconciler had no credentials and no response from home. It could not detect a
   * lost home then.
   */
  readonly isHomeUnchecked?: true;
  /** True if users may still write to the database that the move has left, and the approved loss is used up. */
  readonly isLossGrowing?: true;
}

export function summarizeUsers(placement: Placement): UsersObserved {
  const { at, dns, writer } = placement;
  const access = getUserAccess(placement);
  const writeDoubt = access.known && access.value.canWrite === 'none' ? undefined : findWriteDoubt(placement);
  const lostRegion = writeDoubt && Object.keys(placement.regions).find((region) => isRegionLost(placement, region));
  const writeFailure = findWriteFailure(placement);
  return {
    at,
    ...(access.known ? access.value : { canWrite: 'unknown', regions: [] }),
    routedTo: dns.known ? dns.value : [],
    writer: writer?.known === true ? writer.value.region : null,
    ...(placement.unlocatedUsers && { isUnlocated: true }),
    ...(placement.hasSilentResolver && { hasSilentResolver: true }),
    ...(dns.known &&
      placement.entrances &&
      placement.entrances.mainRegions.length < dns.value.length && { areEntrancesSplit: true }),
    ...(writeDoubt && { writeDoubt }),
    ...(lostRegion && { lostRegion }),
    ...(dns.known && dns.value.some((region) => isOutageUntested(placement, region)) && { isOutageUntested: true }),
    ...(writeFailure && { writeFailure }),
    ...(placement.writeWarning && { writeWarning: placement.writeWarning }),
    ...(placement.writeRefusal && { isWriteRefused: true }),
    ...(isClosed(placement.users) && { isNameClosed: true }),
    ...(access.known && mayAllUsersFail(placement, access.value) && { mayAllFail: true }),
  };
}

export const formatWriteWarning = (warning: string): string =>
  `the health check passes, but a test write gets ${warning}`;

/** Returns what a message may say about users: never "served" beside a failed test write. */
export const withWriteWarning = (
  users: UsersObserved,
  writeWarning: string | undefined = users.writeWarning,
): UsersObserved =>
  writeWarning === undefined || users.canWrite !== 'all'
    ? users
    : { ...users, canWrite: 'unknown', regions: [], writeDoubt: formatWriteWarning(writeWarning), writeWarning };

export interface UnverifiedMove {
  readonly from: string;
  readonly to: string;
}

/** Returns whether users of a move's old region only seem to reach its new writer. No test write can confirm that. */
export const isNewWriterUntried = (
  { canWrite, regions, writer }: UsersObserved,
  move: UnverifiedMove | undefined,
): boolean => move !== undefined && canWrite === 'all' && writer === move.to && regions.includes(move.from);

function mayAllUsersFail(placement: Placement, { canWrite, regions }: UserAccess): boolean {
  const { users } = placement;
  if (canWrite !== 'some' || !users.known || getChecks(users.value).ok > 0) return false;
  return regions.every((region) => isTargetHealth(getRegionPlacement(placement, region).frontDoor));
}

/** Returns a sentence about failed or unconfirmed writes, with a leading space. Empty if there is nothing to report. */
export function formatWriteNote({
  writeDoubt,
  writeFailure,
  isNameClosed,
  mayAllFail,
}: Pick<UsersObserved, 'mayAllFail' | 'isNameClosed' | 'writeDoubt' | 'writeFailure'>): string {
  if (writeFailure !== undefined) return ` Writes fail: ${writeFailure}.`;
  if (isNameClosed) return ' No request shows what users get, because their address is closed to Muster.';
  if (mayAllFail) return ' It may be all users: no request has passed.';
  return writeDoubt === undefined ? '' : ` No write is confirmed: ${writeDoubt}.`;
}

/** Returns whether some or all users cannot write. */
export const isOutage = ({ canWrite }: Pick<UsersObserved, 'canWrite'>): boolean =>
  canWrite === 'none' || canWrite === 'some';

/** Returns whether the health checks passed. An observation with a `writeDoubt` has passed them too. */
export const hasPassedChecks = ({ canWrite, writeDoubt }: UsersObserved): boolean =>
  canWrite === 'all' || (canWrite === 'unknown' && writeDoubt !== undefined);

/** Converts one region of a placement into the probes that home.ts evaluates. */
export function listRegionProbes(placement: Placement, app: ApplicationConfig, region: string): readonly Probe[] {
  const { answeringEntrance, frontDoor, cluster, services } = getRegionPlacement(placement, region);
  const side = region === app.home ? 'home' : 'standby';
  const databaseProbes = getDatabaseRules(app).parts.flatMap((part): readonly Probe[] => {
    if (part.side !== side || cluster?.known !== true) return [];
    const { isDown, status } = cluster.value;
    return [{ part: 'database', what: `database ${part.name}`, result: isDown ? 'stopped' : 'ok', detail: status }];
  });
  return [
    {
      ...toEndpointProbe(`application at ${app.traffic[side].target}`, frontDoor),
      ...(answeringEntrance && { answeringEntrance }),
    },
    ...(cluster === undefined ? [] : [toApiProbe(`RDS in ${region}`, cluster)]),
    ...databaseProbes,
    ...app.services.flatMap((service) => {
      const observed = services[service.name];
      return observed === undefined ? [] : toApiProbe(formatServiceApi(service, observed, region), observed);
    }),
  ];
}

export const toEndpointProbe = (what: string, answer: Observed<HealthAnswer>): Probe => ({
  part: 'frontDoor',
  what,
  ...(answer.known
    ? {
        result:
          answer.value.result === 'ok' && !doChecksPass(getChecks(answer.value)) ? 'failing' : answer.value.result,
        detail: answer.value.detail,
        ...(answer.value.checks && { checks: answer.value.checks }),
        ...(answer.value.closed && { closed: answer.value.closed }),
      }
    : {
        result: 'untold',
        detail: answer.why,
        ...(lacksResources(answer) && { isUnsent: true }),
        ...(isClosed(answer) && { closed: isClosedButAlive(answer) ? 'alive' : 'unknown' }),
      }),
});

function toApiProbe(what: string, observation: TimedObservation<unknown>): Probe {
  if (observation.known) return { part: 'controlPlane', what, result: 'ok', detail: 'answers' };
  if (isUnsent(observation))
    return {
      part: 'controlPlane',
      what,
      result: 'untold',
      detail: observation.why,
      ...(lacksResources(observation) && { isUnsent: true }),
    };
  const result = observation.code === 'silent' || observation.code === 'throttled' ? observation.code : 'failing';
  return {
    part: 'controlPlane',
    what,
    result,
    detail: observation.why,
    ...(isDenied(observation) && { isDenied: true }),
  };
}
