import type { ApplicationConfig } from '../base/config/schema.ts';
import { getPropagationTime_s } from '../engine/fence/lift.ts';
import { formatResource } from '../engine/format/resources.ts';
import { getIntent, hasMoved, isMoving } from '../engine/intent.ts';
import type { EventData } from '../engine/ledger.ts';
import type { Operation } from '../engine/operation.ts';
import { isWorker } from '../plan/capacity-calls.ts';
import { getRegion, listUserRegions, type Placement } from '../plan/placement.ts';
import { formatCommand } from '../plan/requests.ts';
import { findExternalMove, type GuardFacts, getWriterRegion, isRefusedByGuard } from '../steps/guard.ts';
import { hasRecordsLeft } from '../steps/switch-traffic/moved.ts';

type Workers = Pick<ApplicationConfig, 'services' | 'workers'>;
type BlockedIntent = EventData['intent-blocked'];

/** Returns those of the workers that are switched on in a region. Tasks that were told to stop do not count. */
function listActiveWorkers(placement: Placement, region: string, { services, workers }: Workers): Workers {
  const regionPlacement = getRegion(placement, region);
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
export function findDuplicateWorkers(facts: GuardFacts): (Workers & { readonly region: string }) | undefined {
  const { app, placement } = facts;
  const inBothRegions = listActiveWorkers(placement, app.home, listActiveWorkers(placement, app.standby, app));
  const kept = chooseWorkersRegion(facts);
  if (countWorkers(inBothRegions) === 0 || (kept !== app.home && kept !== app.standby)) return undefined;
  return { ...inBothRegions, region: kept === app.home ? app.standby : app.home };
}

/** A move that runs decides. Otherwise workers belong to the writer, or without one to the users. */
function chooseWorkersRegion({ holder, placement, running }: GuardFacts): string | null | undefined {
  if (running !== undefined && isMoving(running))
    return running.abort === undefined ? getIntent(running).workers : null;
  const writer = getWriterRegion(placement);
  if (writer !== undefined) return writer;
  const [users, ...more] = listUserRegions(placement);
  const isUnsettled = more.length > 0 || (holder !== undefined && hasRecordsLeft(holder));
  return isUnsettled ? holder && getIntent(holder).workers : users;
}

const formatMoveCommand = (region: string, name: string, { home }: ApplicationConfig): string =>
  formatCommand(region === home ? 'failback' : 'promote', name);

/**
 * Returns the message about a move outside Muster, or undefined if there is none. Its command makes users follow the
 * writer. `stopped` are the workers that Muster has just stopped. Pure.
 */
export function describeExternalMove(name: string, facts: GuardFacts, stopped?: Workers): BlockedIntent | undefined {
  const { app, holder, placement } = facts;
  const move = findExternalMove(facts);
  const writer = getWriterRegion(placement);
  if (holder === undefined || move === undefined || writer === null) return undefined;
  const isWhole = writer === undefined || move.moved.length === 2;
  const what = isWhole
    ? `${name} was`
    : move.moved[0] === 'writer'
      ? `The writer of ${name} was`
      : `Users of ${name} were`;
  const { workers: region } = getIntent(holder);
  const working = listActiveWorkers(placement, region, app);
  const state = stopped !== undefined && countWorkers(stopped) >= countWorkers(working) ? 'are stopped' : 'still run';
  const workers =
    countWorkers(working) > 0 && (writer ?? move.to) === move.to ? ` Its workers in ${region} ${state}.` : '';
  const command = formatMoveCommand(writer ?? move.to, name, app);
  return { cause: 'moved', command, says: `${what} moved to ${move.to} outside Muster.${workers}` };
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
  const all = [undone, home.restored, home.scaledIn].flatMap((adjustments) => {
    const age_s = adjustments === undefined ? 0 : (now_ms - Date.parse(adjustments.at)) / 1000;
    return age_s > getPropagationTime_s(app) ? (adjustments?.left.filter(isRefusedByGuard) ?? []) : [];
  });
  const refused = all.find(({ why }) => why.code !== 'deferred');
  if (refused === undefined || home.blocked !== undefined || !('says' in refused.why)) return undefined;
  const { region, why } = refused;
  const names = all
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
