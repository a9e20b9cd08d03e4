import type { Config } from '../../../core/base/config/schema.ts';
import { parseConfigOrThrow } from '../small-file.ts';

/**
 * One choice of an application. A shape needs exactly one word from the second line. It takes at most one from the
 * first, where the default is `aurora-cluster`, and one from the third, where it is `record`. The other words are
 * options, and the parser refuses those that do not fit together.
 */
export type ShapeWord =
  | ('aurora' | 'aurora-cluster' | 'replica' | 'no-db')
  | ('ecs' | 'asg' | 'eks' | 'fn' | 'lambda' | 'no-compute')
  | ('stop' | 'record' | 'arc' | 'accelerator' | 'cloudflare' | 'cdn')
  | ('both' | 'weighted' | 'geolocation' | 'failover')
  | ('armed' | 'name' | 'switch' | 'worker' | 'cold' | 'fence' | 'table' | 'no-write-url')
  | ('observe' | 'drill' | 'no-delete' | 'mapping' | 'one-region' | 'no-watch' | 'safe-stream')
  | ('any-region' | 'queue' | 'rule' | 'stop-by-hand' | 'default-restart')
  | `${'home' | 'standby'}=${string}`;

const ACCOUNT = '111122223333';
const NAMES = ['shop', 'blog', 'wiki'];
const BALANCER_ZONES: Readonly<Record<string, string>> = {
  'us-east-1': 'Z35SXDOTRQ7X7K',
  'us-east-2': 'Z3AADJGX6KTTL2',
  'us-west-2': 'Z1H1FL5HABSF5',
  'eu-west-1': 'Z32O12XQLNTSW2',
  'eu-central-1': 'Z215JYRZR1TBD5',
};
const ARC_REGIONS = ['us-east-1', 'us-west-2', 'eu-west-1', 'ap-northeast-1', 'ap-southeast-2'];

interface Shape {
  readonly name: string;
  readonly nth: number;
  readonly home: string;
  readonly standby: string;
  readonly has: (word: ShapeWord) => boolean;
}

function parseShape(words: readonly ShapeWord[], nth: number): Shape {
  const findRegion = (side: string): string | undefined =>
    words.find((one) => one.startsWith(`${side}=`))?.split('=')[1];
  return {
    name: NAMES[nth] ?? `app${nth}`,
    nth,
    home: findRegion('home') ?? 'us-east-2',
    standby: findRegion('standby') ?? 'us-west-2',
    has: (word) => words.includes(word),
  };
}

const buildSides = ({ home, standby }: Shape, build: (region: string, letter: string) => unknown): object => ({
  home: build(home, 'a'),
  standby: build(standby, 'b'),
});
const buildDriver = ({ name }: Shape, what: string): object => ({
  observe: `${name}-${what}-look`,
  set: `${name}-${what}-set`,
});
const hasZone = ({ has }: Shape): boolean => !has('accelerator') && !has('cloudflare') && !has('cdn');

function buildDatabase(shape: Shape): unknown {
  const { name, has } = shape;
  if (has('no-db')) return 'none';
  const kind = has('replica')
    ? { kind: 'rds-replica', replaceStandby: !has('no-delete') }
    : { kind: 'aurora-global', globalCluster: name, writesThrough: has('aurora') ? 'global' : 'cluster' };
  return {
    ...kind,
    ...buildSides(shape, (_, letter) => `${name}-${letter}`),
    ...(has('no-delete') && { mayDelete: false }),
    maxLoss_s: 60,
    syncedFor_minutes: 2,
  };
}

function buildService(shape: Shape, service: 'web' | 'jobs'): object {
  const { name, has } = shape;
  const isWorker = service === 'jobs';
  const place = (kind: string, locate: (letter: string) => object): object => ({
    kind,
    ...buildSides(shape, (region, letter) => ({
      ...locate(letter),
      ...(!isWorker && {
        targetGroupArn: `arn:aws:elasticloadbalancing:${region}:${ACCOUNT}:targetgroup/${name}/0123456789abcdef`,
      }),
    })),
  });
  const warmCount = has('both') ? 3 : 1;
  const idleCount = isWorker || has('cold') ? 0 : warmCount;
  return {
    name: service,
    ...(isWorker && { worker: true }),
    ...(has('ecs') && place('ecs', () => ({ cluster: name, service }))),
    ...(has('asg') && place('ec2', (letter) => ({ group: `${name}-${service}-${letter}` }))),
    ...(has('eks') && place('eks', (letter) => ({ cluster: `main-${letter}`, namespace: name, deployment: service }))),
    ...(has('fn') && { kind: 'function', function: buildDriver(shape, service) }),
    active: isWorker ? { min: 1, desired: 2, max: 4 } : { min: 4, desired: 6, max: 12 },
    idle: { min: idleCount, desired: idleCount, max: 4 },
  };
}

/** The two regions' functions have different names, and one of each has a reserved concurrency. */
function buildFunctions(shape: Shape): object {
  const locate = (_: string, letter: string): object => {
    const [read, write] = [`${shape.name}-read-${letter}`, `${shape.name}-write-${letter}`];
    return { functions: [read, write], reserved: { [write]: 40 } };
  };
  return { kind: 'lambda', name: 'api', ...buildSides(shape, locate) };
}

function buildServices(shape: Shape): object[] {
  const { has } = shape;
  if (has('lambda')) return [buildFunctions(shape)];
  return [buildService(shape, 'web'), ...(has('worker') ? [buildService(shape, 'jobs')] : [])];
}

function buildWorkers(shape: Shape): object[] {
  const { name, nth, has } = shape;
  const mapping = {
    kind: 'event-source-mapping',
    name: 'mailer',
    ...buildSides(shape, (_, letter) => ({ uuid: `${letter}${nth}1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f` })),
  };
  const rule = {
    kind: 'eventbridge-rule',
    name: 'order-placed',
    ...buildSides(shape, (_, letter) => ({ name: `${name}-order-placed-${letter}` })),
  };
  return [...(has('mapping') ? [mapping] : []), ...(has('rule') ? [rule] : [])];
}

function buildSwitches(shape: Shape): object[] {
  const { name, nth, has } = shape;
  const databaseName = {
    kind: 'route53-name',
    name: 'db',
    record: `db.${name}.internal`,
    hostedZoneId: `Z0PRIVATE${nth}`,
    ...buildSides(
      shape,
      (region, letter) => `${name}-${letter}.${has('replica') ? '' : 'cluster-'}c0example.${region}.rds.amazonaws.com`,
    ),
  };
  const uploads = { kind: 'function', name: 'uploads', function: buildDriver(shape, 'uploads') };
  return [...(has('name') ? [databaseName] : []), ...(has('switch') ? [uploads] : [])];
}

function buildStrategy(shape: Shape): object {
  const { name, nth, has } = shape;
  const buildId = (digit: number): string => `${digit}${nth}1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f`;
  if (has('cdn')) return { strategy: 'function', function: buildDriver(shape, 'cdn') };
  if (has('cloudflare')) return { strategy: 'cloudflare', zoneId: 'a'.repeat(32), tokenSecret: 'dns/cloudflare' };
  if (has('accelerator')) {
    const listener = `arn:aws:globalaccelerator::${ACCOUNT}:accelerator/${buildId(8)}/listener/5a6b7c8d`;
    return {
      strategy: 'accelerator',
      endpointGroups: buildSides(shape, (_, letter) => `${listener}/endpoint-group/${letter}a1b2c3d4e5f`),
    };
  }
  if (has('arc')) {
    const panel = `arn:aws:route53-recovery-control::${ACCOUNT}:controlpanel/0123456789abcdef`;
    return {
      strategy: 'arc',
      controls: buildSides(shape, (_, letter) => `${panel}/routingcontrol/${letter}${nth}aa000000000001`),
      endpoints: ARC_REGIONS.map(
        (region, index) => `https://${index}abcdef0.route53-recovery-cluster.${region}.amazonaws.com/v1`,
      ),
    };
  }
  if (has('stop')) {
    return {
      strategy: 'stop',
      flag: { bucket: `muster-flag-${ACCOUNT}`, key: `${name}/standby-is-active` },
      healthCheckId: buildId(5),
      interval_s: 10,
      threshold: 3,
      ...((has('observe') || has('drill')) && { recordsInStack: true }),
      ...(has('armed') && { homeCheckId: buildId(6) }),
    };
  }
  const routing = (['weighted', 'geolocation', 'failover'] as const).find(has);
  return {
    strategy: 'record',
    ...(has('armed') && { routing: 'failover' }),
    ...(has('both') && { routing: 'latency', standbyCheckId: buildId(7) }),
    ...(routing && { routing }),
  };
}

function buildApplication(shape: Shape): object {
  const { name, home, standby, has } = shape;
  const domain = `${name}.example.com`;
  const listener = `arn:aws:elasticloadbalancing:${home}:${ACCOUNT}:listener/app/${name}-a/3c1f0f3e8d6b5a49/9a8b7c6d5e4f3a2b`;
  const switches = buildSwitches(shape);
  const workers = buildWorkers(shape);
  const writes = (['one-region', 'any-region'] as const).find(has);
  const leaveOut = [
    ...(has('safe-stream') ? [{ check: 'stream-workers', why: 'it skips handled writes' }] : []),
    ...(has('stop-by-hand') ? [{ check: 'fence', why: 'we stop it by hand' }] : []),
  ];
  return {
    home,
    standby,
    ...(has('both') && { serves: 'both' }),
    ...(has('armed') && { armed: { veto_s: 60, maxLoss_s: 300 } }),
    mode: (['observe', 'drill'] as const).find(has),
    // As in the example, the tasks reconnect by themselves.
    ...(!has('default-restart') && { restartTasks: false }),
    bake_minutes: 10,
    prewarmKept_minutes: 10,
    database: buildDatabase(shape),
    ...(has('table') && { data: [{ kind: 'dynamodb-table', name: `${name}-stock`, writes }] }),
    ...(workers.length > 0 && { workers }),
    ...(has('queue') && { queues: [buildSides(shape, (_, letter) => `${name}-jobs-${letter}`)] }),
    ...(leaveOut.length > 0 && { readiness: { leaveOut } }),
    ...(has('no-watch') && { watch: false }),
    ...(!has('no-compute') && { services: buildServices(shape) }),
    ...(has('fence') && { fence: { listeners: [listener] } }),
    ...(switches.length > 0 && { switches }),
    traffic: {
      record: domain,
      ...buildSides(shape, (region, letter) => ({
        target: has('lambda')
          ? `d-${name}${letter}77.execute-api.${region}.amazonaws.com`
          : `${name}-${letter}77.${region}.elb.amazonaws.com`,
        ...(hasZone(shape) && !has('lambda') && { zoneId: BALANCER_ZONES[region] }),
      })),
      ...(hasZone(shape) && { hostedZoneId: 'Z0EXAMPLE1' }),
      ...buildStrategy(shape),
    },
    verify: {
      healthUrl: `https://${domain}/healthz`,
      ...(!has('no-write-url') && { writeUrl: `https://${domain}/muster/check-write` }),
      resolvers: ['1.1.1.1', '8.8.8.8'],
      ...((!hasZone(shape) || has('lambda')) && { regionHeader: 'x-region' }),
    },
    drill: {
      ...(hasZone(shape) && { record: `drill-${domain}` }),
      ...(!has('no-compute') && !has('lambda') && { scaleOut_percent: 50 }),
      smokeTests: [{ kind: 'http', name: 'front', url: `https://${domain}/` }],
    },
  };
}

/**
 * Builds a validated configuration with one application for each list of words, named `shop`, `blog` and `wiki` in that
 * order. Several applications form the group `all`, with one wave each.
 */
export const buildShape = (...applications: readonly (readonly ShapeWord[])[]): Config =>
  parseConfigOrThrow(formatShape(...applications));

/** Returns the text of the `muster.yaml` that `buildShape` reads. */
export function formatShape(...applications: readonly (readonly ShapeWord[])[]): string {
  const shapes = applications.map(parseShape);
  const people = ['ana', 'bo', 'chen', 'dee', 'eli'].map((id) => [
    id,
    { name: id, slack: [`U0${id.toUpperCase()}`], aws: [`arn:aws:iam::${ACCOUNT}:user/${id}`], approver: id !== 'dee' },
  ]);
  const file = {
    version: 1,
    account: ACCOUNT,
    slack: { team_id: 'T0MUSTER1', app_id: 'A0MUSTER1', channel: 'C0INCIDENT' },
    people: Object.fromEntries(people),
    paging: { topicArn: `arn:aws:sns:${shapes[0]?.standby}:${ACCOUNT}:muster-pages` },
    ...(shapes.length > 1 && { groups: { all: shapes.map(({ name }) => [name]) } }),
    applications: Object.fromEntries(shapes.map((shape) => [shape.name, buildApplication(shape)])),
  };
  return JSON.stringify(file, null, 1);
}
