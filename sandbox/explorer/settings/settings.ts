import type { Config } from '../../../core/base/config/schema.ts';
import { ROUTINGS } from '../../../core/base/config/traffic.ts';
import { inAnotherAccount } from '../../rehearsal/scenarios/accounts.ts';
import { byControls } from '../../rehearsal/scenarios/arc.ts';
import { asGroup, CACHES, changeShop } from '../../rehearsal/scenarios/aws.ts';
import { withBothRegions } from '../../rehearsal/scenarios/both-regions.ts';
import { withDrivers } from '../../rehearsal/scenarios/count-drivers.ts';
import { withListener } from '../../rehearsal/scenarios/fence.ts';
import { withIsolation } from '../../rehearsal/scenarios/isolation.ts';
import { withOnCallGroup } from '../../rehearsal/scenarios/on-call.ts';
import { withSteps } from '../../rehearsal/scenarios/own-steps.ts';
import { PROTECTION_GAPS, plantInShop } from '../../rehearsal/scenarios/protection.ts';
import { pageWhileMoving, pairWithFlag, recordTraffic } from '../../rehearsal/scenarios/routing.ts';
import { HEADLESS, SMALL, withAddInstance } from '../../rehearsal/scenarios/standby-instance.ts';
import { withoutRegionHeader } from '../../rehearsal/scenarios/switch-configs.ts';
import { withOwnApprovers } from '../../rehearsal/scenarios/teams.ts';
import { WORKERS } from '../../rehearsal/scenarios/workers.ts';
import { checkReadinessSoon, growService, sampleLoad } from '../../world/capacity.ts';
import { withReplaceableReplica } from '../../world/databases.ts';
import type { OwnAnswers } from '../../world/own-functions.ts';
import type { SeedChanges } from '../../world/seed-changes.ts';
import { shareClusters } from '../../world/shared-cluster.ts';
import type { World } from '../../world/world.ts';
import { EXPERIMENT_FATES } from '../draw/isolation.ts';
import { BUCKET_SETTINGS } from './bucket-settings.ts';
import { CLOSED_SETTINGS } from './closed-settings.ts';
import { DATABASE_SETTINGS } from './database-settings.ts';
import { define, inShop, NO_PARTS, oneIn, type Setting, type SettingValue, type Setup } from './define-setting.ts';
import { DEPLOYMENT_SETTINGS } from './deployment-settings.ts';
import { DRILL_SETTINGS, withoutScaleOut } from './drill-settings.ts';
import { ENTRANCE_SETTINGS } from './entrance-settings.ts';
import { GROUP_SETTINGS } from './group-settings.ts';
import { MODE_SETTINGS } from './mode-settings.ts';
import { createNeighbour } from './neighbour.ts';
import { QUOTA_SETTINGS } from './quota-settings.ts';
import { RESTART_SETTINGS } from './restart-settings.ts';
import { OWN_ANSWERS, OWN_STEP_SETS, REPLICA_VERSIONS, SHAPES, STORES } from './setting-values.ts';
import { SWITCH_SETTINGS } from './switch-settings.ts';
import { UNLISTED_SETTINGS } from './unlisted-settings.ts';
import { WORK_SETTINGS } from './work-settings.ts';
import { WRITER_SETTINGS } from './writer-settings.ts';

export type { SettingValue, Setup } from './define-setting.ts';

const MINUTE_MS = 60_000;
const hasDatabase = (_: unknown, { database }: Setup): boolean => database !== 'none';
/** These records send some users to the standby from the start, so it must be able to serve them. */
const usesBothRegions = (traffic: SettingValue | undefined): boolean =>
  traffic === 'latency' || traffic === 'geolocation';

const NEED_SERVICES = ['ec2', 'driver', 'idleAtZero', 'listener', 'neighbour', 'isolate', 'load'];

const NEED_ONE_REGION = ['group', 'idleAtZero', 'listener', 'standby', 'replica', 'armed'];

const allowsBothRegions = (setup: Setup): boolean =>
  NEED_ONE_REGION.every((key) => !(key in setup)) && !['one-region', 'both'].includes(`${setup['store']}`);

const defineOwnAnswers = (key: keyof OwnAnswers, ...more: readonly (keyof typeof OWN_ANSWERS)[]): Setting =>
  define<keyof typeof OWN_ANSWERS>({
    values: ['done', 'done', 'done', 'slow', 'fails-once', 'throws-once', 'silent-once', ...more],
    fits: (_, { ownSteps }) => ownSteps !== undefined,
    seed: (value) => ({ ownAnswers: { [key]: OWN_ANSWERS[value] } }),
  });

/**
 * All settings that the explorer varies, in the order in which they are applied. A setting's default value changes
 * nothing.
 */
export const SETTINGS: Readonly<Record<string, Setting>> = {
  ...GROUP_SETTINGS,
  database: define({
    values: ['global', 'cluster', 'none'],
    configure: inShop(({ database }, value) => ({
      database:
        value === 'none' || database.kind !== 'aurora-global'
          ? { kind: 'none' }
          : { ...database, writesThrough: value },
    })),
  }),
  traffic: define({
    values: ['stop', 'stop', 'stop-and-check', 'stop-and-check', 'arc', 'arc', 'alias', 'failover', ...SHAPES],
    fits: (value, { database }) => !usesBothRegions(value) || database !== 'cluster',
    configure: (config, value) => {
      if (value === 'arc') return byControls(config);
      if (value === 'stop-and-check') return pairWithFlag.config?.(config) ?? config;
      const routing = ROUTINGS.find((one) => one === value);
      return changeShop(config, (shop) => ({
        ...shop,
        traffic: { ...recordTraffic(shop.traffic), ...(routing && { routing }) },
      }));
    },
    // `traffic.routing` has no value for it, because Muster refuses to move it.
    seed: (value) => (value === 'multivalue' ? { records: { shop: value } } : {}),
  }),
  store: define({
    values: ['none', 'none', 'table', 'strong-table', 'one-region', 'bucket', 'bucket', 'both'],
    fits: (value, { traffic }) => !usesBothRegions(traffic) || (value !== 'one-region' && value !== 'both'),
    configure: inShop((_, value) => ({ data: [...STORES[value]] })),
    seed: (value) => (value === 'strong-table' ? { stores: { areStrong: true } } : {}),
  }),
  ...DEPLOYMENT_SETTINGS,
  workers: define({
    values: ['none', 'none', 'none', 'service', 'eventbridge-rule', 'schedule', 'event-source-mapping', 'all'],
    configure: inShop(({ services }, value) => ({
      workers: WORKERS.filter(({ kind }) => kind === value || value === 'all'),
      services: services.map((one) =>
        one.name === 'orders' && (value === 'service' || value === 'all') ? { ...one, worker: true } : one,
      ),
    })),
  }),
  ec2: define({
    values: oneIn(5),
    configure: inShop(({ services }) => ({
      services: services.map((one) => (one.name === 'web' ? asGroup(one) : one)),
    })),
  }),
  /** Every service runs on EKS, alone or beside neighbours, or has a driver of the team's own. */
  driver: define({
    values: [...NO_PARTS, ...NO_PARTS, 'eks', 'eks-shared', 'function'],
    fits: (_, { ec2 }) => ec2 === undefined,
    configure: (config, value) =>
      value === 'none' ? config : withDrivers(value === 'function' ? value : 'eks')(config),
    prepare: (world, value) => value === 'eks-shared' && shareClusters(world),
  }),
  idleAtZero: define({
    values: oneIn(3),
    fits: (_, { traffic }) => !usesBothRegions(traffic),
    configure: inShop(({ services }) => ({
      services: services.map((one) => ({ ...one, idle: { min: 0, desired: 0, max: 2 } })),
    })),
  }),
  listener: define({
    values: ['none', 'none', 'none', 'page', 'closed'],
    fits: (_, { traffic }) => !usesBothRegions(traffic),
    configure: (config, value) =>
      changeShop(pageWhileMoving.config?.(config) ?? config, (shop) => ({
        ...shop,
        ...(shop.listener && { listener: { ...shop.listener, page: value === 'page' } }),
      })),
  }),
  ...DRILL_SETTINGS,
  /** Whether the health endpoint needs the writer (`verify.needsWriter`). With `unsaid` it does, but the key is omitted. */
  needsWriter: define({
    values: [...NO_PARTS.slice(0, 9), 'no', 'no', 'no', 'no', 'no', 'yes', 'unsaid'],
    fits: (value, { database }) => value === 'no' || database !== 'none',
    configure: inShop(({ verify }, value) =>
      value === 'unsaid' ? {} : { verify: { ...verify, needsWriter: value === 'yes' } },
    ),
    // Otherwise each application behaves as its own key says.
    seed: (value) => (value === 'unsaid' ? { healthNeedsWriter: true } : {}),
  }),
  fence: define({ values: oneIn(3), configure: withListener }),
  caches: define({ values: oneIn(6), configure: inShop(() => ({ caches: CACHES })) }),
  restartTasks: define({ values: oneIn(8), configure: inShop(() => ({ restartTasks: true })) }),
  noPrewarm: define({ values: oneIn(8), configure: inShop(() => ({ prewarm: false })) }),
  notEarly: define({
    values: oneIn(8),
    configure: inShop(({ traffic }) => ({ traffic: { ...traffic, early: false } })),
  }),
  moreNames: define({
    values: oneIn(8),
    fits: (_, { traffic }) => traffic !== 'multivalue',
    configure: inShop(({ traffic }) => ({ traffic: { ...traffic, names: ['www.shop.example.com'], ipv6: true } })),
  }),
  oneResolver: define({
    values: oneIn(4),
    configure: inShop(({ verify }) => ({ verify: { ...verify, resolvers: verify.resolvers.slice(0, 1) } })),
  }),
  /** Adds the application `blog` in the same regions. It either stays at home, or people move it like the shop. */
  neighbour: define({
    values: ['none', 'none', 'none', 'none', 'none', 'none', 'none', 'none', 'stays', 'moves'],
    fits: (_, { listener, group }) => listener === undefined && group === undefined,
    configure: (config) => {
      const { shop } = config.applications;
      return shop === undefined ? config : { ...config, applications: { shop, blog: createNeighbour(shop) } };
    },
  }),
  anotherAccount: define({
    values: oneIn(10),
    fits: (_, { neighbour, group }) => neighbour === undefined && group === undefined,
    configure: inAnotherAccount,
  }),
  /** People leave out the application's name, and pick it from the list. */
  picker: define({ values: oneIn(2), fits: (_, { neighbour, group }) => (neighbour ?? group) !== undefined }),
  joins: define({ values: oneIn(6) }), // Approvers ask for the operation themselves (joining.ts).
  /** A member of the on-call Slack group who is not listed in `people` presses Approve before each approver. */
  onCall: define({ values: oneIn(8), configure: withOnCallGroup }),
  /** The shop has its own approvers. Bo is not one of them, and tries to approve first. */
  ownApprovers: define({ values: oneIn(10), configure: withOwnApprovers({ shop: ['ana', 'chen', 'eli'] }) }),
  isolate: define({
    values: oneIn(10),
    fits: (_, { anotherAccount }) => anotherAccount === undefined,
    configure: withIsolation('shop'),
  }),
  needsHome: define({
    values: oneIn(3),
    fits: (_, { isolate }) => isolate === true,
    seed: () => ({ needsHome: true }),
  }),
  experiments: define<keyof typeof EXPERIMENT_FATES>({
    values: ['usual', 'usual', 'usual', 'alarm-rings', 'refused', 'safety-lever', 'silent', 'loses-answers'],
    fits: (_, { isolate }) => isolate === true,
    prepare: (world, fate) => EXPERIMENT_FATES[fate](world),
  }),
  drains: define({ values: oneIn(3), isOfAws: true, seed: () => ({ drains: true }) }),
  /** Sets a deregistration delay of 8 minutes, which would prolong the downtime of a planned move. */
  longDrain: define({
    values: oneIn(4),
    fits: (_, { drains, store }) => drains === true && (store === 'one-region' || store === 'both'),
    seed: () => ({ deregistrationDelay_s: 480 }),
  }),
  scalingPolicies: define({ values: oneIn(4), isOfAws: true, seed: () => ({ scalingPolicies: true }) }),
  /**
   * Home runs more `web` tasks than muster.yaml says. The value decides whether Muster has sampled that load, and
   * whether it exceeds the standby's quota.
   */
  load: define({
    values: [...NO_PARTS.slice(0, 12), 'sampled', 'unsampled', 'over-quota'],
    prepare: (world, value) => {
      growService(world, { application: 'shop', service: 'web', side: 'home' }, 20);
      if (value === 'over-quota') world.services.quotas.seedQuota(world.deployment.region, 'fargate', 'L-3032A538', 5);
    },
  }),
  fixedCounts: define({
    values: oneIn(5),
    fits: (_, { load }) => load !== undefined,
    configure: inShop(() => ({ followLoad: false })),
  }),
  /**
   * The standby's database is headless or undersized, and `database.addInstance` is set. Readiness has recorded home's
   * size.
   */
  standby: define({
    values: [...NO_PARTS.slice(0, 8), 'headless', 'small'],
    fits: (value, { database, traffic }) =>
      (database === undefined || database === 'cluster') && (value === 'small' || !usesBothRegions(traffic)),
    configure: withAddInstance,
    seed: (value) => (value === 'headless' ? HEADLESS : SMALL),
    prepare: (world) => void sampleLoad(world),
  }),
  /** An RDS instance with a read replica of this engine, in place of Aurora. */
  replica: define({
    values: [...Array<string>(6).fill('no'), 'postgres', 'mysql', 'mariadb'],
    fits: (_, { database, standby, traffic }) =>
      database !== 'none' && standby === undefined && !usesBothRegions(traffic),
    configure: inShop(withReplaceableReplica),
    seed: (engine) => ({ engine: { engine, version: REPLICA_VERSIONS[engine] ?? '' } }),
  }),
  /** The two clusters run different engine versions, so only a detach can promote the standby. */
  versionsDiffer: define({
    values: oneIn(12),
    fits: hasDatabase,
    seed: (_, { documentDb }) => ({ standbyVersion: documentDb ? '5.0.1' : '16.8' }),
  }),
  ...BUCKET_SETTINGS,
  /** The shop's file names no services, so only people can stop it. Excludes `one-region` stores, which need tasks to stop. */
  noServices: define({
    values: oneIn(8),
    fits: (_, setup) =>
      NEED_SERVICES.every((key) => !(key in setup)) &&
      !['service', 'all'].includes(`${setup['workers']}`) &&
      !['one-region', 'both'].includes(`${setup['store']}`),
    configure: inShop(() => ({ services: [] })),
  }),
  ownSteps: define<keyof typeof OWN_STEP_SETS>({
    values: [...NO_PARTS, 'capacity', 'functions', 'functions', 'ready-question', 'other-questions'],
    configure: (config, value) => withSteps(OWN_STEP_SETS[value])(config),
  }),
  ownCapacity: defineOwnAnswers('capacity', 'fails', 'never-done'),
  ownReady: defineOwnAnswers('ready', 'fails', 'never-done'),
  ownServed: defineOwnAnswers('served', 'fails', 'never-done'),
  ownUndo: defineOwnAnswers('undo'),
  /** Arms the shop. After a disaster, people arrive during the veto window or after it (sandbox/explorer/story.ts). */
  armed: define({
    values: ['no', 'people-late', 'people-asleep', 'people-asleep'],
    fits: (_, { traffic, group }) =>
      group !== 'shop-last' && ['stop-and-check', 'failover', 'latency', 'failover-page'].includes(`${traffic}`),
    configure: inShop((_, value) => ({ armed: { veto_s: value === 'people-late' ? 180 : 60, maxLoss_s: 300 } })),
  }),
  /** Adds a gap in the standby's protection. Readiness warns about the gap, but an armed Muster still moves. */
  unprotected: define<'none' | keyof typeof PROTECTION_GAPS>({
    values: [...NO_PARTS, ...(Object.keys(PROTECTION_GAPS) as (keyof typeof PROTECTION_GAPS)[])],
    fits: (_, { armed, load, standby }) => (armed ?? load ?? standby) !== undefined,
    prepare: (world, gap) => gap !== 'none' && plantInShop(world, PROTECTION_GAPS[gap]),
  }),
  /** Before the first act, the standby cannot reach home for some minutes. */
  pathBreaks: define({ values: oneIn(3), fits: (_, { armed }) => armed !== undefined }),
  servesBoth: define({
    values: [false, true, true],
    fits: (_, setup) =>
      (usesBothRegions(setup['traffic']) || setup['traffic'] === 'weighted') && allowsBothRegions(setup),
    configure: withBothRegions,
  }),
  ...SWITCH_SETTINGS,
  ...CLOSED_SETTINGS,
  noRegionHeader: define({
    values: [false, true],
    isUnpaired: true,
    fits: (_, { trafficDriver }) => trafficDriver === 'accelerator' || trafficDriver === 'cloudflare',
    configure: withoutRegionHeader,
  }),
  /** `serves: both` behind an accelerator. */
  bothDials: define({
    values: [false, true, true],
    isUnpaired: true,
    fits: (_, setup) => setup['trafficDriver'] === 'accelerator' && allowsBothRegions(setup),
    configure: withBothRegions,
  }),
  ...ENTRANCE_SETTINGS,
  ...DATABASE_SETTINGS,
  ...MODE_SETTINGS,
  ...RESTART_SETTINGS,
  ...QUOTA_SETTINGS,
  ...WORK_SETTINGS,
  ...WRITER_SETTINGS,
  ...UNLISTED_SETTINGS,
  gateway: define({
    values: oneIn(6),
    isUnpaired: true,
    configure: (config) => ({ ...config, deployment: { ...config.deployment, entrance: 'api-gateway' } }),
  }),
};

/** Returns whether a bucket's objects arrive late or never, so that a move may rightly pause for them. */
export const hampersCopies = (setup: Setup): boolean =>
  ['slowCopies', 'notCopiedHome', 'partialRule', 'partialRuleHome', 'copiesFailFrom'].some((key) => key in setup);

const listChosen = (setup: Setup) =>
  Object.entries(SETTINGS).flatMap(([key, setting]) => {
    const value = setup[key];
    return value === undefined || value === setting.values[0] ? [] : [{ setting, value }];
  });

/**
 * Returns the example configuration with these settings. Long waits, such as the bake, are shortened to end within a
 * run.
 */
export function buildConfig(example: Config, setup: Setup): Config {
  const { blog: _, ...applications } = example.applications;
  const plain = changeShop({ ...example, applications }, ({ database, ...shop }) => ({
    ...shop,
    ...(shop.drill && { drill: withoutScaleOut(shop.drill) }),
    bake_minutes: 10,
    prewarmKept_minutes: 10,
    database: database.kind === 'none' ? database : { ...database, syncedFor_minutes: 2 },
  }));
  return listChosen(setup).reduce((config, { setting, value }) => setting.configure?.(config, value) ?? config, plain);
}

export function buildSeedChanges(setup: Setup): SeedChanges {
  const all = listChosen(setup).map(({ setting, value }) => setting.seed?.(value, setup));
  const merge = (key: 'stores' | 'ownAnswers') => Object.assign({}, ...all.map((one) => one?.[key]));
  return Object.assign({}, ...all, { stores: merge('stores'), ownAnswers: merge('ownAnswers') });
}

export function prepareWorld(world: World, setup: Setup): void {
  world.environment.fix('rds.resync', 4 * MINUTE_MS);
  if (setup['load'] !== 'unsampled' || 'armed' in setup) checkReadinessSoon(world);
  for (const { setting, value } of listChosen(setup)) setting.prepare?.(world, value);
}
