import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { findFenceHolder, findIntentHolder, isMoveUnderWay } from '../../core/operation/intent.ts';
import { getRunningRegion } from '../../core/operation/location.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import { CONCLUSIVE_WAIT_MS, COUNTED_CHECKS, getChecks } from '../../core/plan/health/checks.ts';
import {
  listWorkerNames,
  listWorkersInBothRegions,
  listWorkersLeftAtHome,
  listWorkersWithFailedRead,
} from '../../core/plan/placement/active-workers.ts';
import { isMoveUnadopted } from '../../core/plan/placement/moved-by-hand.ts';
import { findOldWriterUse, findPartedRegion } from '../../core/plan/placement/old-writer.ts';
import { areRegionApisSilent, listWriteRegions, type Placement } from '../../core/plan/placement/placement.ts';
import { isMoveFromHome } from '../../core/plan/plan.ts';
import {
  findFencedTimeBeforeUnreachable,
  getLatestFenceVerdict,
  listDoubledWorkers,
  wasSeenStopped,
} from '../../core/steps/fence/verdict.ts';
import { getWriterRegion } from '../../core/steps/guard.ts';
import { listStrandedWorkers } from '../../core/steps/switch-workers/to-dos.ts';
import { isStandbyDetachedBy } from '../../core/steps/verify/detached-database.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { sampleHealth } from '../plan/health-requests.ts';
import { type AlertProgress, raiseAlert } from './raise-alert.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

declare module '../../core/events/events.ts' {
  interface EventData {
    /** Records whether the alert about workers in both regions was posted and paged. Stored in its own `watch#` stream. */
    'workers-told': AlertProgress;
  }
}

/** The time that people or their scripts get to stop home's workers. */
const GRACE_S = 90;
/** A stop that fails for a minute has been repeated by then. */
const FAILED_STOP_GRACE_S = 150;
/** Each check during the grace is recorded. After two checks without a record, the next failure gets a new grace. */
const LAPSE_S = 150;
const ALERT_REPEAT_S = 3_600;

interface WorkersAlert {
  readonly headline: string;
  readonly body: string;
  readonly grace_s: number;
  /** Set if home answers so few requests that a check without this alert proves nothing. */
  readonly isFaint?: boolean;
}

/** Describes the workers that run in both regions after a move by hand, where Muster may stop neither. */
async function describeLeftWorkers(target: WatchTarget, placement: Placement): Promise<WorkersAlert | undefined> {
  const { app, name } = target;
  const workers = listWorkersLeftAtHome(placement, app);
  // The two-writers alert reports workers beside a second database.
  if (workers.length === 0 || findPartedRegion(placement) !== undefined) return undefined;
  const { intendedRegion, isMoveAffectingUsers } = await loadWatchContext(target);
  if (mayMove(app) && (isMoveAffectingUsers || intendedRegion === app.standby)) return undefined;
  const adoption = isMoveUnadopted(app, placement, intendedRegion)
    ? ` Or let Muster do that: \`/dr promote ${name}\`.`
    : '';
  const body = `Jobs may run twice. ${name} is in ${app.standby}, so stop these workers in ${app.home}: ${workers.join(', ')}.${adoption}`;
  return { headline: `${name} runs workers in both regions`, body, grace_s: GRACE_S };
}

/** Returns the workers at home that a finished promote has not seen stopped. */
function listUnconfirmedStops(move: Operation, operations: readonly Operation[]): readonly string[] {
  if (move.ended === undefined || !isMoveFromHome(move.plan)) return [];
  if (!move.plan.forced) return listStrandedWorkers(move).map(({ worker }) => worker);
  if (move !== findFenceHolder(operations)) return [];
  return listDoubledWorkers(move).filter((worker) => !wasSeenStopped(move, worker));
}

/** A home that was alive during the move may answer only a few requests, so a single silent check does not show it lost. */
async function listWorkersOfFaintHome(app: ApplicationConfig, move: Operation): Promise<readonly string[]> {
  const wasAlive = move.facts.verdict !== 'lost' || move.home.states.some(({ state }) => state === 'impaired');
  const isUnreached = getLatestFenceVerdict(move)?.fence === 'unreachable' && !findFencedTimeBeforeUnreachable(move);
  if (move.ended === undefined || !move.plan.forced || !wasAlive || !isUnreached) return [];

  const { health } = await sampleHealth(app, 'home', { timeout_ms: CONCLUSIVE_WAIT_MS, checkCount: COUNTED_CHECKS });
  if (!health.known || getChecks(health.value).ok === 0) return [];
  const services = app.services.filter(isWorkerService).map(({ name }) => name);
  const workers = [...services, ...listStrandedWorkers(move).map(({ worker }) => worker)];
  return workers.filter((worker) => !wasSeenStopped(move, worker));
}

/** Describes the workers that run in both regions after Muster's own move, or that may still run behind a failing API. */
async function describeUnstoppedWorkers(
  { app, ledger, name }: WatchTarget,
  placement: Placement,
): Promise<WorkersAlert | undefined> {
  // The two-writers alert pages while users' writes reach the old database.
  const seen = findOldWriterUse(placement, app) === undefined ? listWorkersInBothRegions(placement, app) : [];
  const workersWithFailedRead = listWorkersWithFailedRead(placement, app);
  const hasLeftWorkers = listWorkerNames(app).length > 0 && !listWriteRegions(placement).includes(app.home);
  const mayBeFaint = hasLeftWorkers && areRegionApisSilent(placement, app.home);
  if (seen.length + workersWithFailedRead.length === 0 && !mayBeFaint) return undefined;

  const { operations } = await loadOperationsBackTo(ledger, name);
  const move = findIntentHolder(operations);
  if (move === undefined || operations.some((other) => other !== move && isMoveUnderWay(other))) return undefined;
  // People have separated the databases since the failback, and the two-writers alert asks which one to keep.
  if (!isMoveFromHome(move.plan) && findPartedRegion(placement) !== undefined) return undefined;

  const workers = [
    ...seen,
    ...listUnconfirmedStops(move, operations).filter((worker) => workersWithFailedRead.includes(worker)),
  ];
  const isFaint = workers.length === 0 && mayBeFaint && move === findFenceHolder(operations);
  if (isFaint) workers.push(...(await listWorkersOfFaintHome(app, move)));
  if (workers.length === 0) return undefined;

  const { from, to } = move.plan;
  const workersRegion = getWriterRegion(placement) ?? getRunningRegion(app, operations, placement);
  const region = workersRegion === from ? to : from;
  const lossText =
    region === from && isStandbyDetachedBy(move) ? ', and what they write to the old database is lost' : '';
  return {
    headline: `${name} may run workers in both regions`,
    body: `Jobs may run twice${lossText}. ${region} answers, but Muster cannot stop these workers there: ${workers.join(', ')}. Stop them another way if you can.`,
    grace_s: FAILED_STOP_GRACE_S,
    isFaint,
  };
}

/** Pages when workers may run in both regions, and Muster cannot stop them. */
export async function watchWorkers(target: WatchTarget, placement: Placement): Promise<void> {
  const { ledger, name } = target;
  const alert = (await describeLeftWorkers(target, placement)) ?? (await describeUnstoppedWorkers(target, placement));
  if (alert === undefined) return;

  const stream = ledger.watch(`${name}/workers`);
  const record = async (data: AlertProgress): Promise<void> =>
    void (await ledger.append(stream, () => ({ type: 'workers-told', by: 'muster', data })));
  const event = (await ledger.readNewest(stream, 1))[0]?.event;
  const restart = { since: placement.at, isPosted: false, isPaged: false };
  if (event?.type !== 'workers-told') return record(restart);

  const progress = event.data;
  const age_s = secondsSince(progress.since, Date.now());
  const hasLapsed = !progress.isPosted && !progress.isPaged && secondsSince(event.at, Date.now()) > LAPSE_S;
  if ((hasLapsed && !alert.isFaint) || age_s >= ALERT_REPEAT_S) return record(restart);
  if (progress.isPosted && progress.isPaged) return;
  if (age_s < alert.grace_s) return record(progress);
  await raiseAlert(target, { name: 'workers', headline: alert.headline, body: alert.body }, progress, record);
}
