import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { byControls } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { CACHES } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { buildEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { withListener } from '../../../sandbox/rehearsal/scenarios/fence.ts';
import { withIsolation } from '../../../sandbox/rehearsal/scenarios/isolation.ts';
import { OWN_STEPS, withSteps } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { withAddInstance } from '../../../sandbox/rehearsal/scenarios/standby-instance.ts';
import {
  byAccelerator,
  byTrafficFunction,
  withDatabaseName,
  withFunctionSwitch,
} from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { WORKERS } from '../../../sandbox/rehearsal/scenarios/workers.ts';
import { STANDBY } from '../../sandbox/world/bare-world.ts';
import { type AccountSetup, EC2, REPLICA, withNames, withShopChange } from './account.ts';
import { arm } from './armed.ts';
import { WITH_HEADERS } from './closed.ts';
import { ON_LAMBDA } from './functions.ts';

const combine = (...changes: readonly AccountSetup['config'][]): AccountSetup => ({
  config: (config) => changes.reduce((changed, change) => change?.(changed) ?? changed, config),
});

const withOtherParts = withShopChange(({ database }) => ({
  workers: WORKERS,
  queues: [{ home: 'shop', standby: 'shop' }],
  caches: CACHES,
  alarms: ['shop-down'],
  database: {
    ...database,
    recreate: { terraform: { project: 'shop-plan', region: STANDBY } },
  } as typeof database,
  data: [
    { kind: 'dynamodb-table', name: 'carts' },
    { kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' },
  ],
  drill: {
    smokeTests: [{ kind: 'lambda', name: 'checkout', function: 'shop-smoke-test', within_ms: 5_000 }],
    tables: ['stock'],
    buckets: [{ home: 'images-use1', standby: 'images-usw2' }],
  },
}));
const buildStep = (point: string) => ({ ...OWN_STEPS.ready, function: `shop-${point}` });

/** Returns a name of the same form that no resource has. */
export const toMissingName = (name: string): string =>
  name.includes('.') ? `x${name}` : `${name.slice(0, -1)}${name.endsWith('7') ? '8' : '7'}`;

/** Returns a path's key in `Deletions.checks`. */
export const toKey = (path: readonly string[]): string =>
  path
    .filter((part) => !/^(\d+|app|applications)$/.test(part))
    .join('.')
    .replace(/\b(home|standby)\b/, 'SIDE');

/** Returns a copy of the value for each text in it. In that copy, the text names a resource that does not exist. */
export function listVariants<T>(
  value: T,
  path: readonly string[] = [],
): readonly { path: readonly string[]; variant: T }[] {
  if (typeof value === 'string') return [{ path, variant: toMissingName(value) as T }];
  return Object.entries(value ?? {}).flatMap(([key, child]) =>
    listVariants(child, [...path, key]).map((found) => ({
      path: found.path,
      variant: Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: found.variant }),
    })),
  );
}

interface Deletions {
  readonly name: string;
  readonly setup: AccountSetup;
  /** The hourly check that misses the resource of each key. Keys have no list indexes, and SIDE stands for home and standby. */
  readonly checks: Readonly<Record<string, ReadinessCheckId>>;
}

export const DELETIONS: readonly Deletions[] = [
  {
    name: 'Aurora, ECS and the flag',
    setup: combine(
      withOtherParts,
      withListener,
      withNames('www.example.com'),
      withIsolation('shop'),
      withSteps({ capacity: OWN_STEPS.capacity, ready: buildStep('ready'), served: buildStep('served') }),
    ),
    checks: {
      alarms: 'alarms',
      'caches.globalDatastore': 'global-datastores',
      'caches.SIDE': 'global-datastores',
      'data.name': 'tables',
      'data.SIDE': 'buckets',
      'database.globalCluster': 'global-cluster',
      'database.SIDE': 'global-cluster',
      'database.recreate.terraform.project': 'build-projects',
      'drill.buckets.SIDE': 'buckets',
      'drill.isolate.subnets': 'isolation',
      'drill.smokeTests.function': 'smoke-tests',
      'drill.tables': 'tables',
      'fence.listeners': 'fence',
      'infrastructureCode.plans.project': 'build-projects',
      'paging.topicArn': 'paging',
      'services.SIDE.cluster': 'images',
      'services.SIDE.service': 'images',
      'services.SIDE.targetGroupArn': 'targets',
      'queues.SIDE': 'pending-jobs',
      'steps.capacity.function': 'own-steps',
      'steps.ready.function': 'own-steps',
      'steps.served.function': 'own-steps',
      'traffic.flag.bucket': 'flag-bucket',
      'traffic.healthCheckId': 'health-check',
      'traffic.hostedZoneId': 'record-sets',
      'traffic.names': 'record-sets',
      'traffic.record': 'record-sets',
      'traffic.SIDE.target': 'targets',
      'verify.alarms': 'alarms',
      'workers.SIDE.name': 'workers',
      'workers.SIDE.roleName': 'workers',
      'workers.SIDE.uuid': 'workers',
    },
  },
  {
    name: 'a read replica, EC2 and routing controls',
    setup: combine(REPLICA, withListener, EC2, byControls, withDatabaseName),
    checks: {
      'database.SIDE': 'read-replica',
      'services.SIDE.group': 'images',
      'switches.hostedZoneId': 'switches',
      'switches.record': 'switches',
      'traffic.controls.SIDE': 'routing-controls',
    },
  },
  {
    name: 'drivers',
    setup: combine(
      byTrafficFunction,
      withFunctionSwitch,
      withShopChange(({ services }) => ({ services: services.map((one) => withDriver('function', one)) })),
    ),
    checks: {
      'services.function.observe': 'count-drivers',
      'services.function.set': 'count-drivers',
      'switches.function.observe': 'switches',
      'switches.function.set': 'switches',
      'traffic.function.observe': 'traffic-switch',
      'traffic.function.set': 'traffic-switch',
    },
  },
  { name: 'functions', setup: combine(ON_LAMBDA), checks: { 'services.SIDE.functions': 'functions' } },
  {
    name: 'a page',
    setup: combine(pageWhileMoving.config),
    checks: { 'listener.arn': 'listener', 'listener.activeTargetGroupArn': 'listener' },
  },
  {
    name: 'an accelerator',
    setup: combine(byAccelerator),
    checks: { 'traffic.endpointGroups.SIDE': 'traffic-switch' },
  },
  {
    name: 'an added instance',
    // The simulated RDS has every group that is not marked absent.
    setup: { config: withAddInstance, plant: ({ rds }) => rds.setAbsent(STANDBY, toMissingName('shop'), true) },
    checks: { 'database.addInstance.parameterGroup': 'instance-class' },
  },
  {
    name: 'a further entrance',
    setup: combine(
      withShopChange((shop) => ({
        traffic: {
          ...shop.traffic,
          entrances: buildEntrances(shop, 1).map((one) => ({ ...one, names: ['v2.example.org'] })),
        },
      })),
    ),
    checks: {
      'traffic.entrances.hostedZoneId': 'record-sets',
      'traffic.entrances.names': 'record-sets',
      'traffic.entrances.record': 'record-sets',
      'traffic.entrances.SIDE.target': 'targets',
    },
  },
  { name: 'secret headers', setup: { config: WITH_HEADERS }, checks: { 'verify.headers.secret': 'verify-headers' } },
  { name: 'an armed application', setup: arm(), checks: { 'traffic.homeCheckId': 'record-sets' } },
  { name: 'both regions', setup: combine(withBothRegions), checks: { 'traffic.standbyCheckId': 'both-regions' } },
];

/** Only the deployed driver sees these, so test/sim/configurations/examples.test.ts deletes them. */
export const KUBERNETES_KEYS = ['services.SIDE.namespace', 'services.SIDE.deployment'];

/** All other keys that take a text, by the reason why they have no row above. */
export const OTHER_KEYS: Readonly<Record<string, readonly string[]>> = {
  'it names no resource': [
    'SIDE',
    'account',
    'account.externalId',
    'approvers',
    'data.prefix',
    'database.addInstance.class',
    'database.recreate.terraform.region',
    'deployment.alarmEmail',
    'deployment.permissionsBoundary',
    'deployment.resourcePrefix',
    'deployment.rolePath',
    'deployment.runbookUrl',
    'deployment.tags',
    'drill.smokeTests.contains',
    'drill.smokeTests.name',
    'drills.quietHours.from',
    'drills.quietHours.to',
    'drills.rota',
    'drills.timeZone',
    'groups',
    'infrastructureCode.plans.region',
    'infrastructureCode.variables.SIDE',
    'newRegions',
    'people.name',
    'readiness.accept.name',
    'readiness.accept.why',
    'readiness.leaveOut.why',
    'services.name',
    ...['capacity', 'ready', 'served'].flatMap((point) => [`steps.${point}.ask`, `steps.${point}.title`]),
    'switches.name',
    'verify.regionHeader',
    'workers.name',
  ],
  'it only permits names, which need not exist': [
    'breakGlass.rolesWithNamedSessions',
    'database.homeInstances',
    'people.aws',
  ],
  'zone-role.test.ts takes it away': ['traffic.zoneRole', 'traffic.entrances.zoneRole'],
  'only the deployed driver sees it, so cloudflare.test.ts takes it away': [
    'traffic.entrances.zoneId',
    'traffic.tokenSecret',
    'traffic.zoneId',
  ],
  'Muster creates it': ['drill.record', 'traffic.flag.key'],
  'it goes only with a resource that has a row': [
    'account.id',
    'switches.SIDE',
    'traffic.endpoints',
    'traffic.entrances.SIDE.zoneId',
    'traffic.SIDE.zoneId',
    'workers.SIDE.bus',
    'workers.SIDE.group',
  ],
  'EC2 refuses to delete it while Muster’s functions use it': [
    'services.SIDE.vpc.securityGroups',
    'services.SIDE.vpc.subnets',
  ],
  'it is an address that the watch, a move or a drill requests': [
    'drill.host',
    'drill.smokeTests.url',
    'traffic.entrances.healthUrl',
    'verify.healthUrl',
    'verify.resolvers',
    'verify.writeUrl',
  ],
  'it is in Slack, which doctor checks': [
    'people.slack',
    'slack.app_id',
    'slack.approverGroup',
    'slack.channel',
    'slack.command',
    'slack.onCallGroup',
    'slack.selfTestChannel',
    'slack.team_id',
  ],
};
