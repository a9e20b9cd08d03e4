import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { draftApplications } from '../../../cli/discover/draft.ts';
import { listMembers } from '../../../cli/discover/merge.ts';
import { type InitAnswers, renderConfig } from '../../../cli/discover/write/write.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import {
  ANSWERS,
  aliasRecord,
  arn,
  balancer,
  cname,
  elb,
  failover,
  getBalancerHost,
  HOME,
  inBoth,
  listener,
  type Part,
  STANDBY,
  weighted,
} from '../terraform-shapes.ts';
import { discover, endpoint, entrance, globalCluster, instance, replicated, task, writer } from './accounts.ts';

const DB = writer('orders');
const ORDERS = globalCluster('orders');
const WWW = [...ORDERS, ...entrance('www')];
const withoutRecord = (parts: readonly Part[]): Part[] => parts.slice(0, -1);

async function write(parts: readonly Part[], leftOut: readonly string[] = [], answers: Partial<InitAnswers> = {}) {
  const found = await discover(...parts);
  const drafts = draftApplications(found.inventory, { leftOut }).filter(({ isLeftOut }) => !isLeftOut);
  const { text, problems } = renderConfig(drafts, { ...ANSWERS, ...answers }, found);
  const members = drafts.map((draft) =>
    listMembers(draft)
      .map(({ name }) => name)
      .join('+'),
  );
  return { text, members, open: problems.map(({ key, fix }) => `${key}: ${fix}`), apps: parse(text).applications };
}

/** A service of the cluster `all`, behind a load balancer with a record for each name. */
const inSharedCluster = (service: string, names: readonly string[], variables = {}): Part[] => [
  ...inBoth((region) => [
    ...names.flatMap((name) => [balancer(region, name, name === 'inner'), ...listener(region, name, name, `/${name}`)]),
    ...task(region, `all/${service}`, region === HOME ? variables : {}, {
      load_balancer: names.map((name) => ({ target_group_arn: elb(region, `targetgroup/${name}/1`) })),
    }),
  ]),
  ...names.map((name) => aliasRecord(`${name}.desk.example`, getBalancerHost(HOME, name))),
];

const onFlag = (name: string, id: string): Part[] => [
  ...withoutRecord(entrance(name)),
  ['aws_route53_health_check', { id, invert_healthcheck: true, request_interval: 10, failure_threshold: 1 }],
  aliasRecord(`${name}.desk.example`, getBalancerHost(HOME, name), { ...failover('PRIMARY'), health_check_id: id }),
  aliasRecord(`${name}.desk.example`, getBalancerHost(STANDBY, name), failover('SECONDARY')),
];

test('load balancers on one database become one valid application, in any order', async () => {
  const parts: Part[] = [
    ...entrance('admin'),
    ...withoutRecord(entrance('api')),
    ['aws_route53_zone', { zone_id: 'Z0ORG', name: 'desk.org' }],
    cname('api.desk.org', getBalancerHost(HOME, 'api'), { zone_id: 'Z0ORG', ttl: 120 }),
    ...WWW,
    cname('db.desk.example', DB),
    ...inBoth((region) =>
      ['api-sync', 'nightly'].map((name) => [
        'aws_cloudwatch_event_rule',
        { arn: arn('events', region, `rule/${name}`), name, state: region === HOME ? 'ENABLED' : 'DISABLED' },
      ]),
    ),
  ];
  const { apps, open, text } = await write(parts);
  expect(open).toEqual([]);
  expect(apps.desk).toMatchObject({
    services: [{ name: 'web' }, { name: 'api-web' }, { name: 'admin-web' }],
    workers: [{ name: 'api-sync' }, { name: 'nightly' }],
    switches: [{ record: 'db.desk.example' }],
    traffic: {
      record: 'www.desk.example',
      ttl_s: 120,
      entrances: [
        { record: 'api.desk.org', hostedZoneId: 'Z0ORG', routing: 'cname', healthUrl: 'https://api.desk.org/up' },
        { record: 'admin.desk.example', standby: { target: getBalancerHost(STANDBY, 'admin') } },
      ],
    },
  });
  expect(text).not.toContain('in no application above');
  expect((await write(parts.toReversed())).apps.desk.traffic).toEqual(apps.desk.traffic);
});

test.each<[string, Part[], string[]]>([
  ['a reader endpoint', [...WWW, ...entrance('api', endpoint(`orders-${HOME}`, HOME, 'cluster-ro-'))], ['desk+api']],
  ['the global endpoint', [...WWW, ...entrance('api', 'orders.global-g1.global.rds.amazonaws.com')], ['desk+api']],
  ['a read replica', [...replicated('x'), ...entrance('b', endpoint('x')), ...entrance('a', endpoint('x'))], ['a+b']],
  [
    'a database without a standby',
    [instance('x'), ...entrance('a', endpoint('x')), ...entrance('b', endpoint('x'))],
    ['a+b'],
  ],
  ['one flag', [...ORDERS, ...onFlag('api', 'c1'), ...onFlag('www', 'c1')], ['desk+api']],
  ['two flags', [...ORDERS, ...onFlag('api', 'c1'), ...onFlag('www', 'c2')], ['desk', 'api']],
  ['mixed strategies', [...WWW, ...onFlag('api', 'c1'), ...entrance('admin')], ['desk+admin', 'api']],
  [
    'users in both regions',
    [
      ...WWW,
      ...withoutRecord(entrance('api')),
      ...[HOME, STANDBY].map((region, index) =>
        aliasRecord('api.desk.example', getBalancerHost(region, 'api'), weighted(index + 1)),
      ),
    ],
    ['desk', 'api'],
  ],
  ['a stage with its own database', [...WWW, ...globalCluster('x'), ...entrance('qa', writer('x'))], ['desk', 'qa']],
  [
    'a worker that may be another application’s',
    [...WWW, ...inSharedCluster('a', ['a']), ...inSharedCluster('b', ['b']), ...inSharedCluster('jobs', [], { DB })],
    ['desk', 'a', 'b'],
  ],
])('an account with %s has these applications', async (_, parts, expected) => {
  expect((await write(parts)).members).toEqual(expected);
});

test.each<[string, Part[]]>([
  ['a guessed database', entrance('orders', '')],
  ['variables that name two databases', [...globalCluster('x'), ...entrance('bi', `${DB},${writer('x')}`)]],
])('a draft with %s only gets a note', async (_, parts) => {
  const { members, text } = await write([...WWW, ...parts]);
  expect(members).toHaveLength(2);
  expect(text).toContain('# NOTE: it may share the database orders with desk');
});

test('a seventh load balancer stays apart, and its advice gives a valid file', async () => {
  const parts = [...WWW, ...[...'fedcba'].flatMap((name) => entrance(name))];
  const { members, open, text } = await write(parts);
  expect(members).toEqual(['desk+a+b+c+d+e', 'f']);
  expect(open).toEqual([expect.stringContaining('applications.f.database: desk moves orders. Write none here')]);
  expect(parseConfig(text.replace('database: # FILL IN', 'database: none #')).ok).toBe(true);
  expect(await write(parts, ['desk'])).toMatchObject({ members: ['a+b+c+d+e+f'], open: [] });
});

test('an internal load balancer gets no health URL, and no entrance without a public name', async () => {
  const internal = (name: string): Part[] => entrance(name, DB, { isInternal: true });
  const { apps, open } = await write([...internal('a'), ...withoutRecord(internal('b')), ...ORDERS, ...entrance('z')]);
  expect(open).toEqual([]);
  expect(apps.z.services).toHaveLength(3);
  expect(apps.z.traffic.entrances).toEqual([expect.not.objectContaining({ healthUrl: expect.anything() })]);
});

test('a service behind two load balancers is written once, also if the first is left out', async () => {
  const parts = [...ORDERS, ...inSharedCluster('web', ['inner', 'www'], { DB })];
  const services = [{ home: { targetGroupArn: elb(HOME, 'targetgroup/www/1') } }];
  const traffic = { entrances: [{ standby: { target: getBalancerHost(STANDBY, 'inner') } }] };
  expect(await write(parts)).toMatchObject({ open: [], apps: { desk: { services, traffic } } });
  expect(await write(parts, ['inner'])).toMatchObject({ open: [], apps: { desk: { services } } });
  const apart = await write(inSharedCluster('web', ['a', 'b']));
  expect(apart).toMatchObject({ open: [], text: expect.stringContaining('its service web also serves a') });
});

test('in a shared cluster, a worker joins the application that names its database', async () => {
  const stage = [...globalCluster('x'), ...inSharedCluster('qa', ['qa'], { DB: writer('x') })];
  const production = [...ORDERS, ...inSharedCluster('web', ['www'], { DB }), ...inSharedCluster('jobs', [], { DB })];
  const services = [{ name: 'web' }, { name: 'jobs' }];
  expect(await write([...stage, ...production])).toMatchObject({ open: [], apps: { desk: { services } } });
});

test('two applications on one load balancer share one entrance', async () => {
  const api = inBoth((region) => {
    const target_group_arn = elb(region, 'targetgroup/api/1');
    const rule = {
      arn: elb(region, 'listener-rule/app/www/1/443/1'),
      listener_arn: elb(region, 'listener/app/www/1/443'),
      action: [{ target_group_arn }],
      condition: [{ host_header: [{ values: ['api.desk.example'] }] }],
    };
    return [
      ['aws_lb_target_group', { arn: target_group_arn, name: 'api' }],
      ['aws_lb_listener_rule', rule],
      ...task(region, 'api/api', { DB: writer('orders', region) }, { load_balancer: [{ target_group_arn }] }),
    ];
  });
  const { apps, members, open } = await write([
    ...WWW,
    ...api,
    aliasRecord('api.desk.example', getBalancerHost(HOME, 'www')),
  ]);
  expect([members, open]).toEqual([['desk+api'], []]);
  expect([apps.desk.traffic.names, apps.desk.traffic.entrances]).toEqual([['api.desk.example'], undefined]);
});

test('an application that is left out takes no shared worker with it', async () => {
  const fronts = ['admin', 'www'].flatMap((name) => inSharedCluster(name, [name], { DB }));
  const { apps } = await write([...ORDERS, ...fronts, ...inSharedCluster('jobs', [], { DB })], ['admin']);
  expect(apps.desk.services).toMatchObject([{ name: 'www' }, { name: 'jobs' }]);
});

test.each([
  ['c1', true],
  ['c2', false],
])('a seventh load balancer on the check %s needs a flag of its own: %s', async (id, isNeeded) => {
  const { text } = await write([...ORDERS, ...[...'abcdef'].flatMap((name) => onFlag(name, 'c1')), ...onFlag('g', id)]);
  expect(text.includes('Also give g health checks of its own')).toBe(isNeeded);
});

const withOutsideDns = (name: string, variables = {}): Part[] => [
  ...withoutRecord(inSharedCluster(name, [name], variables)),
  ['aws_acm_certificate', { arn: arn('acm', HOME, `certificate/${name}`), domain_name: `${name}.other.example` }],
];

test.each([
  ['none', [], {}],
  ['aurora-global', [...ORDERS, ...globalCluster('other')], { DB }],
])(
  'a cluster whose DNS is elsewhere becomes one application with the database kind %s',
  async (kind, databases, variables) => {
    const parts = [
      ...databases,
      ...withOutsideDns('admin', variables),
      ...['use', 'view', 'inner'].flatMap((name) => withOutsideDns(name)),
    ];
    const { members, apps, text, open } = await write(parts);
    expect(members).toEqual(['use+view+admin']);
    expect(apps.use.database.kind).toBe(kind);
    expect(apps.use.services).toHaveLength(4);
    expect(apps.use.traffic.entrances).toMatchObject(
      ['view', 'admin'].map((name) => ({
        record: `${name}.other.example`,
        standby: { target: getBalancerHost(STANDBY, name) },
      })),
    );
    expect(text).toMatch(/CHECK: .*they run in the ECS cluster all/);
    expect(open.join()).toContain(
      'Muster moves users in another account with zoneRole, and at Cloudflare with strategy: cloudflare',
    );
    expect((await write(parts, ['view'])).apps.use.services).toHaveLength(3);
  },
);

test('load balancers of one cluster stay separate if their services name different databases', async () => {
  const sites = ['a', 'b'].flatMap((name) => [...globalCluster(name), ...withOutsideDns(name, { DB: writer(name) })]);
  expect((await write(sites)).members).toEqual(['a', 'b']);
});

const init = { callerPersonId: '', email: undefined };
const zone = (name: string, more = {}): Part => [
  'aws_route53_zone',
  { name, zone_id: 'Z0FURTHER', id: 'Z0FURTHER', ...more },
];

test.each<[string, string, Partial<InitAnswers>, Part[]]>([
  ['init --mode observe', 'manual', { init, mode: 'observe' }, []],
  ['init --mode drill', 'manual', { init, mode: 'drill' }, []],
  ['init beside an unrelated zone', 'manual', { init, mode: 'drill' }, [zone('unrelated.example')]],
  [
    'init beside a private zone',
    'manual',
    { init, mode: 'drill' },
    [zone('other.example', { vpc: [{ vpc_id: 'vpc-1' }] })],
  ],
  ['init beside the public zone', 'record', { init, mode: 'drill' }, [zone('other.example')]],
  ['init with a further entrance', 'record', { init, mode: 'drill' }, withOutsideDns('view')],
  ['init --mode move', 'record', { init, mode: 'move' }, []],
  ['init without a mode', 'record', { init }, []],
  ['discover --mode observe', 'record', { mode: 'observe' }, []],
])('for a name without a record, %s drafts the strategy %s', async (_, strategy, answers, parts) => {
  const { apps } = await write([...withOutsideDns('use'), ...parts], [], answers);
  expect(apps.use).toMatchObject({ mode: answers.mode ?? 'move', traffic: { strategy } });
});
