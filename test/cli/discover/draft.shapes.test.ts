import { Readable } from 'node:stream';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { UNMOVED_TYPES } from '../../../cli/discover/unmoved-types.ts';
import {
  aliasRecord,
  arn,
  aurora,
  balancer,
  cname,
  draft,
  draftFile,
  draftJson,
  elb,
  failover,
  getBalancerHost,
  HOME,
  inBoth,
  listener,
  type Part,
  STANDBY,
  service,
  toState,
  web,
  weighted,
  ZONE,
} from '../terraform-shapes.ts';

const DESK = [...web(), ...aurora()];
const certified = (name: string) =>
  inBoth((region) => [['aws_acm_certificate', { arn: arn('acm', region, 'certificate/desk'), domain_name: name }]]);
const own = (name: string) => ({ target: `${name}.desk.example`, zoneId: 'Z0DESK' });

describe('DNS names that point to other names', () => {
  test.each([
    ['app-euw1', 'app-euc1'],
    ['blue', 'green'],
  ])('discover drafts the failover record that points to the regional names %s and %s', async (one, other) => {
    const { apps, open } = await draft(
      ...DESK,
      aliasRecord(one, getBalancerHost(HOME)),
      aliasRecord(other, getBalancerHost(STANDBY)),
      aliasRecord('application', own(one).target, failover('PRIMARY')),
      aliasRecord('application', own(other).target, failover('SECONDARY')),
    );
    expect(open).toEqual([]);
    expect(apps).toMatchObject([
      { traffic: { record: 'application.desk.example', routing: 'failover', home: own(one), standby: own(other) } },
    ]);
    expect(apps[0]?.['traffic']).not.toHaveProperty('names');
  });

  test('discover targets the standby’s regional DNS name if a CNAME points to home’s', async () => {
    const { apps } = await draft(
      ...DESK,
      aliasRecord('app-euw1', getBalancerHost(HOME)),
      aliasRecord('app-euc1', getBalancerHost(STANDBY)),
      cname('app', 'app-euw1.desk.example'),
    );
    expect(apps).toMatchObject([
      { traffic: { record: 'app.desk.example', routing: 'cname', standby: own('app-euc1') } },
    ]);
  });

  test('discover drafts the weighted record behind a CNAME as the record to move', async () => {
    const { apps } = await draft(
      ...DESK,
      cname('help', 'router.desk.example'),
      aliasRecord('router', getBalancerHost(HOME), weighted(100)),
      aliasRecord('router', getBalancerHost(STANDBY), weighted(0)),
    );
    expect(apps).toMatchObject([
      {
        traffic: { record: 'router.desk.example', routing: 'weighted' },
        verify: { healthUrl: 'https://help.desk.example/up' },
      },
    ]);
  });

  test('discover omits a DNS name that points only to the standby', async () => {
    const { apps, notes } = await draft(
      ...DESK,
      aliasRecord('app', getBalancerHost(HOME)),
      aliasRecord('spare', getBalancerHost(STANDBY)),
    );
    expect(apps[0]?.['traffic']).not.toHaveProperty('names');
    expect(notes).toMatch(/spare\.desk\.example .* is not moved/);
  });

  test('discover leaves a placeholder for traffic.record if only regional names reach the application', async () => {
    const loop = [cname('a', 'b.desk.example'), cname('b', 'a.desk.example')];
    const { open } = await draft(
      ...DESK,
      ...loop,
      aliasRecord('app-euw1', getBalancerHost(HOME)),
      aliasRecord('app-euc1', getBalancerHost(STANDBY)),
    );
    expect(open).toContain('applications.desk.traffic.record');
  });

  test.each(['*', '\\052'])(
    'discover picks an unused host name for the health endpoint of the wildcard record %s',
    async (name) => {
      const { apps, open } = await draft(
        ...DESK,
        aliasRecord(name, getBalancerHost(HOME)),
        cname('www', 'pages.example.net'),
      );
      expect(open).toEqual([]);
      expect(apps).toMatchObject([
        { traffic: { record: '*.desk.example' }, verify: { healthUrl: 'https://app.desk.example/up' } },
      ]);
    },
  );
});

describe('record sets that route to both regions', () => {
  const latency = (region: string) => ({ set_identifier: region, latency_routing_policy: [{ region }] });
  const standbyCheckId = '7c9e6679-7425-40de-944b-e07fc1f90ae7';

  test.each([
    ['latency', latency(HOME), latency(STANDBY)],
    ['weighted', weighted(70), weighted(30)],
  ])('discover drafts `serves: both` for %s record sets that route to both regions', async (routing, home, standby) => {
    const standbySet = aliasRecord('app', getBalancerHost(STANDBY), { ...standby, health_check_id: standbyCheckId });
    const { apps, open } = await draft(...DESK, aliasRecord('app', getBalancerHost(HOME), home), standbySet);
    expect(open).toEqual([]);
    expect(apps).toMatchObject([{ serves: 'both', traffic: { routing, standbyCheckId } }]);
  });

  test('discover leaves a placeholder for standbyCheckId if the standby’s record has no health check', async () => {
    const { open } = await draft(
      ...DESK,
      ...[HOME, STANDBY].map((one) => aliasRecord('app', getBalancerHost(one), latency(one))),
    );
    expect(open).toEqual(['applications.app.traffic.standbyCheckId']);
  });
});

describe('API Gateway', () => {
  const target = (region: string) => `d-1.execute-api.${region}.amazonaws.com`;
  const records = [cname('api', target(HOME), weighted(100)), cname('api', target(STANDBY), weighted(0))];
  const domain_name = 'api.desk.example';
  const rest = inBoth((region) => [
    [
      'aws_api_gateway_domain_name',
      { region, domain_name, regional_domain_name: target(region), regional_zone_id: 'Z0API' },
    ],
  ]);
  const http = inBoth((region) => [
    [
      'aws_apigatewayv2_domain_name',
      {
        region,
        domain_name,
        domain_name_configuration: [{ target_domain_name: target(region), hosted_zone_id: 'Z0API' }],
      },
    ],
    ['aws_apigatewayv2_api_mapping', { domain_name, api_id: region }],
    ['aws_apigatewayv2_integration', { api_id: region, integration_uri: elb(region, 'listener/app/orders/1/443') }],
  ]);

  test.each([
    ['REST, by the only internal load balancer', [...rest, ...records], true],
    ['HTTP, by its integration', [...http, ...records], false],
    ['a record for home only', [...http, cname('api', target(HOME))], false],
    ['no record', http, false],
  ])('discover finds the record and the services of an API: %s', async (_, parts, isGuessed) => {
    const { apps, notes } = await draft(...web('orders', true), ...parts);
    const [home, standby] = [HOME, STANDBY].map((region) => ({ target: target(region), zoneId: 'Z0API' }));
    expect(apps).toMatchObject([
      { traffic: { record: domain_name, home, standby }, services: [{ home: { cluster: 'orders' } }] },
    ]);
    expect(notes.includes('the integrations of api.desk.example were not seen')).toBe(isGuessed);
  });
});

describe('global entry points', () => {
  const site = (origins: readonly string[]): Part[] => [
    [
      'aws_cloudfront_distribution',
      {
        domain_name: 'd1.cloudfront.net',
        aliases: ['desk.example', 'www.desk.example'],
        origin: origins.map((domain_name) => ({ domain_name })),
        origin_group: origins.length > 1 ? [{}] : [],
      },
    ],
    aliasRecord('desk.example', 'd1.cloudfront.net'),
  ];

  test('discover drafts CloudFront’s origin record as the record to move', async () => {
    const { text, apps, notes } = await draft(
      ...DESK,
      ...site(['origin.desk.example']),
      aliasRecord('origin', getBalancerHost(HOME)),
    );
    expect(text).toMatch(/^ {2}desk:$/m);
    expect(apps).toMatchObject([{ traffic: { record: 'origin.desk.example' } }]);
    expect(notes).toContain('Muster moves its origin origin.desk.example');
  });

  test('discover notes that Muster cannot move a distribution whose origins are load balancers', async () => {
    const { apps, notes } = await draft(
      ...DESK,
      ...site([getBalancerHost(HOME), getBalancerHost(STANDBY)]),
      aliasRecord('admin', getBalancerHost(HOME)),
    );
    expect(apps).toMatchObject([{ traffic: { record: 'admin.desk.example' } }]);
    expect(notes).toMatch(
      /desk\.example, www\.desk\.example point to CloudFront.*does NOT move.*origin group.*traffic\.record/,
    );
  });

  test.each([
    [
      'a1.awsglobalaccelerator.com',
      /app\.desk\.example points to Global Accelerator.*strategy: accelerator.*would replace/,
    ],
    ['d2.cloudfront.net', /app\.desk\.example points to CloudFront.*origins were not read/],
  ])('discover does not draft a certificate’s domain as the record if it points to %s', async (edge, note) => {
    const { open, notes } = await draft(...DESK, ...certified('app.desk.example'), aliasRecord('app', edge));
    expect(open).toContain('applications.desk.traffic.record');
    expect(notes).toMatch(note);
  });
});

test.each([
  [
    'an internal load balancer',
    (region: string) => [balancer(region, 'inside', true), ...listener(region, 'inside', 'admin', '/admin')],
  ],
  ['another port', (region: string) => listener(region, 'desk', 'admin', '/admin', 9000)],
])('discover drafts the user-facing target group, not that of %s', async (_, build) => {
  const parts = inBoth((region) => [
    ...build(region),
    balancer(region, 'desk'),
    ...listener(region, 'desk', 'desk', '/up'),
    ...service(region, 'desk', ['admin', 'desk']),
  ]);
  const { apps } = await draft(...parts, aliasRecord('app', getBalancerHost(HOME)));
  const [home, standby] = [HOME, STANDBY].map((region) => ({ targetGroupArn: elb(region, 'targetgroup/desk/1') }));
  expect(apps).toMatchObject([{ services: [{ home, standby }], verify: { healthUrl: 'https://app.desk.example/up' } }]);
});

describe('resources that Muster does not move', () => {
  const APP = [...web(), aliasRecord('app', getBalancerHost(HOME))];

  test('the draft has a note for each resource type in UNMOVED_TYPES', async () => {
    const types = Object.entries(UNMOVED_TYPES);
    const { notes } = await draft(
      ...APP,
      ...types.map(([type, { nameAttribute }]): Part => [type, { region: STANDBY, [nameAttribute]: `my-${type}` }]),
    );
    for (const [type, { label }] of types) expect(notes).toContain(`does not move the ${label} my-${type}`);
  });

  test('discover suggests `kind: none` only if it found no database', async () => {
    const replica: Part = ['aws_db_instance', { region: STANDBY, identifier: 'copy', replicate_source_db: 'main' }];
    expect((await draft(...APP)).text).toContain('kind: none');
    expect((await draft(...APP, replica)).text).not.toContain('kind: none');
  });

  test('discover drafts a supported RDS instance and its read replica as the database', async () => {
    const source = `arn:aws:rds:${HOME}:111122223333:db:main`;
    const pair = (home: object): Part[] => [
      ['aws_db_instance', { region: HOME, identifier: 'main', engine: 'mysql', ...home }],
      ['aws_db_instance', { region: STANDBY, identifier: 'copy', replicate_source_db: source }],
    ];
    const { text, notes } = await draft(...APP, ...pair({}));
    expect(text).toMatch(/kind: rds-replica\n +home: main\n +standby: copy\n +maxLoss_s/);
    expect(notes).not.toContain('RDS instance');
    for (const unsupported of [{ engine: 'oracle-ee' }, { replicate_source_db: 'top' }]) {
      expect((await draft(...APP, ...pair(unsupported))).notes).toContain('does not move the RDS instances main');
    }
  });

  test('the draft warns that a promote is refused if the secondary cluster has no instance', async () => {
    expect((await draft(...APP, ...aurora('desk', [HOME]))).notes).toContain(
      'has no instance, so a promote is refused',
    );
    expect((await draft(...APP, ...aurora())).notes).toBe('');
  });

  test('discover drafts rules and event source mappings as workers if the standby’s are disabled', async () => {
    const uuid = (region: string) => `0000000${region.length % 10}-0000-4000-8000-000000000000`;
    const triggers = inBoth((region) => [
      [
        'aws_cloudwatch_event_rule',
        { region, name: `nightly-${region}`, state: region === HOME ? 'ENABLED' : 'DISABLED' },
      ],
      ['aws_cloudwatch_event_rule', { region, name: 'sweep', is_enabled: true }],
      [
        'aws_lambda_event_source_mapping',
        {
          uuid: uuid(region),
          function_arn: arn('lambda', region, 'function:mail'),
          event_source_arn: arn('dynamodb', region, `table/tickets/stream/${region}`),
          enabled: region === HOME,
        },
      ],
    ]);
    const { apps, open, notes } = await draft(...APP, ...aurora(), ...triggers);
    expect(open).toEqual([]);
    expect(apps[0]?.['workers']).toMatchObject([
      { kind: 'eventbridge-rule', name: 'nightly', standby: { name: `nightly-${STANDBY}` } },
      { kind: 'event-source-mapping', name: 'mail', standby: { uuid: uuid(STANDBY) } },
    ]);
    expect(notes).toContain('default/sweep: on in both regions');
  });

  test('discover tells Muster’s own rules and schedules from others whose names begin with "muster"', async () => {
    const rule = (region: string, name: string, state = 'ENABLED'): Part => [
      'aws_cloudwatch_event_rule',
      { region, name, state },
    ];
    const schedule = (name: string): Part => ['aws_scheduler_schedule', { region: HOME, name, state: 'ENABLED' }];
    const { apps, notes } = await draft(
      ...APP,
      ...aurora(),
      rule(HOME, 'muster-roll'),
      rule(STANDBY, 'muster-roll', 'DISABLED'),
      rule(HOME, 'muster-ReleasedRule-1A2B3C4D5E6F'),
      schedule('muster-reconciler'),
      schedule('mustering'),
      [
        'aws_lambda_event_source_mapping',
        {
          uuid: '00000001-0000-4000-8000-000000000000',
          function_arn: arn('lambda', HOME, 'function:muster-notify'),
          event_source_arn: arn('dynamodb', HOME, 'table/muster-ledger/stream/1'),
          enabled: true,
        },
      ],
    );
    expect(apps[0]?.['workers']).toMatchObject([{ kind: 'eventbridge-rule', home: { name: 'muster-roll' } }]);
    expect(notes).toContain('mustering');
    expect(notes).not.toMatch(/ReleasedRule|muster-reconciler|muster-notify/);
  });
});

describe('Terraform input formats', () => {
  const parts = [ZONE, ...DESK, aliasRecord('app', getBalancerHost(HOME))];
  afterEach(() => vi.restoreAllMocks());

  test('discover reads the output of terraform show -json, including nested modules', async () => {
    const [zone, ...resources] = parts.map(([type, values]) => ({ mode: 'managed', type, name: 'x', values }));
    const root_module = {
      resources: [zone],
      child_modules: [{ child_modules: [{ address: 'module.a.module.b', resources }] }],
    };
    const shown = await draftJson({ format_version: '1.0', values: { root_module } });
    expect(shown.open).toEqual([]);
    expect(shown.apps).toEqual((await draftJson(toState(parts))).apps);
  });

  test('discover reads Terraform state from standard input', async () => {
    const input = Readable.from([Buffer.from(JSON.stringify(toState(parts)))]);
    vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as typeof process.stdin);
    expect((await draftFile('-')).apps).toMatchObject([{ traffic: { record: 'app.desk.example' } }]);
  });
});

describe('values that discover infers', () => {
  const PAIR = [
    aliasRecord('app', getBalancerHost(HOME), failover('PRIMARY')),
    aliasRecord('app', getBalancerHost(STANDBY), failover('SECONDARY')),
  ];

  test.each([
    [{ 80: 'HTTP' }, 'http://app.desk.example/up'],
    [{ 80: 'TCP' }, 'http://app.desk.example/up'],
    [{ 8080: 'HTTP' }, 'http://app.desk.example:8080/up'],
    [{ 80: 'HTTP', 443: 'HTTPS' }, 'https://app.desk.example/up'],
    [{ 443: 'TCP' }, 'https://app.desk.example/up'],
  ])('with the listeners %o, the drafted health endpoint is at %s', async (protocols, healthUrl) => {
    const parts = inBoth((region) => [
      balancer(region, 'desk'),
      ...service(region, 'desk', ['desk']),
      ...Object.entries(protocols).flatMap(([port, protocol]) =>
        listener(region, 'desk', 'desk', '/up', Number(port)).map(
          ([type, rest]): Part => [type, { ...rest, protocol }],
        ),
      ),
    ]);
    expect(await draft(...parts, ...aurora(), ...PAIR)).toMatchObject({ open: [], apps: [{ verify: { healthUrl } }] });
  });

  test('discover notes that Muster does not move records in a private hosted zone', async () => {
    const zone: Part = [ZONE[0], { ...ZONE[1], private_zone: true }];
    const { notes, text } = await draftJson(toState([zone, ...DESK, ...PAIR, cname('www', 'app.desk.example')]));
    expect(notes).toMatch(/does not move app.desk.example.*www.desk.example: the zone Z0DESK is private/);
    expect(text).toContain('writesThrough: cluster # CHECK');
  });

  const scalingGroup = (region: string, name: string): Part[] => [
    [
      'aws_autoscaling_group',
      {
        arn: arn('autoscaling', region, name),
        name,
        min_size: 1,
        desired_capacity: 1,
        max_size: 2,
        target_group_arns: [elb(region, 'targetgroup/desk/1')],
      },
    ],
  ];
  test.each([
    ['groups', scalingGroup],
    ['services', (region: string, name: string) => service(region, name, ['desk'])],
  ])('discover pairs %s with generated names only if each is alone behind its load balancer', async (_, create) => {
    const entrances = inBoth((region) => [balancer(region, 'desk'), ...listener(region, 'desk', 'desk', '/up')]);
    const parts = [...entrances, ...aurora(), ...PAIR, ...create(HOME, 'qxkz'), ...create(STANDBY, 'bmwt')];
    expect((await draft(...parts)).text).toMatch(/standby: .*bmwt.* # CHECK: the only one/);
    expect((await draft(...parts, ...create(STANDBY, 'hjlp'))).text).toMatch(/standby:.*FILL IN.*there are: .*bmwt/);
  });
});
