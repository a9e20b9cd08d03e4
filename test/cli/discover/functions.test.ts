import { expect, test } from 'vitest';
import { draftApplications } from '../../../cli/discover/draft.ts';
import { mergeInventories } from '../../../cli/discover/inventory.ts';
import { renderConfig } from '../../../cli/discover/write/write.ts';
import {
  ANSWERS,
  aliasRecord,
  arn,
  aurora,
  balancer,
  draft,
  elb,
  getBalancerHost,
  HOME,
  inBoth,
  type Part,
  STANDBY,
} from '../terraform-shapes.ts';
import { api, discover, endpoint, getApiId, lambda, permit, replicated, TABLE, toGatewayHost } from './accounts.ts';

const permitApi = (region: string, name: string, path = '*/*'): Part =>
  permit(region, name, { source_arn: arn('execute-api', region, `${getApiId(region)}/${path}`) });
const served = (region: string, name: string, more: object = {}): Part[] => [
  lambda(region, name, more),
  permitApi(region, name),
];
const integration = (region: string, name: string, apiId = getApiId(region)): Part => [
  'aws_api_gateway_integration',
  {
    rest_api_id: apiId,
    uri: `arn:aws:apigateway:${region}:lambda:path/2015-03-31/functions/${arn('lambda', region, `function:${name}:live`)}/invocations`,
  },
];

const BASE = [...api(), TABLE, ...inBoth((region) => served(region, 'read'))];
const ONLY_READ = [{ kind: 'lambda', name: 'api', home: { functions: ['read'] }, standby: { functions: ['read'] } }];
const WITH_WRITE = [{ ...ONLY_READ[0], home: { functions: ['read', 'write'] } }];

/** The state shows no absence, so it leaves the database open. */
async function draftServices(...parts: readonly Part[]) {
  const { apps, open, ...rest } = await draft(...parts);
  return { ...rest, services: apps[0]?.['services'], open: open.filter((key) => !key.includes('.database')) };
}

test('each region gets its own functions, with their reservations', async () => {
  const { services, open, notes } = await draftServices(
    ...BASE,
    ...served(HOME, 'write', { reserved_concurrent_executions: 40 }),
    ...served(HOME, '2024', { reserved_concurrent_executions: null }),
  );
  expect(services).toEqual([
    { ...ONLY_READ[0], home: { functions: ['read', 'write', '2024'], reserved: { write: 40 } } },
  ]);
  expect(open).toEqual([]);
  expect(notes).not.toContain('stop');
});

test.each<[string, readonly Part[], string]>([
  ['a table', [TABLE], 'a move stops these'],
  ['a read replica', replicated('api'), 'a move stops these'],
  ['Aurora', aurora('api'), 'readiness checks these'],
])('with %s, the functions are drafted', async (_, data, comment) => {
  const { services, text } = await draftServices(...api(), ...data, ...inBoth((region) => served(region, 'read')));
  expect(services).toEqual(ONLY_READ);
  expect(text).toContain(`kind: lambda # ${comment}`);
});

test('beside Aurora, only a function that has other users is left out', async () => {
  const { services, notes } = await draftServices(
    ...api(),
    ...aurora('api'),
    ...inBoth((region) => served(region, 'read')),
    ...served(HOME, 'write'),
    permit(HOME, 'write', { principal: 's3.amazonaws.com' }),
    ...served(HOME, 'shared'),
    integration(HOME, 'shared', 'stranger'),
  );
  expect(services).toEqual(WITH_WRITE);
  expect(notes).toContain(`Muster does not check shared in ${HOME}: a stop would also cut off other users`);
  expect(notes).not.toContain('can lose writes');
});

const permitRule = (region: string, name: string, rule: object): Part[] => [
  ['aws_cloudwatch_event_rule', { region, name: 'tick', ...rule }],
  permit(region, name, { principal: 'events.amazonaws.com', source_arn: arn('events', region, 'rule/tick') }),
];

test.each<[string, (region: string) => Part[]]>([
  [
    'provisioned concurrency',
    (region) => [['aws_lambda_provisioned_concurrency_config', { region, function_name: 'read', qualifier: 'live' }]],
  ],
  ['a warm-up ping', (region) => permitRule(region, 'read', { schedule_expression: 'rate(5 minutes)' })],
  [
    'a mapping that the move switches',
    (region) => [
      [
        'aws_lambda_event_source_mapping',
        {
          uuid: `0000000${region === HOME ? 1 : 2}-0000-4000-8000-000000000000`,
          function_arn: arn('lambda', region, 'function:read:live'),
          event_source_arn: arn('sqs', region, 'jobs'),
        },
      ],
    ],
  ],
])('%s is no obstacle', async (_, build) => {
  expect((await draftServices(...BASE, ...inBoth(build))).services).toEqual(ONLY_READ);
});

const behindBalancer = (region: string, name: string, host: string): Part[] => {
  const groupArn = elb(region, `targetgroup/${name}/1`);
  const rule = { action: [{ target_group_arn: groupArn }], condition: [{ host_header: [{ values: [host] }] }] };
  return [
    lambda(region, name),
    permit(region, name, { principal: 'elasticloadbalancing.amazonaws.com' }),
    ['aws_lb_target_group', { arn: groupArn, name, target_type: 'lambda' }],
    ['aws_lb_listener_rule', { region, listener_arn: elb(region, 'listener/app/api/1/1'), ...rule }],
    [
      'aws_lb_target_group_attachment',
      { region, target_group_arn: groupArn, target_id: arn('lambda', region, `function:${name}:live`) },
    ],
  ];
};

test('the functions behind a load balancer are drafted, but not those of another site', async () => {
  const { services } = await draftServices(
    TABLE,
    aliasRecord('api.desk.example', getBalancerHost(HOME, 'api')),
    ...inBoth((region) => [
      balancer(region, 'api', false),
      ...behindBalancer(region, 'read', '*.desk.example'),
      ...behindBalancer(region, 'blog', 'blog.other.example'),
    ]),
  );
  expect(services).toEqual(ONLY_READ);
});

test.each<[string, readonly Part[], string, boolean]>([
  ['a replica’s source', replicated('api'), endpoint('api'), true],
  ['a stranger’s database', replicated('api'), endpoint('other'), false],
  ['Aurora', aurora('api'), endpoint('api', HOME, 'cluster-'), false],
])('a workflow’s task that names %s is drafted only if it could lose writes', async (_, data, DB_HOST, isDrafted) => {
  const definition = JSON.stringify({ Resource: arn('lambda', HOME, 'function:write:live') });
  const { services } = await draftServices(
    ...api(),
    ...data,
    ...inBoth((region) => served(region, 'read')),
    lambda(HOME, 'write', { environment: [{ variables: { DB_HOST } }] }),
    ['aws_sfn_state_machine', { region: HOME, name: 'settling', definition }],
  );
  expect(services).toEqual(isDrafted ? WITH_WRITE : ONLY_READ);
});

test('with routing rules, the mappings do not show all functions', async () => {
  const addRules = ([type, attributes]: Part): Part => [
    type,
    type === 'aws_api_gateway_domain_name'
      ? { ...attributes, routing_mode: 'ROUTING_RULE_THEN_API_MAPPING' }
      : attributes,
  ];
  const { services, notes } = await draftServices(...BASE.map(addRules));
  expect(services).toBeNull();
  expect(notes).toContain('routing rules may route to further APIs');
});

const SOURCE = { source_arn: arn('execute-api', HOME, `${getApiId(HOME)}/*`) };

test.each<[string, readonly Part[]]>([
  ['a permission on an alias', [permit(HOME, 'write', { ...SOURCE, qualifier: 'live' })]],
  ['a permission that names the alias’s ARN', [permit(HOME, arn('lambda', HOME, 'function:write:live'), SOURCE)]],
  [
    'a permission without a region',
    [permit(HOME, 'write', { ...SOURCE, region: undefined }), ['aws_x', { region: STANDBY }]],
  ],
  ['an integration, and a permission without a source ARN', [permit(HOME, 'write'), integration(HOME, 'write')]],
  ['an integration that calls it through a role', [integration(HOME, 'write')]],
])('a function is the API’s by %s', async (_, parts) => {
  expect((await draftServices(...BASE, lambda(HOME, 'write'), ...parts)).services).toEqual(WITH_WRITE);
});

test.each<[string, readonly Part[]]>([
  ['nothing calls', []],
  ['another API calls', [permit(HOME, 'other', { source_arn: arn('execute-api', HOME, 'stranger/*') })]],
  ['another API integrates, without a source ARN', [permit(HOME, 'other'), integration(HOME, 'other', 'stranger')]],
  ['is only an authorizer', [permitApi(HOME, 'other', 'authorizers/a1'), permit(HOME, 'other', { principal: 's3' })]],
])('a function that %s is ignored', async (_, parts) => {
  expect((await draftServices(...BASE, lambda(HOME, 'other'), ...parts)).services).toEqual(ONLY_READ);
});

const OBSTACLES: Readonly<Record<string, (region: string) => readonly Part[]>> = {
  'a permission names no API': (region) => [lambda(region, 'write'), permit(region, 'write')],
  'a stop would also cut off other users of the API stranger': (region) => [
    ...served(region, 'write'),
    integration(region, 'write', 'stranger'),
  ],
  'a stop would also cut off the users of its function URL': (region) => [
    ...served(region, 'write'),
    ['aws_lambda_function_url', { region, function_name: 'write' }],
  ],
  's3.amazonaws.com may call it too': (region) => [
    ...served(region, 'write'),
    permit(region, 'write', { principal: 's3.amazonaws.com', qualifier: 'live' }),
  ],
  'an event source mapping feeds it': (region) => [
    ...served(region, 'write'),
    ['aws_lambda_event_source_mapping', { function_arn: arn('lambda', region, 'function:write:live'), enabled: false }],
  ],
  'the Terraform state does not define it': (region) => [integration(region, 'write')],
  'events.amazonaws.com may call it too': (region) => [
    ...served(region, 'write'),
    ...permitRule(region, 'write', { event_pattern: '{"source":["orders"]}' }),
  ],
  'it is stopped now': (region) => served(region, 'write', { reserved_concurrent_executions: 0 }),
};

test.each(Object.keys(OBSTACLES).flatMap((reason) => [HOME, STANDBY].map((region) => [reason, region] as const)))(
  'if %s (%s), the other functions are only suggested',
  async (reason, region) => {
    const { services, notes, text } = await draftServices(...BASE, ...(OBSTACLES[reason]?.(region) ?? []));
    expect(services).toBeNull();
    expect(notes).toContain('Muster would stop none of its functions, so a move can lose writes');
    expect(notes).toContain(`write in ${region}: ${reason}`);
    expect(text).toMatch(/# - kind: lambda.*\n.*\n +# {3}home: \{ functions: \[read\] \}/);
  },
);

test.each([
  [30, ['api']],
  [31, ['api', 'api-2']],
  [61, ['api', 'api-2', 'api-3']],
])('%i functions are drafted as %j, each beside its counterpart', async (count, serviceNames) => {
  const names = Array.from({ length: count - 1 }, (_, index) => `f${index}`);
  const { services, open } = await draftServices(
    ...BASE,
    ...names.flatMap((name) => served(HOME, name)),
    ...names.toReversed().flatMap((name) => served(STANDBY, name)),
  );
  const drafted = services as unknown as typeof ONLY_READ;

  expect([drafted.map(({ name }) => name), open]).toEqual([serviceNames, []]);
  expect(drafted.flatMap(({ home }) => home.functions).sort()).toEqual(['read', ...names].sort());
  for (const { home, standby } of drafted) {
    expect(standby.functions.toSorted()).toEqual(home.functions.toSorted());
    expect(home.functions.length).toBeLessThanOrEqual(30);
  }
});

test('31 functions beside one in the standby form no services', async () => {
  const names = Array.from({ length: 30 }, (_, index) => `f${index}`);
  const { services, notes } = await draftServices(...BASE, ...names.flatMap((name) => served(HOME, name)));
  expect(services).toBeNull();
  expect(notes).toContain('deploy the same functions to both');
});

test('a standby without functions is named', async () => {
  const { notes, text } = await draft(...api(), TABLE, ...served(HOME, 'read'));
  expect(notes).toContain(`none was seen in ${STANDBY}`);
  expect(text).not.toContain('- kind: lambda');
});

test('two applications that share an API do not get its functions', async () => {
  const { text, notes } = await draft(...BASE, ...api('partner', 'api'));
  expect(notes).toContain(`other users of the API ${getApiId(HOME)}`);
  expect(text).not.toMatch(/^ *- kind: lambda/m);
});

test('the functions are found behind a region’s own name', async () => {
  const parts = BASE.filter(([type]) => type !== 'aws_route53_record');
  const names = inBoth((region) => [aliasRecord(`${region}.desk.example`, toGatewayHost(region))]);
  const record = aliasRecord('api.desk.example', `${HOME}.desk.example`);
  expect((await draftServices(...parts, ...names, record)).services).toEqual(ONLY_READ);
});

test('if the account’s functions were not read, those of Terraform state are marked CHECK', async () => {
  const found = await discover(...BASE);
  const render = (isComplete: boolean): string => {
    const { home } = found.inventory;
    const inventory = {
      ...found.inventory,
      home: { ...home, functions: { items: home.functions?.items ?? [], isComplete } },
    };
    return renderConfig(draftApplications(inventory), ANSWERS, found).text;
  };
  expect(render(true)).toContain('services:\n');
  expect(render(false)).toContain('services: # CHECK: those that were seen; there may be more\n');
});

test('the account’s reservation counts, and Terraform state tells whose a permission without a source ARN is', async () => {
  const write = (reserved: number) => [
    lambda(HOME, 'write', { reserved_concurrent_executions: reserved }),
    permit(HOME, 'write'),
  ];
  const account = await discover(...BASE, ...write(9));
  const state = await discover(...BASE, ...write(5), integration(HOME, 'write'));
  expect(account.drafts[0]?.functions?.areAll).toBe(false);
  expect(draftApplications(mergeInventories(account.inventory, state.inventory))[0]?.functions).toMatchObject({
    areAll: true,
    home: [{ name: 'read' }, { name: 'write', concurrency: { reserved: 9 } }],
  });
});
