import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import { findOldWriterUse } from '../plan/placement/old-writer.ts';
import { hasUnverifiedEndpoint, type Placement } from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { diagnoseUsers } from '../steps/diagnosis/doubts.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { getElapsed_s } from '../wording/text.ts';
import { type Availability, buildAvailabilityChange, evaluateAvailability } from './availability.ts';
import { debounceAvailability, evaluateSamples, MAX_WATCH_SAMPLES, WATCH_SAMPLE_INTERVAL_S } from './debounce.ts';
import { type FailedChecks, findFailedChecks } from './failed-checks.ts';
import { correctForFailingShare } from './failing-share.ts';
import { findLastingOutage, markIfLasting } from './lasting-outage.ts';
import { findCoveringMute, findMuteChange, type Maintenance } from './muted-outage.ts';
import { type AvailabilityChange, getBelievedAvailability, getReportedAvailability } from './notifications.ts';
import { findOutageSpreadToAllUsers } from './outage-scope.ts';
import type { WatchContext } from './watch-context.ts';
import { findLastingWriteFailure, findWriteChange } from './write-change.ts';

/** What the watch knows about an application after a run's first sample. */
export interface WatchFacts extends WatchContext {
  readonly app: ApplicationConfig;
  readonly history: readonly LedgerEvent[];
  /** The placement of the run's first sample. */
  readonly placement: Placement;
  /** The availability in `placement`. Undefined if that sample is inconclusive. */
  readonly observed: Availability | undefined;
  /** The availability that people read last, in an alert or in a move's message. */
  readonly believed: Availability;
  readonly failedChecks: FailedChecks | undefined;
  /** A move has ended since the last reported change. */
  readonly isAfterMove: boolean;
}

/** What a run gathers after its first sample, unless a move explains that sample. */
export interface RunEvidence {
  /** The first answer of `findChangeInRun` other than `again`. */
  readonly changeInRun: AvailabilityChange | undefined;
  /** The failed checks of recent runs, oldest first, including this run. */
  readonly recordedFailures: readonly FailedChecks[];
  readonly maintenance: Maintenance;
}

/** A rule's answer: the change to record, `again` if the rule needs another sample, or undefined for no change. */
export type ChangeDecision = AvailabilityChange | 'again' | undefined;

/** Returns whether users were and still are served. Pure. */
export const isStillServed = (app: ApplicationConfig, history: readonly LedgerEvent[], placement: Placement): boolean =>
  getReportedAvailability(history) === 'served' &&
  findFailedChecks(placement, app.home) === undefined &&
  evaluateAvailability(placement, app, app.home) === 'served';

export function getWatchFacts(
  app: ApplicationConfig,
  history: readonly LedgerEvent[],
  placement: Placement,
  context: WatchContext,
): WatchFacts {
  const { intendedRegion, lastMove } = context;
  const observed = evaluateAvailability(placement, app, intendedRegion);
  const isAfterMove = (lastMove?.endedAt ?? '') > (listAvailabilityChanges(history).at(-1)?.at ?? '');
  const believed = getBelievedAvailability(history, isAfterMove ? lastMove : undefined, observed);
  const failedChecks = findFailedChecks(placement, intendedRegion);
  return { ...context, app, history, placement, observed, believed, failedChecks, isAfterMove };
}

/** Decides what to do if a move explains the first sample. Returns undefined if none does. Pure. */
export function decideAroundMove(facts: WatchFacts): 'wait' | 'page' | AvailabilityChange | undefined {
  const { app, history, placement, intendedRegion, observed } = facts;
  // Post no alert during a move. Still page, because its request may wait for approvers who do not know of it.
  if (facts.isMoveAffectingUsers) return observed === 'not-served' ? 'page' : 'wait';
  const users = diagnoseUsers(summarizeUsers(placement), facts.endedMove);
  const isResultInDoubt = hasUnverifiedEndpoint(placement) && users.canWrite !== 'all';
  const since = facts.isAfterMove && !isResultInDoubt ? facts.lastMove?.movedAt : undefined;
  const was = getReportedAvailability(history);
  if (since !== undefined && was !== 'served')
    return { service: 'served', was, since, movedTo: intendedRegion, fails: [], works: [], looked: '' };
  // Do not alert while a move is still taking effect, which lasts at most two minutes. Other values of `doubt` can
  // persist, so they suppress no alert.
  if (users.doubt === 'move-settling') return 'wait';
  // Writes that reach the old database do not count as a recovery. The two-writers alert reports them.
  if (observed !== 'not-served' && users.writer === intendedRegion && findOldWriterUse(placement, app)) return 'wait';
  return undefined;
}

/** Returns the failed checks that count for the error rate. A complete outage that is reported adds none. Pure. */
export const findChecksToRecord = ({ believed, failedChecks }: WatchFacts): FailedChecks | undefined =>
  believed !== 'not-served' || failedChecks?.isShare ? failedChecks : undefined;

/**
 * Returns the samples of an outage that earlier runs took, but ended too early to report. They count towards this run's
 * decision, so a run that times out delays the alert and cannot prevent it. Pure.
 */
export function listUnreportedSamples(
  { app, history, placement, intendedRegion, lastMove }: WatchFacts,
  recorded: readonly RecordedPlacement[],
): readonly RecordedPlacement[] {
  const outageSince = recorded.at(-1)?.outage?.since;
  const reportedAt = listAvailabilityChanges(history).at(-1)?.at ?? '';
  const isUnreported = ({ outage, placement: earlier }: RecordedPlacement): boolean =>
    outage !== undefined &&
    outage.since === outageSince &&
    earlier.at > reportedAt &&
    earlier.at > (lastMove?.endedAt ?? '') &&
    evaluateAvailability(earlier, app, intendedRegion) === 'not-served';
  const samples = recorded.filter((sample) => sample.placement.at < placement.at).slice(1 - MAX_WATCH_SAMPLES);
  const series = samples.slice(samples.findLastIndex((sample) => !isUnreported(sample)) + 1);
  // A late run can begin right after the last sample. The series must span as long as one run's, or a blip would page.
  const span_s = getElapsed_s(series[0]?.placement.at ?? placement.at, placement.at);
  return series.slice(0, Math.floor(span_s / WATCH_SAMPLE_INTERVAL_S));
}

/**
 * Returns the change from the `believed` availability that this run's samples confirm. Keep the first answer other than
 * `again`, because a later sample can change how an inconclusive one counts. Pure.
 */
export function findChangeInRun(
  { app, intendedRegion, believed }: WatchFacts,
  samples: readonly RecordedPlacement[],
): ChangeDecision {
  const availabilities = evaluateSamples(samples, app, intendedRegion, believed);
  const service = availabilities[0] === believed ? believed : debounceAvailability(believed, availabilities);
  if (service === believed) return undefined;
  if (service === 'again') return 'again';
  return buildAvailabilityChange(app, intendedRegion, { was: believed, service }, samples);
}

/**
 * Returns the answer of the first rule that has one. All rules run again for each further sample, so a rule that has
 * returned undefined must do so with more samples too. Pure.
 */
export function decideChange(
  facts: WatchFacts,
  evidence: RunEvidence,
  samples: readonly RecordedPlacement[],
): ChangeDecision {
  const { app, history, placement, intendedRegion } = facts;
  return (
    findNewAvailability(facts, evidence) ??
    findLastingOutage(history, placement, app, intendedRegion) ??
    findOutageSpreadToAllUsers(history, samples, app, intendedRegion) ??
    findWriteChange(history, samples, app, intendedRegion) ??
    (findCoveringMute(evidence.maintenance)
      ? undefined
      : findLastingWriteFailure(history, samples, app, intendedRegion)) ??
    findMuteChange(history, evidence.maintenance, facts)
  );
}

function findNewAvailability(
  facts: WatchFacts,
  { changeInRun, recordedFailures }: RunEvidence,
): AvailabilityChange | undefined {
  const { history, lastMove, placement } = facts;
  const changes = listAvailabilityChanges(history);
  const recoveredAt = changes.findLast(({ data }) => data.service === 'served')?.at ?? '';
  const failures = recordedFailures.filter(({ at }) => at > recoveredAt && at > (lastMove?.endedAt ?? ''));
  const change = correctForFailingShare(changeInRun, { ...facts, lastChange: changes.at(-1)?.data, failures });
  return change && markIfLasting(change, history, placement.at);
}

/** Decides which notifications of an earlier run may be sent again, if there is no change. Pure. */
export function decideRepeats(facts: WatchFacts): { readonly mayPage: boolean; readonly mayPost: boolean } {
  const { observed, believed, failedChecks } = facts;
  return {
    mayPage: observed !== 'served' || failedChecks !== undefined,
    mayPost: (observed ?? believed) === believed || failedChecks?.isShare === true,
  };
}
