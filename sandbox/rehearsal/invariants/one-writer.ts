import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { isMusters, NOTHING, named, type Rule, type Scene } from './rule.ts';
import { findMovedApplication, isPromotingReplica } from './truth.ts';

type WriterCall = FaultPoint & { readonly at_ms: number };

export const oneWriter: Rule = {
  name: 'one-writer',
  says: 'Muster never makes a second writer: a planned move leaves one, and home is not scaled up while the writer is elsewhere, but for a failback, an approved unfence, or users who cannot leave and whose writes reach the writer',
  begin: (scene) => {
    const last = new Map<string, WriterCall>();
    const told = new Set<string>();
    const promoted = new Map<RunningApplication, FaultPoint>();
    return (happened) => {
      if (happened.what === 'effect' && isMusters(happened.at) && movesWriter(happened.at)) {
        const at_ms = scene.world.clock.now_ms();
        last.set(String(happened.at.input['GlobalClusterIdentifier']), { ...happened.at, at_ms });
      }
      if (happened.what === 'effect' && isMusters(happened.at) && happened.at.action === 'PromoteReadReplica') {
        const running = findMovedApplication(scene.world, happened.at);
        const operation = running && scene.world.operation(scene.book.holderOf(running.name) ?? '');
        if (running !== undefined && operation?.plan.forced === false) promoted.set(running, happened.at);
      }
      return [
        ...twoWriters(scene, last, told),
        ...(happened.what === 'effect' ? writesBesideReplica(scene, promoted) : []),
        ...(happened.what === 'arrival' ? scaledUp(happened.at, scene) : []),
      ];
    };
  },
};

/** In this order, forced ones last: those lose data, people approved that, and Aurora's own fence may fail. */
const FORCED = ['FailoverGlobalCluster', 'RemoveFromGlobalCluster'];
const movesWriter = ({ service, action }: FaultPoint): boolean =>
  service === 'rds' && ['SwitchoverGlobalCluster', ...FORCED].includes(action);

/** Both clusters of an application take writes, and Muster's last move of it was no forced one. */
function twoWriters({ world }: Scene, last: Map<string, WriterCall>, told: Set<string>): readonly string[] {
  if (last.size === 0) return NOTHING;
  return world.applications.flatMap(({ name, config: { database, home, standby }, services: { rds } }) => {
    if (database.kind !== 'aurora-global') return [];
    const by = last.get(database.globalCluster);
    if (by === undefined || told.has(name)) return [];
    const change = rds.writerChanges(database.globalCluster).at(-1);
    // A cluster that is detached from a lost region leaves a writer behind, whatever Muster had called before.
    const isRegionLost = [home, standby].some((region) => !world.environment.regionServes(region));
    if (change?.how === 'detach' && change.at_ms > by.at_ms && isRegionLost) {
      last.delete(database.globalCluster);
      return [];
    }
    const isForced =
      FORCED.includes(by.action) && (by.action !== 'FailoverGlobalCluster' || by.input['AllowDataLoss'] === true);
    if (isForced || !rds.acceptsWrites(home, database.home) || !rds.acceptsWrites(standby, database.standby)) return [];
    // People have forced a move since then, and Aurora's fence of the old writer is best effort.
    if (change?.how === 'failover' && by.action === 'SwitchoverGlobalCluster') return [];
    told.add(name);
    return [`${name}: both ${home} and ${standby} take writes after ${named(by)}, which was to lose nothing`];
  });
}

/** A replica's source stays writable. So from a planned promotion's call until its end, no task may serve there, unless people force it. */
function writesBesideReplica({ world, book }: Scene, promoted: Map<RunningApplication, FaultPoint>): readonly string[] {
  return [...promoted].flatMap(([running, by]) => {
    const { home, standby } = running.config;
    const left = by.region === home ? standby : home;
    const isWriting = running.application.write(left).served;
    if (isWriting || !isPromotingReplica(running)) promoted.delete(running);
    const holder = isWriting ? world.operation(book.holderOf(running.name) ?? '') : undefined;
    const isForcedThere = holder?.plan.forced === true && holder.plan.to === left && holder.steps.has('preflight');
    return isWriting && !isForcedThere
      ? [`${running.name}: ${left} takes writes after ${named(by)}, which was to lose nothing`]
      : [];
  });
}

/** Tasks that are started at home while the standby is the writer write to the wrong database, or to nothing. */
function scaledUp(at: FaultPoint, { world, book }: Scene): readonly string[] {
  if (!isMusters(at) || at.service !== 'ecs' || at.action !== 'UpdateService') return NOTHING;
  const wanted = Number(at.input['desiredCount']);
  const { cluster, service } = at.input;
  return world.applications.flatMap((running) => {
    if (at.region !== running.config.home || running.writerRegion() !== running.config.standby) return [];
    // A failback starts them first, and home's own cluster takes no writes.
    if (isWayHome(at, running, book) || isUnfenced(world, running)) return [];
    if (!hasService(running, String(cluster), String(service))) return [];
    if (isIdleBesideSecondary(running, String(cluster), String(service), wanted)) return [];
    if (isServingStrandedUsers(world, running, String(service))) return [];
    const has = running.services.ecs.desired(at.region, `service/${cluster}/${service}`) ?? 0;
    return wanted > has
      ? [
          `${at.caller.name} scales ${service} at home from ${has} to ${wanted}, and the writer is in ${running.config.standby}`,
        ]
      : [];
  });
}

function isWayHome(at: FaultPoint, { name, config, services }: RunningApplication, book: Scene['book']): boolean {
  const { database, home } = config;
  const isSecondary = database.kind !== 'none' && !services.rds.acceptsWrites(home, database.home);
  const isStep = at.caller.name === 'muster-step-scale-out';
  // A failed failback rolls its own changes back, which lowers the capacity again.
  return isSecondary && isStep && book.holderOf(name)?.startsWith('failback-') === true;
}

/** Muster has not moved the users, the service is no worker, and home's database only follows the writer that its tasks reach. */
function isServingStrandedUsers(world: Scene['world'], running: RunningApplication, serviceName: string): boolean {
  const { data = [], database, home, services } = running.config;
  const move = world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .findLast(({ application, noReturn }) => application === running.name && noReturn !== undefined);
  const switchStep = move?.steps.get('switch-traffic');
  return (
    move !== undefined &&
    switchStep?.outcome !== 'done' &&
    switchStep?.outcome !== 'adopted' &&
    services.some((one) => one.kind === 'ecs' && one.home.service === serviceName && !one.worker) &&
    !data.some((store) => 'writes' in store && store.writes === 'one-region') &&
    running.writesThrough() !== 'own-cluster' &&
    database.kind !== 'none' &&
    !running.services.rds.acceptsWrites(home, database.home)
  );
}

/** People have approved that two regions may write, and nothing was moved since. */
const isUnfenced = (world: Scene['world'], { name }: RunningApplication): boolean =>
  world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .findLast(({ application, noReturn }) => application === name && noReturn !== undefined)?.plan.kind === 'unfence';

/** Home is the standby now: its cluster takes no writes, and the service gets no more than its idle count. */
function isIdleBesideSecondary(
  { config, services }: RunningApplication,
  cluster: string,
  name: string,
  count: number,
): boolean {
  const { database, home } = config;
  const service = config.services.find(
    (one) => one.kind === 'ecs' && one.home.cluster === cluster && one.home.service === name,
  );
  return (
    database.kind !== 'none' &&
    !services.rds.acceptsWrites(home, database.home) &&
    count <= (service?.idle.desired ?? 0)
  );
}

const hasService = ({ config }: RunningApplication, cluster: string, name: string): boolean =>
  config.services.some(({ home }) => 'cluster' in home && home.cluster === cluster && home.service === name);
