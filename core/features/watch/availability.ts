import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatDuration, getElapsed_s } from '../../engine/format/text.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import { assessMove } from '../../plan/assess-move.ts';
import { areChecksMixed } from '../../plan/checks.ts';
import { CLOSED_CODE } from '../../plan/closed.ts';
import { isTargetSilent } from '../../plan/count-checks.ts';
import { areProbesOnlyDenied, evaluateHomePart, type Probe } from '../../plan/home.ts';
import {
  canReachWriter,
  getPossibleUserAccess,
  isRegionLost,
  type Placement,
  WRITE_DOUBT_CODE,
} from '../../plan/placement.ts';
import { listRegionProbes, summarizeUsers, toFrontDoorProbe, type UsersObserved } from '../../plan/users.ts';
import type { Alert } from './alerts.ts';
import type { FailingRegion } from './both-regions.ts';
import { findFailingRegion } from './both-regions.ts';
import { findFailedChecks } from './failed-checks.ts';
import { describeSetBack } from './set-back.ts';
import { findWriteAdvice, listTestWriteProbes } from './writes.ts';

/**
 * The state of the service for an application's users. `served`: all works. `at-risk`: part of its region fails,
 * and no user is seen to fail. `not-served`: some or all of them cannot write.
 */
export const AVAILABILITIES = ['served', 'at-risk', 'not-served'] as const;
export type Availability = (typeof AVAILABILITIES)[number];
export const getSeverity = (availability: Availability): number => AVAILABILITIES.indexOf(availability);

/** The most checks in one run, and how many of them must report a worse state. */
export const MAX_WATCH_SAMPLES = 5;
const MIN_AGREEING_SAMPLES = 4;
/** Seconds between two probes. Five probes span 42 s, so short blips do not alert. */
export const WATCH_SAMPLE_INTERVAL_S = 10.5;

/**
 * Returns what a placement says of the service, or undefined if it does not tell. `intendedRegion` is where the application
 * should run. An API that was throttled is no risk.
 */
export function evaluateAvailability(
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): Availability | undefined {
  // While both regions serve, a failing one counts even if its health check may have moved its users.
  const access = getPossibleUserAccess(placement);
  if (!access.known && access.code !== WRITE_DOUBT_CODE && access.code !== CLOSED_CODE) return undefined;
  if (access.known && access.value.canWrite !== 'all') return 'not-served';
  const probes = listAvailabilityProbes(placement, app, intendedRegion);
  const partVerdicts = (['frontDoor', 'database', 'controlPlane'] as const).map((part) =>
    evaluateHomePart(part, probes),
  );
  if (partVerdicts.some((verdict) => verdict === 'lost' || verdict === 'impaired')) return 'at-risk';
  // A closed load balancer never tells more, and an alert must be able to end.
  return access.known || access.code === CLOSED_CODE ? 'served' : undefined;
}

/** An outage of the first age was seen by an earlier run. Beyond the second, it justifies no further samples. */
const UNCONFIRMED_OUTAGE_AGE_S = { min: 60, max: 900 };

/**
 * Returns what each sample of a run says, or nothing until one tells whether an outage that an earlier run found goes on.
 * A sample that tells nothing speaks for no change, unless another one confirms that outage, and users meet the same in
 * both. Otherwise a throttled API could delay the alert without limit. Pure.
 */
export function evaluateSamples(
  samples: readonly RecordedPlacement[],
  app: ApplicationConfig,
  intendedRegion: string,
  believed: Availability,
): readonly Availability[] {
  const availabilities = samples.map(({ placement }) => evaluateAvailability(placement, app, intendedRegion));
  const [firstSample] = samples;
  const outageAge_s =
    firstSample?.outage === undefined ? 0 : getElapsed_s(firstSample.outage.since, firstSample.placement.at);
  const isUnconfirmed = believed !== 'not-served' && outageAge_s >= UNCONFIRMED_OUTAGE_AGE_S.min;
  const canSampleAgain = samples.length < MAX_WATCH_SAMPLES && outageAge_s <= UNCONFIRMED_OUTAGE_AGE_S.max;
  if (isUnconfirmed && canSampleAgain && availabilities.every((availability) => availability === undefined)) return [];
  const confirmingSamples = isUnconfirmed ? samples.filter((_, index) => availabilities[index] === 'not-served') : [];
  const isSameOutage = ({ placement, outage }: RecordedPlacement): boolean =>
    outage !== undefined && confirmingSamples.some((sample) => isSameForUsers(sample.placement, placement));
  return samples.map((sample, index) => availabilities[index] ?? (isSameOutage(sample) ? 'not-served' : believed));
}

/** Returns whether users were seen to be sent to the same regions, and to get the same answer there. */
const isSameForUsers = (a: Placement, b: Placement): boolean =>
  a.users.known &&
  b.users.known &&
  a.users.value.result === b.users.value.result &&
  summarizeUsers(a).routedTo.join() === summarizeUsers(b).routedTo.join();

/** Returns the probes of the users' own path, of `intendedRegion`, and of every other region that users are routed to. */
function listAvailabilityProbes(
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): readonly Probe[] {
  const { routedTo, writeFailure, writer: writerRegion } = summarizeUsers(placement);
  const cutOffRegions = routedTo.filter((region) => {
    const reachesWriter = canReachWriter(placement, region);
    return reachesWriter.known && !reachesWriter.value && region !== writerRegion;
  });
  const regions = [...new Set([intendedRegion, ...routedTo])];
  const usersProbe = toFrontDoorProbe(`users at ${new URL(app.verify.healthUrl).hostname}`, placement.users);
  // While a share of requests fails, a single one that passes proves nothing.
  const isLuck =
    usersProbe.result === 'ok' && !usersProbe.checks && findFailedChecks(placement, intendedRegion) !== undefined;
  return [
    ...listTestWriteProbes(placement),
    ...(writeFailure !== undefined ? [] : cutOffRegions).map((region) =>
      buildFailedWriteProbe(placement, region, writerRegion),
    ),
    ...(isLuck ? [] : [usersProbe]),
    ...regions.flatMap((region) =>
      listRegionProbes(placement, app, region).map((probe) => (regions.length > 1 ? withRegion(probe, region) : probe)),
    ),
  ].filter(({ result }) => result !== 'untold');
}

/** Returns why a region's tasks do not reach the writer. After a detach their writes succeed, but stay where they are. */
function buildFailedWriteProbe({ writer }: Placement, region: string, writerRegion: string | null): Probe {
  const failure = { part: 'database', result: 'failing' } as const;
  if (writer?.known === true && writer.value.oldRegion === region) {
    const detail = `the database in ${writerRegion} is detached and gets none of the writes`;
    return { ...failure, what: `replication in ${region}`, detail };
  }
  const detail = writerRegion === null ? 'the database has no writer' : `the database’s writer is in ${writerRegion}`;
  return { ...failure, what: `writes in ${region}`, detail };
}

const withRegion = (probe: Probe, region: string): Probe =>
  probe.what.endsWith(` in ${region}`) ? probe : { ...probe, what: `${probe.what} in ${region}` };

/**
 * Returns the state to tell people, or `again` if another check has to decide. A change for the worse needs 4 of 5
 * checks, with the first and the last among them. An outage that is over by the last check was a blip. A change for the
 * better needs all 5. People are told the mildest state on which enough checks agree, and never a worse one than the
 * last check found. Pure.
 */
export function debounceAvailability(reported: Availability, samples: readonly Availability[]): Availability | 'again' {
  const [firstSample] = samples;
  if (firstSample === undefined) return 'again';
  const isWorse = getSeverity(firstSample) > getSeverity(reported);
  const maxDissentCount = isWorse ? MAX_WATCH_SAMPLES - MIN_AGREEING_SAMPLES : 0;
  const agreeingSamples = samples.filter((sample) =>
    isWorse ? getSeverity(sample) > getSeverity(reported) : getSeverity(sample) < getSeverity(reported),
  );
  if (samples.length - agreeingSamples.length > maxDissentCount) return reported;
  if (samples.length < MAX_WATCH_SAMPLES) return 'again';
  const lastSeverity = getSeverity(samples.at(-1) ?? reported);
  const severities = agreeingSamples.map(getSeverity).sort((a, b) => a - b);
  const agreedSeverity = isWorse
    ? Math.min(severities.at(-MIN_AGREEING_SAMPLES) ?? 0, lastSeverity)
    : (severities.at(-1) ?? 0);
  return (isWorse ? agreedSeverity > getSeverity(reported) : agreedSeverity < getSeverity(reported))
    ? (AVAILABILITIES[agreedSeverity] ?? reported)
    : reported;
}

/** Returns a change as people are told of it. The evidence comes from the newest sample with the reported state. */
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
  const users = summarizeUsers(evidenceSample.placement);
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
  const span_s = getElapsed_s(firstChanged.placement.at, samples.at(-1)?.placement.at ?? firstChanged.placement.at);
  return {
    service: availability,
    was: previous,
    since: (availability === 'not-served' ? firstChanged.outage?.since : undefined) ?? firstChanged.placement.at,
    ...(isPartial && { isPartial }),
    users,
    ...collectWatchEvidence(evidenceSample.placement, app, intendedRegion, evidenceSample.passedWhilePassive),
    looked: `Seen ${changedSamples.length} of ${samples.length} times in ${formatDuration(span_s)}`,
  };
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
  const isAway = intendedRegion === app.standby;
  const failingRegion = isAway ? undefined : findFailingRegion(placement, app);
  const silentTargets = [...(isAway ? [app.home] : []), app.standby].filter((region) =>
    isTargetSilent(placement, app, region),
  );
  const move = { from: intendedRegion, to: isAway ? app.home : app.standby, needs: [] };
  const [objection] = assessMove(app, move, { placement, earlier: { passedWhilePassive } }).objections;
  const writeAdvice = findWriteAdvice(placement, intendedRegion);
  const setBack = isAway ? describeSetBack(placement, app) : undefined;
  return {
    ...(areProbesOnlyDenied(probes) && { lacksRights: true }),
    ...(setBack && { setBack }),
    ...(writeAdvice && { writeAdvice }),
    ...(objection && {
      objection: { to: move.to, says: objection.says, shouldStay: !isRegionLost(placement, move.from) },
    }),
    fails: probes.filter((probe) => !isOk(probe)).map(formatProbe),
    works: probes.filter(isOk).map(formatProbe),
    ...(isAway && { isAway: true }),
    ...(failingRegion && { failingRegion }),
    ...(placement.isStandbyOut && !isAway && { isStandbyOut: true }),
    ...(silentTargets.length > 0 && { silentTargets }),
  };
}

export interface WatchEvidence {
  readonly fails: readonly string[];
  readonly works: readonly string[];
  /** Such as `Seen 4 of 5 times in 38 s`. */
  readonly looked: string;
  /** Muster has moved the application to the standby. */
  readonly isAway?: true;
  /** Only where both regions serve. */
  readonly failingRegion?: FailingRegion;
  readonly isStandbyOut?: true;
  /** All that fails are Muster's own calls, which AWS denies. */
  readonly lacksRights?: true;
  /** What to do in place of a move. */
  readonly writeAdvice?: string;
  /** What has been undone of the promote. A second promote restores it. */
  readonly setBack?: string;
  /** The tool that manages it. */
  readonly setBackTool?: string;
  /** The regions that a move could lead to, and that did not answer. Left out before version 4 of the ledger. */
  readonly silentTargets?: readonly string[];
  /** Why the databases allow no move: the standby's is stale, or only people can tell which one counts. */
  readonly dataAdvice?: string;
  /** What speaks against a move to that region. After a total loss it is only a warning. Not before version 5. */
  readonly objection?: { readonly to: string; readonly says: string; readonly shouldStay: boolean };
}

/** watch#: of one application. */
export interface WatchEvents {
  /** Written before people are told. `since` is the first check with this state. */
  'service-changed': WatchEvidence & {
    readonly service: Availability;
    readonly was: Availability;
    readonly since: string;
    /** Some checks found users served and others did not, so part of their requests fails. */
    readonly isPartial?: true;
    /** The observation behind it. Left out before version 4 of the ledger. */
    readonly users?: UsersObserved;
    /** A move has ended since the last change, so the watch's last message is no longer the newest about users. */
    readonly isAfterMove?: true;
    /** Muster moved the application to this region, which ended the outage. */
    readonly movedTo?: string;
    /** People are paged for it. Left out before version 4 of the ledger. */
    readonly needsPage?: true;
    /** Users are affected, but only the thread of an earlier alert says so. Left out before version 4 of the ledger. */
    readonly isDamped?: true;
    /** A damped outage has lasted, or a partial one has reached all users. The state may be that of the change before. */
    readonly isLasting?: true;
  };
  /** An alarm or an incident tool reported it first, and the watch checked once. Written before people are told. */
  'alert-heard': WatchEvidence & Pick<Alert, 'by' | 'says' | 'sentAt'>;
  /** The message in the channel that told people. Set as well if they were told in its thread. */
  'watch-told': { readonly channel: string; readonly ts: string; readonly service: Availability };
  /** In a stream of its own. SNS has accepted a page for that `service-changed`, or for the application's group. */
  'outage-paged': { readonly changeSeq: number };
  /** In a stream of the application's group. Written after SNS has accepted the page. */
  'group-paged': { readonly application: string };
}

declare module '../../engine/ledger.ts' {
  interface EventData extends WatchEvents {}
}
