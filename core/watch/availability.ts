import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { hasDatabase } from '../data/kinds.ts';
import type { PersonLock } from '../events/events.ts';
import type { Mute } from '../evidence/mute.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import { assessMove } from '../plan/assessment/assess-move.ts';
import { proposeMethod } from '../plan/assessment/proposal.ts';
import { describeRepairs } from '../plan/assessment/repairs.ts';
import { describeIdleStandby } from '../plan/capacity/idle-standby.ts';
import { areChecksMixed } from '../plan/health/checks.ts';
import { CLOSED_CODE } from '../plan/health/closed.ts';
import { isTargetSilent } from '../plan/health/count-checks.ts';
import {
  areProbesOnlyDenied,
  evaluateHomePart,
  evaluateHomeSamples,
  findMaintenance,
  HOME_PARTS,
  type Probe,
  showsMaintenance,
} from '../plan/placement/home.ts';
import { isMoveUnadopted } from '../plan/placement/moved-by-hand.ts';
import { canReachWriter, isRegionLost, type Placement } from '../plan/placement/placement.ts';
import { doesOnlyApplicationFail, findMaintenanceAdvice } from '../plan/placement/rollback-advice.ts';
import { getPossibleUserAccess, WRITE_DOUBT_CODE } from '../plan/placement/user-access.ts';
import {
  listRegionProbes,
  summarizeUsers,
  toEndpointProbe,
  type UsersObserved,
  withWriteWarning,
} from '../plan/placement/users.ts';
import { formatDuration, getElapsed_s } from '../wording/text.ts';
import type { Alert } from './alerts.ts';
import type { FailingRegion } from './both-regions.ts';
import { findFailingRegion } from './both-regions.ts';
import { findFailedChecks } from './failed-checks.ts';
import type { RecordObstacles } from './record-obstacles.ts';
import { describeSetBack } from './reverted-changes.ts';
import { findWriteAdvice, listTestWriteProbes } from './writes.ts';

/**
 * The state of the service for an application's users. `served`: all works. `at-risk`: part of its region fails,
 * and no user is seen to fail. `not-served`: some or all of them cannot write.
 */
export const AVAILABILITIES = ['served', 'at-risk', 'not-served'] as const;
export type Availability = (typeof AVAILABILITIES)[number];
export const getSeverity = (availability: Availability): number => AVAILABILITIES.indexOf(availability);

/**
 * Returns the availability that a placement shows, or undefined if it is inconclusive. `intendedRegion` is where the
 * application should run. A throttled API call does not count as a failure.
 */
export function evaluateAvailability(
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): Availability | undefined {
  // If both regions serve, count a failing region even though Route 53 may already have moved its users.
  const access = getPossibleUserAccess(placement);
  if (!access.known && access.code !== WRITE_DOUBT_CODE && access.code !== CLOSED_CODE) return undefined;
  if (access.known && access.value.canWrite !== 'all') return 'not-served';
  const probes = listAvailabilityProbes(placement, app, intendedRegion);
  const partVerdicts = (['frontDoor', 'database', 'controlPlane'] as const).map((part) =>
    evaluateHomePart(part, probes),
  );
  if (partVerdicts.some((verdict) => verdict === 'lost' || verdict === 'impaired')) return 'at-risk';
  // Count a load balancer that blocks Muster as `served`. No better evidence will come, and an open alert must be able
  // to end.
  return access.known || access.code === CLOSED_CODE ? 'served' : undefined;
}

type PlacedProbe = Probe & { readonly region?: string; readonly isUsersProbe?: boolean };

/** Returns the probes of the users' own path, of `intendedRegion`, and of every other region that users are routed to. */
function listAvailabilityProbes(
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): readonly PlacedProbe[] {
  const { routedTo, writeFailure, writer: writerRegion } = summarizeUsers(placement);
  const cutOffRegions = routedTo.filter((region) => {
    const reachesWriter = canReachWriter(placement, region);
    return reachesWriter.known && !reachesWriter.value && region !== writerRegion;
  });
  const regions = [...new Set([intendedRegion, ...routedTo])];
  const usersProbe = toEndpointProbe(`users at ${new URL(app.verify.healthUrl).hostname}`, placement.users);
  // Ignore a single successful request while a share of requests is failing, because it may have passed by chance.
  const isLuck =
    usersProbe.result === 'ok' && !usersProbe.checks && findFailedChecks(placement, intendedRegion) !== undefined;
  return [
    ...listTestWriteProbes(placement),
    ...(writeFailure !== undefined ? [] : cutOffRegions).map((region) =>
      buildFailedWriteProbe(placement, region, writerRegion),
    ),
    ...(isLuck ? [] : [{ ...usersProbe, isUsersProbe: true }]),
    ...regions.flatMap((region) =>
      listRegionProbes(placement, app, region).map((probe) => ({
        ...(regions.length > 1 ? withRegion(probe, region) : probe),
        region,
      })),
    ),
  ].filter(({ result }) => result !== 'untold');
}

/**
 * Returns a failed probe that explains why a region's tasks do not reach the writer. After a detach, their writes
 * succeed on the old database but are not replicated.
 */
function buildFailedWriteProbe({ writer }: Placement, region: string, writerRegion: string | null): PlacedProbe {
  const failure = { part: 'database', result: 'failing', region } as const;
  if (writer?.known === true && writer.value.oldRegion === region) {
    const detail = `the database in ${writerRegion} is detached and gets none of the writes`;
    return { ...failure, what: `replication in ${region}`, detail };
  }
  const detail = writerRegion === null ? 'the database has no writer' : `the database’s writer is in ${writerRegion}`;
  return { ...failure, what: `writes in ${region}`, detail };
}

const withRegion = (probe: Probe, region: string): Probe =>
  probe.what.endsWith(` in ${region}`) ? probe : { ...probe, what: `${probe.what} in ${region}` };

/** Builds the `service-changed` event for an alert. The evidence comes from the newest sample with the reported state. */
export function buildAvailabilityChange(
  app: ApplicationConfig,
  intendedRegion: string,
  { was: previous, service: availability }: { readonly was: Availability; readonly service: Availability },
  samples: readonly RecordedPlacement[],
): WatchEvents['service-changed'] {
  const getAvailability = ({ placement }: RecordedPlacement): Availability =>
    evaluateAvailability(placement, app, intendedRegion) ?? previous;
  const changedSamples = samples.filter((sample) => getAvailability(sample) !== previous);
  const evidenceSample =
    changedSamples.findLast((entry) => getAvailability(entry) === availability) ?? changedSamples.at(-1);
  const [firstChanged] = changedSamples;
  if (firstChanged === undefined || evidenceSample === undefined)
    throw new Error('no sample says that anything changed');

  const users = withWriteWarning(summarizeUsers(evidenceSample.placement));
  // A single failure does not count, because a resolver or the network from here may have caused it.
  const failedProbeCount = samples.filter(
    ({ placement: { users } }) => users.known && users.value.result !== 'ok',
  ).length;
  const failingShareCount = samples.filter(
    ({ placement }) => findFailedChecks(placement, intendedRegion)?.isShare,
  ).length;
  const isPartial =
    users.canWrite === 'some' ||
    (availability === 'not-served' &&
      users.canWrite === 'unknown' &&
      evidenceSample.placement.resolvedTo !== undefined) ||
    (availability === 'at-risk' && failingShareCount > samples.length / 2) ||
    (availability === 'at-risk' && failedProbeCount > 1 && failedProbeCount < samples.length);

  const { placement, passedWhilePassive } = evidenceSample;
  const evidence = collectWatchEvidence(placement, app, intendedRegion, passedWhilePassive);
  const areUsersServed = availability === 'at-risk' && !isPartial && users.writeWarning === undefined;

  const span_s = getElapsed_s(firstChanged.placement.at, samples.at(-1)?.placement.at ?? firstChanged.placement.at);
  return {
    service: availability,
    was: previous,
    since: (availability === 'not-served' ? firstChanged.outage?.since : undefined) ?? firstChanged.placement.at,
    ...(isPartial && { isPartial }),
    users,
    ...(areUsersServed && findApiOnlyObjection(placement, app, evidence)),
    ...evidence,
    looked: `Seen ${changedSamples.length} of ${samples.length} times in ${formatDuration(span_s)}`,
  };
}

/** Returns the plan's objection to a promote while home serves its users, and only AWS's APIs fail there. */
function findApiOnlyObjection(
  placement: Placement,
  app: ApplicationConfig,
  { hasFailedCheck, idleStandby, isAway, isMovedByHand }: Omit<WatchEvidence, 'looked'>,
): Pick<WatchEvidence, 'objection'> {
  if (hasFailedCheck || idleStandby || isAway || isMovedByHand) return {};

  const home = evaluateHomeSamples([{ at: placement.at, probes: listRegionProbes(placement, app, app.home) }]);
  const doOnlyApisFail = proposeMethod(home, hasDatabase(app) ? 'copies' : 'none', placement.write) === 'stay';
  const { objections } = assessMove(app, { from: app.home, to: app.standby, needs: [] }, { placement, doOnlyApisFail });
  const says = objections.find(({ code }) => code === 'users-served')?.says;
  return says === undefined ? {} : { objection: { to: app.standby, says, shouldStay: true } };
}

/** A single failed request counts, because the watch also reports a small share of failures if it lasts. */
export const doesOnlyApplicationFailAtHome = (placement: Placement, app: ApplicationConfig): boolean =>
  doesOnlyApplicationFail(listHomeParts(placement, app));

function listHomeParts(placement: Placement, app: ApplicationConfig) {
  // Home's database is then a replica, and a deployment may give the standby a password that its writer lacks.
  if (placement.writer?.known && placement.writer.value.region !== app.home) return [];

  const probes = listRegionProbes(placement, app, app.home).map(
    (probe): Probe => (probe.checks && areChecksMixed(probe.checks) ? { ...probe, result: 'failing' } : probe),
  );
  return HOME_PARTS.map((part) => ({ part, verdict: evaluateHomePart(part, probes), ...findMaintenance(probes) }));
}

/** Returns the failed and the healthy probes of a placement, in words. */
export function collectWatchEvidence(
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
  passedWhilePassive: readonly string[] = [],
): Omit<WatchEvidence, 'looked'> {
  const probes = listAvailabilityProbes(placement, app, intendedRegion);
  const formatProbe = ({ what, detail }: Probe): string => `${what}: ${detail}`;
  const isOk = ({ result, checks }: Probe): boolean => result === 'ok' && !(checks && areChecksMixed(checks));
  const failed = probes.filter((probe) => !isOk(probe));
  const isAway = intendedRegion === app.standby;
  const maintenanceAdvice = isAway ? undefined : findMaintenanceAdvice(listHomeParts(placement, app));
  const working = probes.filter((probe) => isOk(probe) && !(maintenanceAdvice && showsMaintenance(probe)));

  const failingRegion = isAway ? undefined : findFailingRegion(placement, app);
  const silentTargets = [...(isAway ? [app.home] : []), app.standby].filter((region) =>
    isTargetSilent(placement, app, region),
  );
  const move = { from: intendedRegion, to: isAway ? app.home : app.standby, needs: [] };
  const [objection] = assessMove(app, move, { placement, earlier: { passedWhilePassive } }).objections;
  const repairs = describeRepairs(placement, app);
  const isOnlyApplicationFailing = !isAway && repairs === undefined && doesOnlyApplicationFailAtHome(placement, app);
  const writeAdvice = repairs ?? findWriteAdvice(placement, intendedRegion);
  const hasFailedCheck =
    evaluateHomePart('frontDoor', probes) !== 'healthy' && findFailedChecks(placement, intendedRegion) !== undefined;
  const setBack = isAway ? describeSetBack(placement, app) : undefined;
  // After a promote, a low count has its own alert (reverted-changes.ts). `failingRegion` names the capacity too.
  const idleStandby = (isAway && mayMove(app)) || failingRegion ? undefined : describeIdleStandby(placement, app);

  return {
    ...(idleStandby && { idleStandby }),
    ...(hasFailedCheck && { hasFailedCheck }),
    ...(isOnlyApplicationFailing && { isOnlyApplicationFailing }),
    ...(maintenanceAdvice && { maintenanceAdvice }),
    ...(areProbesOnlyDenied(probes) && { lacksRights: true }),
    ...(setBack && { setBack }),
    ...(writeAdvice && { writeAdvice }),
    ...(objection && {
      objection: { to: move.to, says: objection.says, shouldStay: !isRegionLost(placement, move.from) },
    }),
    fails: failed.map(formatProbe),
    works: working.map(formatProbe),
    probeFacts: {
      failingRegions: [...new Set(failed.flatMap(({ region }) => region ?? []))],
      doOnlyUsersFail:
        failed.every(({ isUsersProbe }) => isUsersProbe) &&
        working.some(({ isUsersProbe, part }) => part === 'frontDoor' && !isUsersProbe),
      usersIndex: working.findIndex(({ isUsersProbe }) => isUsersProbe),
    },
    ...(isAway && { isAway: true }),
    ...(isMoveUnadopted(app, placement, intendedRegion) && { isMovedByHand: true }),
    ...(failingRegion && { failingRegion }),
    ...(placement.isStandbyOut && !isAway && { isStandbyOut: true }),
    ...(silentTargets.length > 0 && { silentTargets }),
  };
}

/** What the probes show, so that no choice depends on their texts. */
export interface ProbeFacts {
  readonly failingRegions: readonly string[];
  /** A load balancer works, and no probe fails but that of the users' address. */
  readonly doOnlyUsersFail: boolean;
  /** The index in `works` of the probe of the users' address, or -1. */
  readonly usersIndex: number;
}

export interface WatchEvidence extends RecordObstacles {
  /** Absent before ledger version 8. */
  readonly probeFacts?: ProbeFacts;
  readonly fails: readonly string[];
  readonly works: readonly string[];
  /** Says how many samples showed this state, such as `Seen 4 of 5 times in 38 s`. */
  readonly looked: string;
  /** Set if health checks failed on the users' path, and not only AWS APIs. Older events lack it. */
  readonly hasFailedCheck?: true;
  /** Home answers with errors, and neither its database nor an API of AWS fails. Absent before ledger version 12. */
  readonly isOnlyApplicationFailing?: true;
  /** Set instead of `isOnlyApplicationFailing` while RDS maintains home's database. */
  readonly maintenanceAdvice?: string;
  /** Muster has moved the application to the standby. */
  readonly isAway?: true;
  /** The region that fails. Set only if both regions serve users. */
  readonly failingRegion?: FailingRegion;
  readonly isStandbyOut?: true;
  /** Says which capacity the standby lacks, if it has all users without a promote. */
  readonly idleStandby?: string;
  /** Set if the only failures are Muster's own API calls, which AWS denies. */
  readonly lacksRights?: true;
  /** Advice to follow instead of a move, when writes fail or are in doubt, or a repair is enough. */
  readonly writeAdvice?: string;
  /** Describes a change of the promote that has since been reverted. A second promote restores it. */
  readonly setBack?: string;
  /** The tool, such as external-dns, that manages the reverted resource. */
  readonly setBackTool?: string;
  /** The regions that a move could lead to, and that did not answer. Left out before version 4 of the ledger. */
  readonly silentTargets?: readonly string[];
  /** Why no move is offered, such as a stale or failed database (`findMoveObstacle`). */
  readonly dataAdvice?: string;
  readonly isDataDisputed?: true;
  /** The mute that covered the application when the watch recorded this. */
  readonly mute?: Mute;
  /** Why a mute does not cover this outage. A mute that cannot be read counts as ended. */
  readonly unmutedBy?: 'end' | 'lost-region';
  readonly lock?: PersonLock;
  /** A failback was open when the watch recorded this, so Muster would refuse another. */
  readonly wasFailbackOpen?: true;
  /** People have moved everything to the standby, and no promote has adopted that. */
  readonly isMovedByHand?: true;
  /**
   * A reason not to move to the region `to`. If the current region is completely lost, it is only a warning and
   * `shouldStay` is false. Absent before ledger version 5.
   */
  readonly objection?: { readonly to: string; readonly says: string; readonly shouldStay: boolean };
}

/** The events in one application's watch# stream. */
export interface WatchEvents {
  /**
   * The availability has changed. Written before the alert is posted. `since` is the time of the first check with this
   * state.
   */
  'service-changed': WatchEvidence & {
    readonly service: Availability;
    readonly was: Availability;
    readonly since: string;
    /** Some checks found users served and others did not, so part of their requests fails. */
    readonly isPartial?: true;
    /** The observation of users on which this change is based. Absent before ledger version 4. */
    readonly users?: UsersObserved;
    /**
     * Set if a move has ended since the last change. The move's message is then newer than the last alert, so a new
     * alert is posted.
     */
    readonly isAfterMove?: true;
    /** Muster moved the application to this region, which ended the outage. */
    readonly movedTo?: string;
    /** Set if this change must page the on-call engineer. Absent before ledger version 4. */
    readonly needsPage?: true;
    /**
     * Set if users are affected, but flap damping keeps the change in an earlier alert's thread. Absent before ledger
     * version 4.
     */
    readonly isDamped?: true;
    /**
     * Set if the change needs a new alert, because a damped outage or failing test writes have persisted, or a partial
     * outage now affects all users. `service` may be the same as in the previous change.
     */
    readonly isLasting?: true;
    /** Set if only the mute has changed, and the alert needs no more than an edit. */
    readonly isMuteEdit?: true;
  };
  /**
   * An alarm or an incident tool reported a problem before the watch did. The evidence is from one check. Written
   * before the alert is posted.
   */
  'alert-heard': WatchEvidence & Pick<Alert, 'by' | 'says' | 'sentAt'>;
  /** Records the alert's Slack message. Also written when an update went only to that message's thread. */
  'watch-told': { readonly channel: string; readonly ts: string; readonly service: Availability };
  /**
   * SNS has accepted a page for the `service-changed` event `changeSeq`, or for the application's group. Stored in a
   * separate stream.
   */
  'outage-paged': { readonly changeSeq: number };
  /** The alert of the `watch-told` event `alertSeq` shows this failure of its page, or none any more. Stored in a separate stream. */
  'page-failure-shown': { readonly alertSeq: number; readonly error: string | null };
  /** SNS has accepted a page that covers the application's group. Stored in the group's own stream. */
  'group-paged': { readonly application: string };
}

declare module '../events/events.ts' {
  interface EventData extends WatchEvents {}
}
