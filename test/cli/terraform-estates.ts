import fc from 'fast-check';

/**
 * What a team runs, for property tests of `muster discover`. `estates` draws it, `statesOf` (terraform-states.ts) writes its
 * Terraform states, `discovered` reads them, and `filledIn` (both in terraform-filled.ts) fills in what they do not tell.
 */
export interface Estate {
  readonly home: string;
  readonly standby: string;
  readonly applications: readonly Deployed[];
  /** One state for all; one a region, home's with what is global; or one a region and one for what is global. */
  readonly files: 'one' | 'by-region' | 'by-layer';
  /** After a first apply attributes that AWS computes later are empty: a global cluster's members, a target group's balancers. */
  readonly isRefreshed: boolean;
  /** Version 6 of the provider writes the region into every resource; before, an alias of the provider tells it. */
  readonly provider: 5 | 6;
}

export interface Deployed {
  readonly name: string;
  /** The first has a target group, and users come to it. Of `ec2` there is one. */
  readonly services: readonly Running[];
  readonly kind: 'ecs' | 'ec2';
  /** `named`: `shop-use1`. `generated`: as the CDK names clusters. */
  readonly database: 'none' | 'named' | 'generated';
  /** How users' name is known: by an alias record, or by the certificate of the load balancer alone, or not at all. */
  readonly dns: 'record' | 'certificate' | 'wildcard' | 'none';
  /** Load balancers and target groups: the same names in both regions, names with the region, or generated ones. */
  readonly naming: Naming;
  readonly active: Side;
  /** Of `ecs`: the last deployment has swapped the target group that Terraform made it with for the other one. */
  readonly isBlueGreen: boolean;
  readonly healthPath: string;
}
export interface Running {
  readonly name: string;
  readonly active: Capacity;
  readonly idle: Capacity;
  readonly isScaled: boolean;
}
export interface Capacity {
  readonly min: number;
  readonly desired: number;
  readonly max: number;
}
export type Side = 'home' | 'standby';
type Naming = 'same' | 'by-region' | 'generated';

export const ACCOUNT = '111122223333';
export const ZONE = { id: 'Z0EXAMPLEZONE', name: 'example.com' };
/** Each region with the zone of its load balancers (Elastic Load Balancing endpoints, AWS General Reference). */
export const BALANCER_ZONES: Readonly<Record<string, string>> = {
  'us-east-1': 'Z35SXDOTRQ7X7K',
  'us-east-2': 'Z3AADJGX6KTTL2',
  'us-west-2': 'Z1H1FL5HABSF5',
  'eu-west-1': 'Z32O12XQLNTSW2',
  'eu-central-1': 'Z215JYRZR1TBD5',
};

const capacity = (lowest: number, highest: number): fc.Arbitrary<Capacity> =>
  fc
    .tuple(fc.nat(2), fc.integer({ min: lowest, max: highest }), fc.nat(6))
    .map(([below, desired, above]) => ({ min: Math.max(0, desired - below), desired, max: desired + above }));

const running = (name: string): fc.Arbitrary<Running> =>
  fc
    .record({ active: capacity(1, 6), idle: capacity(0, 2), isScaled: fc.boolean() })
    .map(({ active, idle, isScaled }) => ({
      name,
      isScaled,
      active: isScaled ? active : fixed(active.desired),
      // The standby runs less capacity than the active side. No other feature tells the two apart.
      idle: idle.desired >= active.desired ? fixed(0) : isScaled ? idle : fixed(idle.desired),
    }));
const fixed = (desired: number): Capacity => ({ min: desired, desired, max: desired });

const deployed = (name: string): fc.Arbitrary<Deployed> =>
  fc.constantFrom('ecs' as const, 'ec2' as const).chain((kind) =>
    fc.record({
      name: fc.constant(name),
      kind: fc.constant(kind),
      services:
        kind === 'ec2'
          ? fc.tuple(running(name))
          : fc
              .subarray(['orders', 'mails'])
              .chain((others) => fc.tuple(...['web', ...others].map((each) => running(each)))),
      database: fc.constantFrom('none' as const, 'named' as const, 'generated' as const),
      dns: fc.constantFrom('record' as const, 'certificate' as const, 'wildcard' as const, 'none' as const),
      naming: fc.constantFrom('same' as const, 'by-region' as const, 'generated' as const),
      active: fc.constantFrom('home' as const, 'home' as const, 'standby' as const),
      isBlueGreen: kind === 'ecs' ? fc.boolean() : fc.constant(false),
      healthPath: fc.constantFrom('/', '/healthz', '/up?deep=1'),
    }),
  );

/** One to three applications in two regions. */
export const estates: fc.Arbitrary<Estate> = fc
  .tuple(
    fc.uniqueArray(fc.constantFrom(...Object.keys(BALANCER_ZONES)), { minLength: 2, maxLength: 2 }),
    fc.subarray(['till', 'blog', 'desk'], { minLength: 1 }),
  )
  .chain(([[home = '', standby = ''], names]) =>
    fc.record({
      home: fc.constant(home),
      standby: fc.constant(standby),
      applications: fc.tuple(...names.map((name) => deployed(name))),
      files: fc.constantFrom('one' as const, 'by-region' as const, 'by-layer' as const),
      isRefreshed: fc.boolean(),
      provider: fc.constantFrom(5 as const, 6 as const),
    }),
  );

/** `us-west-2` -> `usw2`. */
const short = (region: string): string => region.replace(/^(..)-(.)[a-z]*-(\d)$/, '$1$2$3');
/** Letters that look drawn, and are the same each time. */
export function hash(text: string): string {
  let sum = 7;
  for (const letter of text) sum = (sum * 31 + letter.charCodeAt(0)) % 2_176_782_336;
  return sum.toString(36).padStart(6, '0');
}

/** Returns the names of an application's resources. */
export function namesOf(app: Deployed, estate: Estate, side: Side) {
  const region = estate[side];
  const named = (naming: Naming, what: string): string =>
    naming === 'same'
      ? app.name
      : naming === 'by-region'
        ? `${app.name}-${short(region)}`
        : `${app.name}-${what}-${hash(`${region} ${app.name} ${what}`)}`;
  const arn = (service: string, rest: string): string => `arn:aws:${service}:${region}:${ACCOUNT}:${rest}`;
  const balancer = named(app.naming, 'lb');
  const targetGroup = named(app.naming, 'tg');
  const database =
    app.database === 'generated'
      ? `${app.name}stack-database${hash(`${region} database`)}-${hash(`${app.name} ${region}`)}`
      : `${app.name}-${short(region)}`;
  return {
    region,
    arn,
    /** Of ECS; it has the same name in both regions, or one with the region. */
    cluster: named(app.naming === 'generated' ? 'same' : app.naming, 'cluster'),
    /** Of EC2. */
    group: named(app.naming === 'generated' ? 'by-region' : app.naming, 'group'),
    balancer,
    balancerArn: arn('elasticloadbalancing', `loadbalancer/app/${balancer}/${hash(balancer)}`),
    host: `${balancer}-${hash(region)}.${region}.elb.amazonaws.com`,
    targetGroup,
    targetGroupArn: arn('elasticloadbalancing', `targetgroup/${targetGroup}/${hash(targetGroup)}`),
    certificateArn: arn('acm', `certificate/${hash(app.name)}`),
    database,
    databaseArn: arn('rds', `cluster:${database}`),
  };
}

export const globalClusterOf = (app: Deployed): string => `${app.name}-global`;
export const recordOf = (app: Deployed): string => `${app.name}.${ZONE.name}`;
