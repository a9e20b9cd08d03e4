import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { withTarget } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { getWorkload } from '../../world/kinds/count-drivers.ts';
import { getTrafficKind } from '../../world/kinds/traffic.ts';
import { hasDatabase } from '../faults/faults.ts';
import type { Stage, Trouble } from '../stage.ts';
import { readTruth } from '../truth/truth.ts';
import { moveWriter, upsertRecords } from './move-by-hand.ts';

function switchOver(stage: Stage, to: Side): Promise<unknown> {
  requireHome(stage);
  return moveWriter(stage, 'switchover', to);
}

function requireHome(stage: Stage): void {
  if (!stage.serves(stage.app.config.home)) throw new Error('home is lost');
}

function requireUsersAway(stage: Stage): void {
  requireHome(stage);
  if (readTruth(stage.world, stage.app).routedTo !== stage.app.config.standby) throw new Error('users are home');
}

/** People move the writer and users home in the console. */
async function takeBack(stage: Stage): Promise<unknown> {
  requireUsersAway(stage);
  if (stage.app.writerRegion() === stage.app.config.standby) await switchOver(stage, 'home');
  return routeHome(stage);
}

export function routeHome(stage: Stage): Promise<unknown> {
  const { traffic, standby } = stage.app.config;
  return getTrafficKind(traffic).moveHomeByHand(traffic, {
    account: stage.world.accounts.of(stage.app.config),
    call: stage.callByHand.bind(stage),
    standIns: stage.world.switchStandIns,
    region: standby,
    listHomeSets: () => stage.firstRecords,
  });
}

/** Returns the configuration that people deploy after they have rebuilt home's load balancer. */
export function withRebuiltBalancer(config: Config, application: string): Config {
  const app = config.applications[application];
  if (app === undefined) return config;
  const traffic = withTarget(app.traffic, 'home', nameRebuilt(app));
  return { ...config, applications: { ...config.applications, [application]: { ...app, traffic } } };
}

const nameRebuilt = ({ traffic }: ApplicationConfig): string => traffic.home.target.replace('.', '-next.');

/** The old name stops resolving. */
async function rebuildBalancer(stage: Stage): Promise<void> {
  const { world, app } = stage;
  requireUsersAway(stage);
  const isInUse = !stage.isMovedAway(app) || stage.findOpenOperation() !== undefined || world.applications.length > 1;
  if (isInUse) throw new Error('it is in use');
  Object.assign(app.application.regions[0] ?? {}, { loadBalancer: nameRebuilt(app.config).toLowerCase() });
  await world.updates.deploy();
  if (JSON.stringify(stage.firstRecords).includes('HealthCheckId'))
    stage.note('home’s health check still probes the old name', 'hand');
}

function tuneRecords(stage: Stage): Promise<unknown> {
  const sets = recordsOf(stage.world, stage.app, stage.now_ms()) as { Weight?: number; TTL?: number }[];
  if (!sets.some(({ Weight, TTL }) => Weight || TTL)) throw new Error('the records have no weight and no TTL');
  const tuned = sets.map((set) => ({
    ...set,
    ...(set.Weight && { Weight: set.Weight + 1 }),
    ...(set.TTL && { TTL: set.TTL - 1 }),
  }));
  return upsertRecords(stage, tuned);
}

/** Every ECS service and Deployment of home gets its active count again, as a pipeline does that deploys there. */
async function startHome(stage: Stage): Promise<void> {
  const { config, services } = stage.app;
  for (const { home, active } of config.services.filter((one) => one.kind === 'ecs')) {
    const input = { cluster: home.cluster, service: home.service, desiredCount: active.desired };
    await stage.callByHand(config.home, services.ecs.service, 'UpdateService', input);
  }
  for (const service of config.services.filter((one) => one.kind === 'eks'))
    if (stage.serves(config.home)) getWorkload(stage.app, service, 'home').scale(service.active.desired);
}

/** What people do in the console or with their pipelines, without Muster. */
export const CHANGES_BY_HAND: Readonly<Record<string, Trouble>> = {
  'hand:switchover': {
    takesOver: true,
    begin: (stage) => switchOver(stage, stage.app.writerRegion() === stage.app.config.home ? 'standby' : 'home'),
  },
  'hand:detach': {
    fits: hasDatabase,
    takesOver: true,
    begin: (stage) => {
      if (stage.serves(stage.app.config.home)) throw new Error('home is well');
      return moveWriter(stage, 'detach', 'standby');
    },
  },
  'hand:taken-back': { takesOver: true, begin: takeBack },
  'hand:records-reset': {
    takesOver: true,
    begin: (stage) => upsertRecords(stage, stage.firstRecords),
  },
  'hand:records-tuned': { takesOver: true, begin: tuneRecords },
  'hand:balancer-rebuilt': { begin: rebuildBalancer },
  /** Aborts the open operation, at any of its events. This is the only change here that goes through Muster. */
  abort: {
    begin: (stage, people) => {
      const operation = stage.findOpenOperation();
      if (operation === undefined) throw new Error('no operation is open');
      return people.abort(operation);
    },
  },
  'hand:home-started': { takesOver: true, begin: startHome },
};
