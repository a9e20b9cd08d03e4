import { getHostToResolve, listRecordNames } from '../../core/aws/alias.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { restartsTasks } from '../../core/config/task-restart.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isRestartAwaited } from '../../core/steps/restart-tasks/definition.ts';
import type { Rds } from '../../simulator/aws/services/rds/rds.ts';
import { firstAnswered } from '../../simulator/aws/services/route-53/answers.ts';
import type { Application } from '../application/application.ts';
import { firstServedWrite } from '../application/user.ts';
import { groupsWithTasks, type RunningApplication } from '../world/applications.ts';
import { getDatabaseId } from '../world/databases.ts';
import { getComputeKind } from '../world/kinds/compute.ts';
import { waysIn } from '../world/origin.ts';
import { CHECKED_EVERY_S } from '../world/seed-services.ts';
import type { World } from '../world/world.ts';
import { type Span, total_ms, union, without } from './spans.ts';

/** The true figures of this seed, which the simulator knows and Muster cannot measure. */
export interface Truth {
  /** Seconds from the disaster (or the command) to the first successful write of a user behind a configured resolver. */
  readonly rto_s: number | null;
  /** Commits that the new writer never got, in seconds of writing. */
  readonly loss_s: number | null;
  /** The fastest possible run after the approval, with the durations that this seed drew. */
  readonly lowerBound_s: number | null;
}

/** Polls every second to record when the standby reaches its capacity. That time cannot be determined afterwards. */
export function watchCapacity(
  world: World,
  running: RunningApplication,
): { readonly upAt_ms: () => number | undefined } {
  let up: number | undefined;
  const look = (): void => {
    if (capacityIsUp(running)) up = world.clock.now_ms();
    else world.clock.after(1_000, look);
  };
  look();
  return { upAt_ms: () => up };
}

export function capacityIsUp({ config: app, services }: Pick<RunningApplication, 'config' | 'services'>): boolean {
  const { ecs, groups, elb } = services;
  return app.services.every((service) => {
    // A service that does not exist never starts.
    if (service.kind === 'ecs' && !ecs.isActive(app.standby, service.standby.cluster, service.standby.service))
      return true;
    const running =
      service.kind === 'ec2'
        ? groups.runningInstances(app.standby, service.standby.group)
        : getComputeKind(service)
            .listTargets({ config: app, services }, service, 'standby')
            .map((id) => ({ id, units: 1 }));
    const behind = groupsWithTasks(service, 'standby', app.standby, services);
    const healthy = behind.flatMap((arn) => elb.healthyTargets(arn));
    const up = running.filter(({ id }) => behind.length === 0 || healthy.includes(id));
    const enough = (service.active.desired * app.enough_percent) / 100;
    return up.reduce((sum, { units }) => sum + units, 0) >= enough;
  });
}

export function measure(
  world: World,
  running: RunningApplication,
  operation: Operation | undefined,
  zero_ms: number,
  upAt_ms: number | undefined,
): Truth {
  const { config: app, application } = running;
  const { database } = app;
  const until_ms = world.clock.now_ms();
  const [resolver = ''] = app.verify.resolvers;
  const user = { application, host: getHostToResolve(app), resolve: world.route53.resolverAnswer };
  const moved = operation?.steps.get('verify')?.status === 'done';
  const from_ms = world.environment.regionServes(app.home)
    ? firstOutage_ms(user, resolver, zero_ms, until_ms)
    : zero_ms;
  const write = moved ? firstServedWrite(user, { resolver, after_ms: from_ms, until_ms }) : undefined;
  return {
    rto_s: write === undefined ? null : seconds(write.at_ms - zero_ms),
    loss_s: database.kind === 'none' || !moved ? null : seconds(lost_ms(running, getDatabaseId(database))),
    lowerBound_s: operation === undefined || !moved ? null : lowerBound_s(world, running, operation, upAt_ms),
  };
}

interface LossLinks {
  /** Defaults to `application` alone. */
  readonly entrances?: readonly Pick<LossLinks, 'application'>[];
  readonly application: Pick<Application, 'regions' | 'servedBy'>;
  readonly services: { readonly rds: Pick<Rds, 'writerChanges' | 'heldBy'> };
}

/**
 * Returns the writes that users believe are stored and that the newest writer's volume lacks, in milliseconds of
 * serving.
 *
 * It counts every write, at any time and by either region's tasks, also after a move that left two writers. If both
 * regions' tasks write to one database at once, that time counts once.
 */
export const lost_ms = (links: LossLinks, globalCluster: string): number =>
  total_ms(listLostSpans(links, globalCluster));

/** Returns the times that `lost_ms` counts, each with the region whose database took the writes. */
export function listLostSpans(
  { application, entrances = [{ application }], services }: LossLinks,
  globalCluster: string,
): readonly (Span & { readonly writer: string })[] {
  const survivor = services.rds.writerChanges(globalCluster).at(-1)?.toArn;
  if (survivor === undefined) return [];
  const held = services.rds.heldBy(survivor);
  return application.regions.flatMap(({ region }) => {
    const kept: Span[] = held.filter(({ clusterArn }) => clusterArn.split(':')[3] === region);
    const served = union(entrances.flatMap((one) => one.application.servedBy(region)));
    return without(served, kept).map((span) => ({ ...span, writer: region }));
  });
}

/** In a planned move users are served until the writer moves: what counts is the first write served by the standby. */
function firstOutage_ms(
  user: Parameters<typeof firstServedWrite>[0],
  resolver: string,
  zero_ms: number,
  until_ms: number,
): number {
  let last_ms = zero_ms;
  for (let at_ms = zero_ms; at_ms <= until_ms; at_ms += 1_000) {
    const address = user.resolve(resolver, user.host, 'A', at_ms).records.find((record) => record.type === 'A')?.data;
    const region = address && user.application.regionOf(address, at_ms);
    if (region === user.application.regions[1]?.region) return at_ms;
    last_ms = at_ms;
  }
  return last_ms;
}

/**
 * Returns the shortest possible time for a move, with the durations that this seed drew.
 *
 * The ideal order is the fence of a home that answers, then the database and the capacity in parallel, then the
 * traffic. If users may travel early (core/steps/early-traffic/early.ts), the traffic waits only for the capacity. Replaced tasks and the
 * minimum of the verification come last.
 */
function lowerBound_s(
  world: World,
  running: RunningApplication,
  operation: Operation,
  upAt_ms: number | undefined,
): number {
  const { config: app } = running;
  const votedAt_ms = Date.parse(
    operation.rounds.findLast((r) => r.decision?.outcome === 'approved')?.decision?.at ?? '',
  );
  const { forced } = operation.plan;
  // Nothing waits for the fence of a home that is lost.
  const fence_s = forced && operation.facts.verdict !== 'lost' ? fenceTook_s(operation, votedAt_ms) : 0;
  const capacity_s = upAt_ms === undefined ? 0 : Math.max(0, seconds(upAt_ms - votedAt_ms));
  // A switchover waits for the instance as it does for the capacity.
  const instance_s = instanceWait_s(world, operation, votedAt_ms);
  const scale_s = forced ? capacity_s : Math.max(capacity_s, instance_s);
  const database_s = (forced ? instance_s : 0) + databaseDrawn_s(world, running, operation);
  const { inARow, every_s } = app.verify;
  const led_s = propagation_s(world, running, operation);
  const told_s = toldAfter_s(running, operation);
  const replaced = replaced_s(world, app, operation);
  const verify_s = (inARow - 1) * every_s;
  if ((operation.steps.get('early-traffic')?.acts.length ?? 0) > 0) {
    const ready_s = database_s + Math.max(replaced, told_s);
    // A planned move scales out before it switches over. Traffic stays while AWS may still refuse the switchover.
    const verified_s = seconds(world.environment.drawn('rds.switchover-verify').at(-1) ?? 0);
    const all_s = forced ? Math.max(ready_s, scale_s + led_s) : scale_s + Math.max(ready_s, verified_s + led_s);
    // Behind a page, users are there before the global writer endpoint leads to the new writer. No write is served until then.
    const isGlobal = app.database.kind === 'aurora-global' && app.database.writesThrough === 'global';
    const endpoint_s = isGlobal ? seconds(world.environment.drawn('rds.global-dns').at(-1) ?? 0) : 0;
    return round(fence_s + Math.max(all_s + verify_s, database_s + endpoint_s));
  }
  const both_s = forced ? Math.max(database_s, scale_s) : scale_s + database_s;
  return round(fence_s + both_s + replaced + Math.max(led_s, told_s) + verify_s);
}

/**
 * How long the tasks took to start that replace those from before the promotion. Tasks that were begun in the same instant
 * started together; a service whose tasks can only be stopped one by one has each wait for the one before.
 */
function replaced_s(world: World, app: ApplicationConfig, operation: Operation): number {
  const promotedAt = operation.steps.get('promote-database')?.endedAt;
  if (!restartsTasks(app) || !isRestartAwaited(app, operation) || promotedAt === undefined) return 0;
  const took = app.services.map((service) => {
    if (service.kind !== 'ecs') return 0;
    const { cluster, service: name, targetGroupArn } = service.standby;
    const batches = new Map<number, number>();
    for (const task of world.services.ecs.runningTasks(app.standby, cluster, name)) {
      if (task.created_ms < Date.parse(promotedAt)) continue;
      const start_ms = task.started_ms - task.created_ms;
      batches.set(task.created_ms, Math.max(batches.get(task.created_ms) ?? 0, start_ms));
    }
    const checked_s = targetGroupArn === undefined ? 0 : CHECKED_EVERY_S;
    return [...batches.values()].reduce((sum_s, start_ms) => sum_s + seconds(start_ms) + checked_s, 0);
  });
  return Math.max(0, ...took);
}

/** From the promotion until a person gave the application its new database address, where one had to. */
function toldAfter_s(running: RunningApplication, operation: Operation): number {
  const told_ms = running.databaseEndpointUsedAt_ms();
  const promotedAt = operation.steps.get('promote-database')?.endedAt;
  return told_ms === undefined || promotedAt === undefined ? 0 : seconds(told_ms - Date.parse(promotedAt));
}

/** From the approval until the instance of a headless standby is available. */
function instanceWait_s({ calls, environment }: World, { plan }: Operation, votedAt_ms: number): number {
  const created = calls.findLast(({ action, outcome }) => action === 'CreateDBInstance' && outcome === 'ok');
  if (plan.database.addInstance?.when !== 'before-move' || created === undefined) return 0;
  return Math.max(0, seconds(created.at_ms + (environment.drawn('rds.create-instance').at(-1) ?? 0) - votedAt_ms));
}

/** A home that answers is fenced when its tasks have stopped, or the bound is over. */
const FENCED_WITHIN_S = 15;

function fenceTook_s({ steps }: Operation, votedAt_ms: number): number {
  const step = steps.get('fence');
  const own_s = step?.endedAt === undefined ? 0 : seconds(Date.parse(step.endedAt) - Date.parse(step.startedAt));
  // The step itself fences home before the fallback of a switchover. If AWS refused the first call, Muster did not wait
  // for the fence.
  const acted =
    steps
      .get('promote-database')
      ?.acts.filter(({ act, at }) => act.kind !== 'create-instance' && Date.parse(at) >= votedAt_ms) ?? [];
  const call = acted.find(({ acceptedAt, refusedAt }) => acceptedAt !== undefined && refusedAt === undefined);
  const before_s = call === undefined ? 0 : seconds(Date.parse(call.at) - Date.parse(acted[0]?.at ?? call.at));
  return Math.min(FENCED_WITHIN_S, Math.max(own_s, before_s));
}

function databaseDrawn_s(world: World, running: RunningApplication, operation: Operation): number {
  const { method } = operation.plan.database;
  const drawn = (name: string): number => world.environment.drawn(`rds.${name}`).at(-1) ?? 0;
  if (running.config.database.kind === 'rds-replica' && method !== 'adopt') {
    return heldUp_s(operation) + seconds(drawn('promote-replica'));
  }
  switch (method) {
    // Over when the target is the writer.
    case 'switchover':
      return seconds(drawn(method));
    case 'failover':
      return (
        givenUp_s(running, operation) + retried_s(running, operation) + tookAws_s(running, operation, drawn(method))
      );
    case 'detach':
      return seconds(Math.max(drawn('detach'), drawn('detach-leave')));
    case 'adopt':
      return adopted_s(running, operation);
    default:
      return 0;
  }
}

/** How long a replica's promotion could not begin: the tasks drained and CloudWatch had no proof, or AWS refused it. */
function heldUp_s({ plan, steps }: Operation): number {
  const acted = steps.get('promote-database')?.acts ?? [];
  const since = plan.forced
    ? acted.find(({ refusedAt }) => refusedAt !== undefined)?.at
    : steps.get('fence')?.acts[0]?.at;
  const acceptedAt = acted.findLast((call) => call.acceptedAt !== undefined)?.acceptedAt;
  return since === undefined || acceptedAt === undefined ? 0 : seconds(Date.parse(acceptedAt) - Date.parse(since));
}

/** From the call that AWS took until the writer moved: as drawn, or longer where it hung. */
function tookAws_s({ services }: RunningApplication, { plan, steps }: Operation, drawn_ms: number): number {
  if (plan.database.method === 'none') return 0;
  const change = services.rds.writerChanges(plan.database.globalCluster).at(-1);
  const took = steps.get('promote-database')?.acts.findLast((act) => act.acceptedAt !== undefined);
  const real_ms =
    change === undefined || took?.acceptedAt === undefined ? 0 : change.at_ms - Date.parse(took.acceptedAt);
  return seconds(Math.max(drawn_ms, real_ms));
}

/** A failover that AWS took back: until it had done so, and until people then said to call it again. */
function retried_s({ services }: RunningApplication, operation: Operation): number {
  const step = operation.steps.get('promote-database');
  if (step?.lastCancellation === undefined || step.resumedAt === undefined) return 0;
  const failed = services.rds.events().findLast((event) => event.id === 'RDS-EVENT-0239');
  const thought_ms = Date.parse(step.resumedAt) - Date.parse(step.lastCancellation.at);
  return failed === undefined ? 0 : seconds(Math.max(0, failed.at_ms - approvedAt_ms(operation) + thought_ms));
}

/** Returns how long a failover that was begun outside Muster still took after the approval. */
function adopted_s({ config: { database }, services }: RunningApplication, operation: Operation): number {
  if (database.kind === 'none' || operation.plan.database.method !== 'adopt') return 0;
  const change = services.rds.writerChanges(getDatabaseId(database)).at(-1);
  return change === undefined ? 0 : Math.max(0, seconds(change.at_ms - approvedAt_ms(operation)));
}

const approvedAt_ms = ({ rounds }: Operation): number =>
  Date.parse(rounds.findLast((r) => r.decision?.outcome === 'approved')?.decision?.at ?? '');

/** Aurora takes no failover before it has given up a switchover of its own. */
function givenUp_s({ services }: RunningApplication, operation: Operation): number {
  const cancelled = services.rds.events().findLast((event) => event.id === 'RDS-EVENT-0186');
  return cancelled === undefined ? 0 : Math.max(0, seconds(cancelled.at_ms - approvedAt_ms(operation)));
}

/**
 * Returns the seconds from the traffic switch (flag or record) until every configured resolver resolves every name to
 * the standby.
 */
export function propagation_s(
  world: World,
  { application, config: app, entrances }: RunningApplication,
  operation: Operation,
): number {
  const switchedAt = switched(operation);
  if (switchedAt === undefined) return 0;
  const after_ms = Date.parse(switchedAt);
  const { trafficSwitch } = application;
  if (trafficSwitch !== undefined) {
    const instants = [after_ms, ...trafficSwitch.listInstants().filter((at_ms) => at_ms > after_ms)];
    return seconds((instants.find((at_ms) => trafficSwitch.findRegion(at_ms) === app.standby) ?? after_ms) - after_ms);
  }
  const instants = entrances.flatMap((one) => {
    const { view, resolvers, data } = waysIn(world.route53.view, one.application, app.standby, app.verify.resolvers);
    return listRecordNames(one.config.traffic).flatMap((name) => {
      const wanted = {
        name: getHostToResolve(one.config, name),
        type: 'A',
        data,
        after_ms,
        until_ms: world.clock.now_ms(),
      };
      return resolvers.map((resolver) => firstAnswered(view, resolver, wanted) ?? after_ms);
    });
  });
  return seconds(Math.max(...instants) - after_ms);
}

/** Returns when Muster routed users away. */
const switched = ({ steps }: Operation): string | undefined =>
  (steps.get('early-traffic')?.acts[0] ?? steps.get('switch-traffic')?.acts[0])?.at;

const seconds = (ms: number): number => round(ms / 1000);
export const round = (value: number): number => Math.round(value * 1000) / 1000;
