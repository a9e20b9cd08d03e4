import { isMove } from '../../core/plan/plan.ts';
import type { RunningApplication } from '../world/applications.ts';
import { replaceStaleStandby } from '../world/new-replica.ts';
import type { Play } from './play.ts';

/** A fault that a person can switch on and off in the browser. */
export interface Disaster {
  /** A region's name, or one word. */
  readonly id: string;
  readonly label: string;
  readonly isOn: boolean;
  /** True if the label says what a press does, so that the button is no toggle. */
  readonly isAction?: true;
  readonly set: (isOn: boolean) => void | Promise<void>;
}

/** Longer than Aurora usually takes, and than Muster waits before it asks people again. */
const SLOW_S = 16 * 60;

export function disastersOf(play: Play, running: RunningApplication): readonly Disaster[] {
  const { world, breaker } = play;
  const { home, standby } = running.config;
  const isFixed = (name: string): boolean => world.environment.fixed(name) !== undefined;
  const lasts = (names: readonly string[], value: unknown): object => ({
    durations_s: Object.fromEntries(names.map((name) => [name, value])),
  });
  const [failover, start] = [
    ['rds.failover', 'rds.switchover'],
    ['ecs.task-start', 'ec2.instance-start'],
  ];
  const broken = breaker.broken();
  const all: readonly (readonly [id: string, label: string, isOn: boolean, on: object, off: object])[] = [
    ...[home, standby].map(
      (name) => [name, name, !world.environment.regionServes(name), { lose: name }, { wake: name }] as const,
    ),
    ['apis', `APIs of ${home} hang`, 'hang' in broken, { hang: { region: home } }, { hang: null }],
    ['failover', 'Slow failover', isFixed('rds.failover'), lasts(failover, SLOW_S), lasts(failover, null)],
    ['capacity', 'No capacity', isFixed('ecs.task-start'), lasts(start, 'never'), lasts(start, null)],
    ['slack', 'Slack down', 'slack' in broken, { slack: 'hang' }, { slack: null }],
  ];
  const byHand = all.map(([id, label, isOn, on, off]) => {
    return { id, label, isOn, set: (wanted: boolean) => breaker.apply(wanted ? on : off) };
  });
  return [...listReleases(play, running), ...byHand, ...newAddress(running), ...newReplica(play, running)];
}

/** Offers a broken release at home, or its rollback. It offers neither while a scenario fails home's requests. */
function listReleases({ world, releases }: Play, running: RunningApplication): readonly Disaster[] {
  const { name, config, application } = running;
  const isOn = releases.findLast((release) => release.application === name)?.isBroken === true;
  if (!isOn && application.faultShare(config.home) > 0) return [];

  const set = (isBroken: boolean): void => {
    running.fail(config.home, isBroken ? { status: 500 } : undefined);
    releases.push({ application: name, at_ms: world.clock.now_ms(), isBroken });
  };
  return [{ id: 'release', label: isOn ? 'Roll back' : 'Release a broken version', isOn, isAction: true, set }];
}

/** After a detach the application's tasks still write to the old address: in real life a person changes that. */
function newAddress({ name, config: app, services: { rds }, ...running }: RunningApplication): readonly Disaster[] {
  const { database: db, standby } = app;
  if (db.kind === 'none' || rds.isMember(standby, db.standby) || !rds.acceptsWrites(standby, db.standby)) return [];
  const host = rds.endpointOf(standby, db.standby);
  if (host === undefined || running.application.write(standby).served) return [];
  const label = `Give ${name} its new database address`;
  return [{ id: 'address', label, isOn: false, isAction: true, set: () => running.useDatabaseEndpoint(standby, host) }];
}

/** After a replica's failback, Muster prints commands for the stale standby, unless it may replace that itself. */
function newReplica(play: Play, running: RunningApplication): readonly Disaster[] {
  const { world, replacedAfter } = play;
  const { database, standby } = running.config;
  if (database.kind !== 'rds-replica' || database.replaceStandby === true) return [];

  const last = play.requests().findLast(({ application, plan }) => application === running.name && isMove(plan));
  const isBackHome = last?.plan.kind === 'failback' && last.ended?.outcome === 'succeeded';
  if (!isBackHome || replacedAfter.has(last.id) || running.writerRegion() !== running.config.home) return [];

  const { clock, random, accounts, staleReads } = world;
  const caller = { name: 'person:visitor', region: undefined };
  const call = { clock, random, accountId: accounts.of(running.config).id, region: standby, caller };
  const set = async (): Promise<void> => {
    if (replacedAfter.has(last.id)) return;
    replacedAfter.add(last.id);
    await replaceStaleStandby(world, running, async (action, input) =>
      staleReads.run(running.services.rds.service, action, input, call),
    );
  };
  return [{ id: 'replica', label: `Replace the stale database in ${standby}`, isOn: false, isAction: true, set }];
}
