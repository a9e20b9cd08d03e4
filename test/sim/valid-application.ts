import fc from 'fast-check';
import type { ApplicationConfig, CapacityConfig } from '../../core/base/config/schema.ts';
import { findTargetZoneId } from '../../core/base/config/target-zones.ts';
import { ROUTINGS } from '../../core/base/config/traffic.ts';
import { ACCELERATOR_API_REGION } from '../../core/drivers/accelerator.ts';

/** What an application shares with the others of its file. */
export interface Surroundings {
  readonly name: string;
  readonly home: string;
  readonly standby: string;
  readonly accountId: string;
  /** In another account than Muster's: zones and buckets are not shared with it. */
  readonly isElsewhere: boolean;
  /** Several applications stand behind one load balancer. */
  readonly sharesBalancer: boolean;
}

type Json = Readonly<Record<string, unknown>>;
const both = <T>(of: (side: 'home' | 'standby') => T) => ({ home: of('home'), standby: of('standby') });
/** Keys with a default, each there or not. */
const some = (model: Readonly<Record<string, fc.Arbitrary<unknown>>>): fc.Arbitrary<Json> =>
  fc.record(model, { requiredKeys: [] });
const whole = (min: number, max: number) => fc.integer({ min, max });

/** `min <= desired <= max`. */
const capacity = (least: number, most: number): fc.Arbitrary<CapacityConfig> =>
  fc
    .tuple(whole(least, most), whole(0, 3), whole(0, 3))
    .map(([desired, less, more]) => ({ min: Math.max(0, desired - less), desired, max: desired + more }));
const NONE = { min: 0, desired: 0, max: 0 };

const database = ({ name, standby }: Surroundings): fc.Arbitrary<Json> =>
  fc.oneof(
    some({
      writesThrough: fc.constantFrom('cluster', 'global'),
      stuckAfter_minutes: whole(2, 120),
      syncedBelow_ms: fc.constantFrom(1, 500, 60_000),
      syncedFor_minutes: whole(1, 120),
      recreate: fc.constantFrom('api', 'by-hand', { terraform: { project: `${name}-database`, region: standby } }),
      rescueWithin_days: whole(1, 35),
      addInstance: fc.constantFrom({ class: 'db.r6g.2xlarge' }, { class: 'db.x2g.large', parameterGroup: name }),
    }).map((more) => ({
      kind: 'aurora-global',
      globalCluster: `${name}-global`,
      ...both((side) => `${name}-${side}`),
      maxLoss_s: 60,
      ...more,
    })),
    some({
      stuckAfter_minutes: whole(2, 120),
      syncedFor_minutes: whole(1, 120),
      recreate: fc.constantFrom('api', 'by-hand', { terraform: { project: `${name}-database`, region: standby } }),
      replaceStandby: fc.boolean(),
    }).map((more) => ({ kind: 'rds-replica', ...both((side) => `${name}-${side}`), maxLoss_s: 60, ...more })),
    fc.constant({ kind: 'none' }),
  );

const arnOf = ({ accountId, ...regions }: Surroundings, side: 'home' | 'standby', what: string): string =>
  `arn:aws:elasticloadbalancing:${regions[side]}:${accountId}:${what}`;
const targetGroup = (of: Surroundings, side: 'home' | 'standby', service: string): string =>
  arnOf(of, side, `targetgroup/${of.name}-${service}/0123456789abcdef`);

/** The two regions may have lists of different lengths. */
const functions = (of: Surroundings, name: string): fc.Arbitrary<Json> =>
  fc.record(both(() => whole(1, 6))).map((counts) => ({
    kind: 'lambda',
    name,
    ...both((side) => ({
      functions: Array.from({ length: counts[side] }, (_, index) => `${of.name}-${name}-${index}`),
      ...(counts[side] % 2 === 0 && { reserved: { [`${of.name}-${name}-1`]: 5 } }),
    })),
  }));

/** The first one serves users. */
const service = (of: Surroundings, name: string): fc.Arbitrary<Json> =>
  fc.constantFrom('ecs', 'ec2', 'worker', 'eks', 'function', 'lambda').chain((drawn): fc.Arbitrary<Json> => {
    const kind = (drawn === 'worker' || drawn === 'lambda') && name === 'web' ? 'ecs' : drawn;
    if (kind === 'lambda') return functions(of, name);
    const place = {
      ecs: { cluster: 'main', service: `${of.name}-${name}` },
      ec2: { group: `${of.name}-${name}` },
      eks: { cluster: 'main', namespace: 'apps', deployment: `${of.name}-${name}` },
      function: {},
    }[kind === 'worker' ? 'ecs' : kind];
    // Kubernetes takes no bound of 0 for pods that run.
    const limit = ({ min, desired, max }: CapacityConfig) =>
      kind === 'eks'
        ? { min: Math.max(min, Math.sign(desired)), desired, max: Math.max(max, 1) }
        : { min, desired, max };
    const hasUsers = name === 'web' ? fc.constant(true) : fc.boolean();
    return fc
      .record({ hasUsers, active: capacity(1, 6), idle: capacity(0, 2) })
      .map(({ hasUsers: isBehindBalancer, active, idle }) => ({
        kind: kind === 'worker' ? 'ecs' : kind,
        name,
        ...(kind === 'function' ? { function: { observe: 'pools-look', set: 'pools-set' } } : {}),
        ...both((side) => ({
          ...place,
          ...(isBehindBalancer ? { targetGroupArn: targetGroup(of, side, name) } : {}),
        })),
        active: limit(active),
        idle: kind === 'worker' ? NONE : limit(idle),
        ...(kind === 'worker' ? { worker: true } : {}),
      }));
  });
const services = (of: Surroundings): fc.Arbitrary<readonly Json[]> =>
  fc
    .subarray(['web', 'api', 'jobs'])
    .chain((names): fc.Arbitrary<readonly Json[]> => fc.tuple(...names.map((name) => service(of, name))));

const workers = ({ name }: Surroundings): fc.Arbitrary<readonly Json[]> =>
  fc.subarray([
    { kind: 'eventbridge-rule', name: 'nightly', ...both((side) => ({ name: `${name}-${side}` })) },
    {
      kind: 'schedule',
      name: 'hourly',
      ...both((side) => ({ name: `${name}-${side}`, roleName: `schedules/${name}` })),
    },
    {
      kind: 'event-source-mapping',
      name: 'queue',
      ...both((side) => ({ uuid: `${uuidOf(name)}${side === 'home' ? 'a' : 'b'}` })),
    },
  ]);
/** All but its last digit. */
const uuidOf = (name: string): string => `${Buffer.from(name.padEnd(4)).toString('hex')}-0000-4000-8000-00000000000`;

const traffic = (of: Surroundings): fc.Arbitrary<Json> => {
  const { name, isElsewhere } = of;
  const balancer = of.sharesBalancer ? 'main' : name;
  // As AWS shows them: an Application Load Balancer, with capital letters or the prefix of its IPv6 name, and a network one.
  const target = (shape: string, side: 'home' | 'standby'): string =>
    shape === 'network'
      ? `${balancer}-${side}.elb.${of[side]}.amazonaws.com`
      : `${shape}${balancer}-${side}.${of[side]}.elb.amazonaws.com`;
  const zone = isElsewhere ? `${name}.example.org` : 'example.com';
  const common = {
    record: `${name}.${zone}`,
    hostedZoneId: isElsewhere ? `Z0${name.toUpperCase()}` : 'Z0SHARED',
  };
  const more = some({ names: fc.constant([`www.${name}.${zone}`]), early: fc.boolean(), ipv6: fc.boolean() });
  const checked = { interval_s: fc.constantFrom(10, 30), threshold: whole(1, 10), hasOwnCheck: fc.boolean() };
  const stop = fc.record(checked).map(({ hasOwnCheck, ...rest }) => ({
    strategy: 'stop',
    flag: { bucket: isElsewhere ? `${name}-flags` : 'flags', key: `${name}/on` },
    healthCheckId: `check-${name}`,
    ...(hasOwnCheck ? { homeCheckId: `home-${name}` } : {}),
    ...(rest.threshold % 2 === 0 ? { recordsInStack: false } : {}),
    ...rest,
  }));
  // These send all users to home until Muster moves them. The explorer draws the others.
  const routings = ['simple', 'cname', 'weighted'];
  const shapes = fc.constantFrom('', ...(of.sharesBalancer ? [] : ['App-', 'dualstack.', 'network']));
  return fc
    .tuple(fc.oneof(fc.constant({ strategy: 'record' }), stop), whole(1, 300), shapes, more)
    .map(([strategy, ttl_s, shape, rest]) => ({
      ...common,
      ttl_s,
      ...both((side) => ({ target: target(shape, side), zoneId: `Z0ELB${side.length}` })),
      ...strategy,
      ...(strategy.strategy === 'record' && ttl_s % 2 === 0 ? { routing: routings[ttl_s % 3] } : {}),
      ...rest,
    }));
};

const verify = ({ name, isElsewhere }: Surroundings): fc.Arbitrary<Json> => {
  const host = isElsewhere ? `${name}.${name}.example.org` : `${name}.example.com`;
  const urls = ['/', '/healthz', ':8443/status', '/up?deep=1'].map((rest) => `https://${host}${rest}`);
  const resolvers = fc.constantFrom(['1.1.1.1'], ['8.8.8.8', '9.9.9.9'], ['10.0.0.2'], ['2606:4700:4700::1111']);
  return fc
    .record({
      healthUrl: fc.constantFrom(...urls, `https://status.example.net/${name}`),
      resolvers,
      more: some({
        writeUrl: fc.constantFrom(`https://${host}/muster/check-write`, `https://write.${host}/test`),
        needsWriter: fc.boolean(),
        regionHeader: fc.constant('X-Region'),
        inARow: whole(1, 20),
        every_s: whole(1, 60),
        within_minutes: whole(1, 60),
        alarms: fc.constant([`${name}-errors`]),
      }),
    })
    .map(({ more, ...rest }) => ({
      ...rest,
      ...more,
      // The write at the users' name is the one that demands a secret.
      ...(String(more['writeUrl']).endsWith('/check-write') && { headers: { secret: `${name}/muster-headers` } }),
    }));
};

const data = ({ name }: Surroundings): fc.Arbitrary<readonly Json[]> =>
  fc.subarray<Json>([
    { kind: 'dynamodb-table', name: `${name}-orders` },
    { kind: 'dynamodb-table', name: `${name}-stock`, writes: 'one-region' },
    { kind: 's3-bucket', ...both((side) => `${name}-photos-${side}`) },
    { kind: 's3-bucket', ...both((side) => `${name}-files-${side}`), prefix: 'orders/' },
  ]);

const drill = ({ name, isElsewhere }: Surroundings): fc.Arbitrary<Json> => {
  const zone = isElsewhere ? `${name}.example.org` : 'example.com';
  return some({
    record: fc.constant(`standby-${name}.${zone}`),
    host: fc.constant(`ready-${name}.${zone}`),
    smokeTests: fc.subarray([
      { kind: 'http', name: 'front', url: `https://${name}.${zone}/`, contains: 'Welcome' },
      { kind: 'lambda', name: 'order', function: `${name}-smoke-test`, contains: 'works' },
    ]),
    tables: fc.constant([`${name}-carts`]),
    buckets: fc.constant([both((side) => `${name}-images-${side}`)]),
    scaleOut_percent: whole(1, 100),
  });
};

const ownSteps = ({ name }: Surroundings): fc.Arbitrary<Json> => {
  const step = (point: string, more: Json = {}) =>
    fc.constantFrom<Json>(
      { title: `Our ${point}`, function: `${name}-${point}`, ...more },
      { title: `Our ${point}`, function: `${name}-${point}`, on: ['failback'], within_minutes: 1 },
      { title: `Our ${point}`, ask: 'Has the bank opened the new addresses?' },
    );
  return some({ capacity: step('capacity', { undo: true }), ready: step('ready'), served: step('served') });
};

const COST = {
  ...{ annualRevenue: 5_000_000, incidentHours: 6, outagesPerYear: 0.3, avoided: 0.9, years: 3 },
  ...{ singleRegionMonthly: 9_000, multiRegionMonthly: 12_000 },
};

/** One valid application: each kind of database, service and worker, both strategies, and every optional key. */
const fullApplication = (of: Surroundings): fc.Arbitrary<Json> => {
  const { name, home, standby } = of;
  const code = {
    variables: { active_region: both((side) => of[side]) },
    plans: [{ project: `${name}-plan`, region: standby }],
  };
  /** What an application has for itself alone. */
  const own = {
    listener: fc.constant({
      arn: arnOf(of, 'standby', `listener/app/${name}/1/2`),
      activeTargetGroupArn: targetGroup(of, 'standby', 'web'),
    }),
    fence: fc.constantFrom(1, 2).map((count) => ({
      listeners: [3, 4].slice(0, count).map((last) => arnOf(of, 'home', `listener/app/${name}/1/${last}`)),
    })),
  };
  const optional = some({
    ...(of.sharesBalancer ? {} : own),
    caches: fc.constant([{ globalDatastore: `ldgnf-${name}`, ...both((side) => `${name}-${side}`) }]),
    infrastructureCode: fc.constant(code),
    targets: fc.constant({ rto_minutes: 15, rpo_s: 60 }),
    data: data(of),
    drill: drill(of),
    steps: ownSteps(of),
    cost: fc.constant(COST),
    readiness: fc.constant({
      leaveOut: ['ttl', 'needs-home', 'standby-seen', 'last-drill', 'test-write'].map((check) => ({
        check,
        why: 'it is meant to be so',
      })),
      accept: [{ name: '/admin/*', why: 'staff can wait' }],
    }),
    enough_percent: whole(1, 100),
    followLoad: fc.boolean(),
    watch: fc.boolean(),
    alarms: fc.constant([`${name}-down`]),
    prewarm: fc.boolean(),
    prewarmKept_minutes: whole(0, 1_440),
    bake_minutes: whole(0, 1_440),
    restartTasks: fc.boolean(),
    rehearseEvery_days: whole(0, 365),
    workers: workers(of),
    queues: fc.subarray(['', '.fifo'].map((suffix) => both((side) => `${name}-${side}${suffix}`))),
  });
  return fc
    .record({ database: database(of), services: services(of), traffic: traffic(of), verify: verify(of), optional })
    .map(({ optional: more, ...rest }) => ({ home, standby, ...rest, ...more, ...isolated(of, rest.verify, more) }));
};

/** Adds `drill.isolate` wherever the other keys allow it. */
function isolated({ isElsewhere }: Surroundings, { alarms }: Json, { drill }: Json): Json {
  const isolate = { subnets: ['subnet-0a1b2c3d', 'subnet-0123456789abcdef0'], for_minutes: 1 };
  return isElsewhere || alarms === undefined || drill === undefined ? {} : { drill: { ...drill, isolate } };
}

/** A first file: API Gateway with any routing, functions or no services, and no key that has a default. */
const shortApplication = (of: Surroundings): fc.Arbitrary<Json> => {
  const { name, home, standby, isElsewhere } = of;
  const record = isElsewhere ? `${name}.${name}.example.org` : `${name}.example.com`;
  const targets = both((side) => {
    const target = `d-${name}.execute-api.${of[side]}.amazonaws.com`;
    return { target, ...(findTargetZoneId(target) === undefined && { zoneId: 'Z0GATEWAY' }) };
  });
  const hostedZoneId = isElsewhere ? `Z0${name.toUpperCase()}` : 'Z0SHARED';
  return fc
    .tuple(
      database(of),
      fc.constantFrom(...ROUTINGS),
      fc.constantFrom('https', 'http'),
      some({
        services: fc.tuple(functions(of, 'api')),
        data: data(of),
        workers: workers(of),
        armed: fc.constant(false),
      }),
    )
    .map(([drawn, routing, scheme, more]) => ({
      home,
      standby,
      database: drawn,
      traffic: { strategy: 'record', record, hostedZoneId, routing, ...targets },
      verify: { healthUrl: `${scheme}://${record}/health` },
      ...more,
    }));
};

/** Puts some applications behind an accelerator, and lets both regions of a part of those serve. */
function withAccelerator({ name, home, accountId }: Surroundings, app: Json): Json {
  const { traffic, database, data = [], drill, services } = app as unknown as ApplicationConfig;
  if (traffic.strategy !== 'record' || traffic.ttl_s % 5 > 1 || home === ACCELERATOR_API_REGION) return app;
  const listenerArn = `arn:aws:globalaccelerator::${accountId}:accelerator/${Buffer.from(name).toString('hex')}/listener/5a6b7c8d`;
  const canServeBoth =
    traffic.ttl_s % 5 === 0 &&
    database.kind !== 'rds-replica' &&
    services.every(({ kind, active }) => kind === 'lambda' || active.desired > 0);
  return {
    ...app,
    ...(canServeBoth && {
      serves: 'both',
      listener: undefined,
      data: data.filter((store) => !('writes' in store && store.writes === 'one-region')),
      services: services.map((one) =>
        one.kind === 'lambda' || one.idle.desired > 0 || ('worker' in one && one.worker)
          ? one
          : { ...one, idle: one.active },
      ),
    }),
    ...(drill && { drill: { ...drill, record: undefined } }),
    traffic: {
      strategy: 'accelerator',
      record: traffic.record,
      endpointGroups: both((side) => `${listenerArn}/endpoint-group/${side === 'home' ? '0a1b' : '6a7b'}`),
      ...both((side) => ({ target: traffic[side].target })),
    },
  };
}

/** Moves the records of some applications to Cloudflare. */
function withCloudflare({ isElsewhere }: Surroundings, app: Json): Json {
  const { traffic, drill } = app as unknown as ApplicationConfig;
  if (traffic.strategy !== 'record' || traffic.ttl_s % 5 !== 2 || isElsewhere) return app;
  return {
    ...app,
    ...(drill && { drill: { ...drill, record: undefined } }),
    traffic: {
      strategy: 'cloudflare',
      zoneId: 'a'.repeat(32),
      tokenSecret: 'dns/cloudflare',
      record: traffic.record,
      ttl_s: traffic.ttl_s,
      ...both((side) => ({ target: traffic[side].target })),
    },
  };
}

export const validApplication = (of: Surroundings): fc.Arbitrary<Json> =>
  fc.oneof(
    { arbitrary: fullApplication(of).map((app) => withCloudflare(of, withAccelerator(of, app))), weight: 3 },
    { arbitrary: shortApplication(of), weight: 1 },
  );
