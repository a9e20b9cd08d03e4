import type { ApplicationConfig } from '../base/config/schema.ts';
import { getPropagationTime_s } from '../engine/fence/lift.ts';
import { formatResource } from '../engine/format/resources.ts';
import { getIntent, hasMoved, isMoving } from '../engine/intent.ts';
import type { EventData } from '../engine/ledger.ts';
import type { Operation } from '../engine/operation.ts';
import type { RecordedPlacement } from '../engine/placement-history.ts';
import { isWorker } from '../plan/capacity-calls.ts';
import { getRegionPlacement, listUserRegions, type Placement } from '../plan/placement.ts';
import { formatCommand } from '../plan/requests.ts';
import {
  findExternalMove,
  type GuardFacts,
  getWriterRegion,
  isRefusedByGuard,
  PARTIAL_MOVE_GRACE_S,
} from '../steps/guard.ts';
import { findInterruption } from '../steps/interruption.ts';
import { hasRecordsLeft } from '../steps/switch-traffic/moved.ts';

type Workers = Pick<ApplicationConfig, 'services' | 'workers'>;
type BlockedIntent = EventData['intent-blocked'];

/** Returns those of the workers that are switched on in a region. Tasks that were told to stop do not count. */
function listActiveWorkers(placement: Placement, region: string, { services, workers }: Workers): Workers {
  const regionPlacement = getRegionPlacement(placement, region);
  return {
    services: services.filter((service) => {
      const observed = regionPlacement.services[service.name];
      return isWorker(service) && observed?.known === true && observed.value.desired > 0;
    }),
    workers: workers.filter(({ name }) => {
      const observed = regionPlacement.workers[name];
      return observed?.known === true && observed.value.isEnabled;
    }),
  };
}

const countWorkers = ({ services, workers }: Workers): number => services.length + workers.length;

/** Returns the workers that run in both regions and where to stop them, or undefined if there is nothing to stop. Pure. */
function findDuplicateWorkers(facts: GuardFacts): (Workers & { readonly region: string }) | undefined {
  const { app, placement } = facts;
  const inBothRegions = listActiveWorkers(placement, app.home, listActiveWorkers(placement, app.standby, app));
  const keptRegion = chooseWorkersRegion(facts);
  if (countWorkers(inBothRegions) === 0 || (keptRegion !== app.home && keptRegion !== app.standby)) return undefined;
  return { ...inBothRegions, region: keptRegion === app.home ? app.standby : app.home };
}

/**
 * Returns the workers to stop, and where. Those of the region that people have left stop also if they run only there, but
 * only until Muster has posted the move: people may want them. Pure.
 */
export function findWorkersToStop(facts: GuardFacts): ReturnType<typeof findDuplicateWorkers> {
  const { app, holder, placement, running } = facts;
  if (holder === undefined || running !== undefined || holder.home.blocked?.cause === 'moved' || !isWholeMove(facts))
    return findDuplicateWorkers(facts);
  const { workers: region } = getIntent(holder);
  const leftBehind = listActiveWorkers(placement, region, app);
  return countWorkers(leftBehind) === 0 ? undefined : { ...leftBehind, region };
}

/** Returns whether people have moved the users, and the writer if there is one. */
const isWholeMove = (facts: GuardFacts): boolean =>
  findExternalMove(facts)?.moved.length === (facts.placement.writer === undefined ? 1 : 2);

/** Returns whether a move outside Muster is half done, and the watch has not seen it so for long. Pure. */
export function mayMoveGoOn(facts: GuardFacts, recorded: RecordedPlacement | undefined, now_ms: number): boolean {
  if (recorded === undefined || findExternalMove(facts) === undefined || isWholeMove(facts)) return false;
  return (
    now_ms - Date.parse(recorded.outage?.since ?? recorded.placement.at) < PARTIAL_MOVE_GRACE_S * 1000 ||
    findExternalMove({ ...facts, placement: recorded.placement }) === undefined
  );
}

/** A move that runs decides, unless it was interrupted. Otherwise workers belong to the writer, or without one to the users. */
function chooseWorkersRegion({ holder, placement, running }: GuardFacts): string | null | undefined {
  const moving = running !== undefined && isMoving(running) ? running : undefined;
  const deciding = moving ?? holder;
  const interruption = deciding && findInterruption(deciding, placement.at);
  if (moving !== undefined && interruption === undefined)
    return moving.abort === undefined ? getIntent(moving).workers : null;
  const writer = getWriterRegion(placement);
  const [users, ...otherRegions] = listUserRegions(placement);
  if (interruption !== undefined) {
    if (moving !== undefined && interruption.sign === undefined) return null;
    return writer === undefined && otherRegions.length === 0 ? users : writer;
  }
  if (writer !== undefined) return writer;
  const isUnsettled = otherRegions.length > 0 || (holder !== undefined && hasRecordsLeft(holder));
  return isUnsettled ? holder && getIntent(holder).workers : users;
}

const formatMoveCommand = (region: string, name: string, { home }: ApplicationConfig): string =>
  formatCommand(region === home ? 'failback' : 'promote', name);

/**
 * Returns the message about a move outside Muster, or undefined if there is none. Its command makes users follow the
 * writer. `stopped` are the workers that Muster has just stopped. Pure.
 */
export function describeExternalMove(
  name: string,
  facts: GuardFacts,
  stoppedWorkers?: Workers,
): BlockedIntent | undefined {
  const { app, holder, placement } = facts;
  const move = findExternalMove(facts);
  const writer = getWriterRegion(placement);
  if (holder === undefined || move === undefined || writer === null) return undefined;
  const subject = isWholeMove(facts)
    ? `${name} was`
    : move.moved[0] === 'writer'
      ? `The writer of ${name} was`
      : `Users of ${name} were`;
  const { workers: region } = getIntent(holder);
  const activeWorkers = listActiveWorkers(placement, region, app);
  const state =
    countWorkers(activeWorkers) <= (stoppedWorkers === undefined ? 0 : countWorkers(stoppedWorkers))
      ? 'are stopped'
      : 'still run';
  const wereStopped = holder.home.fenceActs.some(({ change, runsTwice }) => runsTwice && change.region === region);
  const hasWorkers = wereStopped || countWorkers(activeWorkers) > 0;
  const workers = hasWorkers && (writer ?? move.to) === move.to ? ` Its workers in ${region} ${state}.` : '';
  const command = formatMoveCommand(writer ?? move.to, name, app);
  return { cause: 'moved', command, says: `${subject} moved to ${move.to} outside Muster.${workers}` };
}

/**
 * Returns the message about a change that the guard has refused for longer than users need to travel, or undefined if
 * there is none or people were told. Pure.
 */
export function describeGuardRefusal(
  operation: Operation,
  facts: GuardFacts,
  now_ms: number,
): BlockedIntent | undefined {
  const { app } = facts;
  const { application, home, undone } = operation;
  const guardRefusals = [undone, home.restored, home.scaledIn].flatMap((adjustments) => {
    const age_s = adjustments === undefined ? 0 : (now_ms - Date.parse(adjustments.at)) / 1000;
    return age_s > getPropagationTime_s(app) ? (adjustments?.left.filter(isRefusedByGuard) ?? []) : [];
  });
  const refused = guardRefusals.find(({ why }) => why.code !== 'deferred');
  if (refused === undefined || home.blocked !== undefined || !('says' in refused.why)) return undefined;
  const { region, why } = refused;
  const names = guardRefusals
    .flatMap((adjustment) => (adjustment.region === region ? [formatResource(adjustment.resource)] : []))
    .join(', ');
  // The move has a message of its own.
  if (why.code === 'moved') return undefined;
  const isInUse = why.code === 'users-there' || why.code === 'writer-there';
  const to = isInUse ? chooseDestination(region, facts) : undefined;
  return {
    cause: 'refused',
    command: to === undefined ? `/dr status ${application}` : formatMoveCommand(to, application, app),
    says: `Muster does not roll back ${application} in ${region} (${names}), because ${why.says}.`,
  };
}

/** Returns where a move would put an application that is found in this region, or undefined if it needs none. */
function chooseDestination(region: string, { holder, placement }: GuardFacts): string | undefined {
  const writer = getWriterRegion(placement);
  if (writer === region) return region;
  // A move that ended half-way has taken the writer along, and users have to follow it.
  if (holder !== undefined && !hasMoved(holder) && getIntent(holder).writer === writer) return writer ?? undefined;
  // Latency and geolocation records send users to both regions every day.
  return listUserRegions(placement).length > 1 ? undefined : region;
}
