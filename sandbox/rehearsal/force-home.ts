import { getHostToResolve } from '../../core/aws/alias.ts';
import { withRecordTarget } from '../../core/aws/record-moves.ts';
import { type RecordSet, shouldMoveRecordSet, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import { getTrafficOfName } from '../../core/base/config/entrances.ts';
import type { ServiceConfig, WorkerConfig } from '../../core/base/config/schema.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';
import { swapSides } from '../../core/base/side.ts';
import { ACCELERATOR_API_REGION } from '../../core/drivers/accelerator.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import type { Service } from '../../simulator/aws/service.ts';
import type { RunningApplication } from '../world/applications.ts';
import { getComputeKind } from '../world/kinds/compute.ts';
import { getDatabaseKind } from '../world/kinds/databases.ts';
import type { CallByHand } from '../world/kinds/site.ts';
import { getTrafficKind } from '../world/kinds/traffic.ts';
import { setSwitchesHome } from '../world/switches-by-hand.ts';
import type { World } from '../world/world.ts';
import { watchFor } from './actions.ts';
import { recordsOf } from './led.ts';
import { capacityIsUp } from './measure.ts';

/** The script gives up after this long, at each of its waits. */
const WAIT_S = 900;

/**
 * A person who brings an application home outside Muster, with the calls of `force-home.sh`. The script itself needs
 * real processes, and test/cli/runbook.scripts.slow.test.ts plays it. Each method rejects where the script would stop.
 */
export class WayHomeByHand {
  readonly #world: World;
  readonly #app: RunningApplication;
  readonly #firstSets: readonly RecordSet[];
  readonly #callIn: CallByHand = (region, service, action, input) => this.#call(service, action, input, region);

  /** `firstSets` are the record sets before the promote. From them, the person knows which ones led home. */
  constructor(world: World, app: RunningApplication, firstSets: readonly unknown[]) {
    this.#world = world;
    this.#app = app;
    this.#firstSets = firstSets as readonly RecordSet[];
  }

  /** Moves the application home. Pass `switchover` to model a move in the AWS console while both regions work. */
  async move(method: 'failover' | 'switchover'): Promise<void> {
    const { config, services } = this.#app;
    const { home } = config;
    await this.#startDatabaseMove(method);
    for (const service of config.services.filter((one) => !isWorkerService(one))) await this.#scaleOut(service);
    await watchFor(
      this.#world,
      'the writer',
      () => (this.#app.writerRegion() ?? this.#writerIfNone()) === home,
      WAIT_S,
    );
    const hasDatabase = config.database.kind !== 'none';
    if (hasDatabase) await setSwitchesHome(this.#world, this.#app, this.#callIn);
    await this.#liftFence();
    for (const service of config.services.filter(isWorkerService)) await this.#scaleOut(service);
    for (const worker of config.workers) await this.#enable(worker);
    const forUsers = {
      ...swapSides(config),
      services: config.services.filter((one) => !isWorkerService(one)).map(swapSides),
    };
    await watchFor(this.#world, 'the capacity', () => capacityIsUp({ config: forUsers, services }), WAIT_S);
    if (!hasDatabase) await setSwitchesHome(this.#world, this.#app, this.#callIn);
    for (const cache of config.caches ?? []) {
      if (services.caches.primaryOf(cache.globalDatastore) === home) continue;
      await this.#call(services.caches.service, 'FailoverGlobalReplicationGroup', {
        GlobalReplicationGroupId: cache.globalDatastore,
        PrimaryRegion: home,
        PrimaryReplicationGroupId: cache.home,
      });
    }
    await this.#awaitDialApi();
    await this.#routeHome();
  }

  /** If only the lost standby serves the accelerator's API, the script tells people to run it again when that answers. */
  async #awaitDialApi(): Promise<void> {
    const { clock, environment } = this.#world;
    const { traffic, standby } = this.#app.config;
    if (traffic.strategy !== 'accelerator' || standby !== ACCELERATOR_API_REGION) return;
    while (!environment.regionServes(standby)) await clock.sleep(60_000);
  }

  #writerIfNone(): string | undefined {
    const { database, home } = this.#app.config;
    return database.kind === 'none' ? home : undefined;
  }

  async #call<T>(service: Service, action: string, input: object, region = this.#app.config.home): Promise<T> {
    const { clock, random, accounts, environment, staleReads } = this.#world;
    if (!environment.regionServes(region)) throw new Error(`${region} is lost`);
    const caller = { name: 'person:on-call', region: undefined };
    const accountId = accounts.of(this.#app.config).id;
    return (await staleReads.run(service, action, input, { clock, random, accountId, region, caller })) as T;
  }

  async #startDatabaseMove(method: 'failover' | 'switchover'): Promise<void> {
    const { config, services } = this.#app;
    const { database, home, standby } = config;
    if (database.kind === 'none') return;
    if (database.kind !== 'aurora-global' || !services.rds.isMember(standby, database.standby))
      throw new Error('home’s database is stale');
    if (this.#app.writerRegion() === home) return;
    const accountId = this.#world.accounts.of(config).id;
    await getDatabaseKind(this.#app).moveByHand(this.#app, { method, to: 'home', accountId }, this.#callIn);
  }

  #scaleOut(service: ServiceConfig): Promise<void> {
    return getComputeKind(service).scaleByHand(this.#app, service, 'home', service.active, this.#callIn);
  }

  async #liftFence(): Promise<void> {
    const { config, services } = this.#app;
    for (const ListenerArn of config.fence?.listeners ?? []) {
      type Answer = { Rules: { RuleArn: string; Actions: unknown }[] };
      const { Rules } = await this.#call<Answer>(services.elb.service, 'DescribeRules', { ListenerArn });
      const own = Rules.filter(({ Actions }) =>
        JSON.stringify(Actions).includes(`muster-fence ${getHostToResolve(config)})`),
      );
      for (const { RuleArn } of own) await this.#call(services.elb.service, 'DeleteRule', { RuleArn });
    }
  }

  async #enable(worker: WorkerConfig): Promise<unknown> {
    const { config, services } = this.#app;
    switch (worker.kind) {
      case 'eventbridge-rule':
        return this.#call(services.eventbridge.service, 'EnableRule', {
          Name: worker.home.name,
          EventBusName: worker.home.bus,
        });
      case 'schedule': {
        const id = { Name: worker.home.name, GroupName: worker.home.group };
        const schedule = await this.#call<object>(services.scheduler.service, 'GetSchedule', id);
        return this.#call(services.scheduler.service, 'UpdateSchedule', { ...schedule, State: 'ENABLED' });
      }
      case 'event-source-mapping':
        return this.#call(this.#world.accounts.of(config).lambda.service, 'UpdateEventSourceMapping', {
          UUID: worker.home.uuid,
          Enabled: true,
        });
    }
  }

  #routeHome(): Promise<unknown> {
    const { config } = this.#app;
    const { traffic, home } = config;
    const listHomeSets = (): readonly RecordSet[] => {
      const toKey = ({ Name, Type, SetIdentifier }: RecordSet): string => `${Name} ${Type} ${SetIdentifier}`;
      const getEntrance = ({ Name = '' }: RecordSet) => getTrafficOfName(requireZone(traffic), Name);
      const ledHome = this.#firstSets
        .filter((set) => shouldMoveRecordSet(summarizeRecordSet(set), getEntrance(set)))
        .map(toKey);
      return (recordsOf(this.#world, this.#app, this.#world.clock.now_ms()) as RecordSet[])
        .filter((set) => ledHome.includes(toKey(set)))
        .map((set) => withRecordTarget(set, getEntrance(set).home, getEntrance(set)));
    };
    const account = this.#world.accounts.of(config);
    return getTrafficKind(traffic).moveHomeByHand(traffic, {
      account,
      call: this.#callIn,
      standIns: this.#world.switchStandIns,
      region: home,
      listHomeSets,
    });
  }
}
