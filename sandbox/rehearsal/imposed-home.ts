import { toEvents } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import { orientAppForMove } from '../../core/plan/direction.ts';
import { DISCONNECT_TIMEOUT_MINUTES, IDLE_BEFORE_DELETE_MINUTES } from '../../core/steps/delete-stale/stale.ts';
import { CACHE_PROMOTION_MS } from '../../simulator/aws/services/elasticache.ts';
import type { RunningApplication } from '../world/applications.ts';
import { getSyncedBelow_ms } from '../world/databases.ts';
import type { World } from '../world/world.ts';
import { capacityIsUp, propagation_s, round } from './measure.ts';
import { type Span, total_ms, union } from './spans.ts';

/** When something of home began to be so; asked for an instant before or after. */
type Since = (at_ms: number) => number | undefined;

/** The history of the home region's true state, sampled every second. */
export interface HomeWatch {
  /** When home had the capacity to serve its users. */
  readonly up: Since;
  /** When home's database was in sync with the writer, within the limit in muster.yaml. */
  readonly inStep: Since;
  /** When home's database was available and had no client connections. */
  readonly unused: Since;
}

export function watchHome(world: World, running: RunningApplication): HomeWatch {
  const { config: app, services } = running;
  const { database } = app;
  const atHome = orientAppForMove(app, { from: app.standby });
  // Workers start after the fence, and users do not need them.
  const forUsers = atHome.services.filter((service) => !isWorkerService(service));
  const home = { ...running, config: { ...atHome, services: forUsers } };
  const inRds = (holds: (pair: Exclude<typeof database, { kind: 'none' }>) => boolean) => (): boolean =>
    database.kind !== 'none' && holds(database);
  const up = watched(() => capacityIsUp(home));
  const inStep = watched(
    inRds((pair) => (services.rds.lagOf_ms(app.home, pair.home) ?? Number.POSITIVE_INFINITY) < getSyncedBelow_ms(pair)),
  );
  const unused = watched(
    inRds(({ home }) => services.rds.acceptsReads(app.home, home) && services.rds.clientsOf(app.home, home) === 0),
  );
  const look = (): void => {
    for (const one of [up, inStep, unused]) one.look(world.clock.now_ms());
    world.clock.after(1_000, look);
  };
  look();
  return { up: up.since, inStep: inStep.since, unused: unused.since };
}

/**
 * `since` returns since when the condition held at an instant, or when it next became true. It returns undefined if it
 * never did.
 */
function watched(holds: () => boolean): { readonly look: (now_ms: number) => void; readonly since: Since } {
  const seen: { readonly at_ms: number; readonly held: boolean }[] = [];
  return {
    look: (now_ms) => {
      const held = holds();
      if (seen.at(-1)?.held !== held) seen.push({ at_ms: now_ms, held });
    },
    since: (at_ms) => {
      const before = seen.findLast((one) => one.at_ms <= at_ms);
      return before?.held === true ? before.at_ms : seen.find((one) => one.at_ms > at_ms && one.held)?.at_ms;
    },
  };
}

const at = (iso: string | undefined): number => Date.parse(iso ?? '');

/** Returns the seconds from the request to the end of the `verify` step. */
export const took_s = ({ request: { requestedAt }, steps }: Operation): number =>
  Math.max(0, (at(steps.get('verify')?.endedAt) - at(requestedAt)) / 1000);

/**
 * Returns the time that AWS, people and Muster's safety rules impose on a failback, in seconds.
 *
 * Until home is in step with the writer, this is the time in which an approval or a pause was open, AWS was at work, or
 * a rule required a wait. Overlapping waits count once.
 *
 * After that, it is the time for approvals and pauses, the start of home's tasks, the end of the standby's workers, the
 * switchover, the promotion of caches beside the switch of event source mappings, the routing of users, and the
 * minimum of the verification.
 */
export function imposed_s(world: World, running: RunningApplication, operation: Operation, home: HomeWatch): number {
  const { config: app } = running;
  const { steps } = operation;
  const inStep_ms = at(steps.get('await-sync')?.endedAt ?? steps.get('scale-out')?.startedAt);
  const people = asked(world, operation);
  const waits = [...people, ...awsWork(running, operation), ...rules(running, operation, home)];
  const until = within(waits, { from_ms: at(operation.request.requestedAt), to_ms: inStep_ms });
  const after = within(people, { from_ms: inStep_ms, to_ms: at(steps.get('verify')?.endedAt) });
  const scaled_ms = at(steps.get('scale-out')?.startedAt);
  const scale_ms = Math.max(0, (home.up(scaled_ms) ?? 0) - scaled_ms);
  const caches_s = steps.get('promote-caches')?.outcome === 'done' ? CACHE_PROMOTION_MS / 1000 : 0;
  const ready_s = Math.max(caches_s, measureMappingSwitch_s(world, running, operation));
  const moved_s = (switchover_s(world, operation) ?? 0) + ready_s + led_s(world, running, operation);
  const { inARow, every_s } = app.verify;
  return (
    (total_ms(until) + total_ms(after) + scale_ms + stopping_ms(operation)) / 1000 + moved_s + (inARow - 1) * every_s
  );
}

/** Until the standby's workers have stopped: AWS gives their tasks time for it. */
const stopping_ms = ({ steps }: Operation): number => {
  const fence = steps.get('fence');
  return fence?.outcome === 'done' ? at(fence.endedAt) - at(fence.startedAt) : 0;
};

/** Returns how long Lambda took to disable the standby's mappings and to enable home's. */
function measureMappingSwitch_s(world: World, { config: app }: RunningApplication, { steps }: Operation): number {
  const step = steps.get('switch-workers');
  if (step?.endedAt === undefined) return 0;
  const mappings = [app.home, app.standby].flatMap((region) => world.accounts.of(app).lambda.mappings(region));
  const spans = mappings.flatMap(({ transitions }) => transitions);
  return total_ms(within(spans, { from_ms: at(step.startedAt), to_ms: at(step.endedAt) })) / 1000;
}

const within = (spans: readonly Span[], { from_ms, to_ms }: Span): readonly Span[] =>
  union(spans.map((one) => ({ from_ms: Math.max(one.from_ms, from_ms), to_ms: Math.min(one.to_ms, to_ms) })));

/** Approvals, and pauses that a person ended. */
function asked(world: World, { id, rounds }: Operation): readonly Span[] {
  const events = toEvents(world.ledger().get(world.streams.op(id)) ?? []);
  const pauses = events.flatMap((event) => {
    if (event.type !== 'step-resumed') return [];
    const paused = events.findLast(
      (one) => one.seq < event.seq && one.type === 'step-paused' && one.data.step === event.data.step,
    );
    return paused === undefined ? [] : [{ from_ms: at(paused.at), to_ms: at(event.at) }];
  });
  const approvals = rounds.flatMap(({ askedAt, decision }) =>
    decision === undefined ? [] : [{ from_ms: at(askedAt), to_ms: at(decision.at) }],
  );
  return [...approvals, ...pauses];
}

const awsWork = ({ services }: RunningApplication, { request: { requestedAt } }: Operation): readonly Span[] =>
  [...services.rds.worked(), ...services.codebuild.worked()].filter(({ to_ms }) => to_ms > at(requestedAt));

/** CloudWatch has a data point of a minute when that is over, and a little later. */
const PUBLISHED_WITHIN_MS = 120_000;

/**
 * The waits that Muster's rules require, as CloudWatch shows them: no client uses the database to delete, and home is
 * in step.
 */
function rules({ config: app }: RunningApplication, { rounds, steps }: Operation, home: HomeWatch): readonly Span[] {
  if (app.database.kind === 'none') return [];
  const spans: Span[] = [];
  const deletion = steps.get('delete-stale');
  if (deletion?.outcome === 'done') {
    const from_ms = at(deletion.startedAt);
    const quiet_ms =
      (home.unused(from_ms) ?? Number.POSITIVE_INFINITY) + IDLE_BEFORE_DELETE_MINUTES * 60_000 + PUBLISHED_WITHIN_MS;
    spans.push({ from_ms, to_ms: Math.min(quiet_ms, from_ms + DISCONNECT_TIMEOUT_MINUTES * 60_000) });
  }
  const approved_ms = at(rounds[0]?.decision?.at);
  const inStep_ms = home.inStep(at(steps.get('recreate-home')?.endedAt));
  if (inStep_ms === undefined) return spans;
  const shown_ms = Math.max(approved_ms, inStep_ms + PUBLISHED_WITHIN_MS);
  const to_ms = shown_ms + app.database.syncedFor_minutes * 60_000;
  return [...spans, { from_ms: Math.max(approved_ms, inStep_ms), to_ms }];
}

/** Returns the time from the traffic change until every resolver answers with home. */
const led_s = (world: World, running: RunningApplication, operation: Operation): number =>
  propagation_s(world, { ...running, config: orientAppForMove(running.config, operation.plan) }, operation);

/** Returns the unavoidable write downtime after the switchover is called, or null if there was no switchover. */
export function cutOff_s(world: World, running: RunningApplication, operation: Operation): number | null {
  const moved_s = switchover_s(world, operation);
  if (moved_s === null) return null;
  // A replica's users are cut off from the fence on.
  if (running.config.database.kind === 'rds-replica') {
    return round(stopping_ms(operation) / 1000 + moved_s + led_s(world, running, operation));
  }
  // Tasks that write to their own region's cluster serve no one until users have followed the writer.
  if (running.databaseEndpointUsedAt_ms() !== undefined || running.writesThrough() === 'own-cluster')
    return round(moved_s + led_s(world, running, operation));
  return round(moved_s + getEndpointDelay_s(world));
}

/**
 * Returns how much longer than the switchover a write through the global endpoint can fail. Its name follows the writer
 * late, while the old writer still took writes in the switchover's first two phases.
 */
function getEndpointDelay_s({ environment }: World): number {
  const getLast_s = (name: string): number => (environment.drawn(`rds.${name}`).at(-1) ?? 0) / 1000;
  return Math.max(0, getLast_s('global-dns') - getLast_s('switchover-verify') - getLast_s('switchover-demote'));
}

/** Returns how long the simulated switchover took by itself, or null if there was none. */
export function switchover_s(world: World, { plan, steps }: Operation): number | null {
  if (plan.database.method !== 'switchover') return null;
  const isCalled = steps.get('promote-database')?.acts.some((act) => act.acceptedAt !== undefined) === true;
  const isReplica = plan.database.kind === 'rds-replica';
  const took_ms = world.environment.drawn(isReplica ? 'rds.promote-replica' : 'rds.switchover').at(-1) ?? 0;
  // A replica is promoted when CloudWatch shows that it has the last writes.
  const step = steps.get('promote-database');
  const proof_ms = isReplica ? Math.min(PUBLISHED_WITHIN_MS, at(step?.acts[0]?.at) - at(step?.startedAt)) : 0;
  return isCalled ? round((took_ms + proof_ms) / 1000) : null;
}
