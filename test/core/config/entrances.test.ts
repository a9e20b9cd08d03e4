import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

const API = {
  record: 'api.example.com',
  home: { target: 'api-1.us-east-1.elb.amazonaws.com' },
  standby: { target: 'api-2.us-west-2.elb.amazonaws.com' },
};
const HEALTH_URL = 'https://api.example.com/health';

/** Returns the errors, or else the warnings, of the example with these entrances, each with the text of its line. */
function judge(entrances: readonly object[], shopSettings: object = {}) {
  const raw = parse(EXAMPLE_YAML);
  Object.assign(raw.applications.shop, shopSettings).traffic.entrances = entrances;
  const yaml = stringify(raw, { aliasDuplicateObjects: false });
  const result = parseConfig(yaml);
  return (result.ok ? result.value.warnings : result.failure).map(({ key, fix, line = 0 }) => ({
    isError: !result.ok,
    key: key.replace('applications.shop.', ''),
    fix,
    text: yaml.split('\n')[(line ?? 0) - 1],
  }));
}

test.each([
  ['its own health address', { healthUrl: HEALTH_URL }],
  ['the health address of a CDN', { healthUrl: 'https://cdn.example.net/health' }],
  ['a wildcard that also covers the main name', { record: '*.example.com' }],
])('an entrance with %s is valid', (_, change) => {
  expect(judge([{ ...API, ...change }])).toEqual([]);
});

test.each([
  ['record', { record: 'SHOP.example.com.' }, 'shop.traffic.record names it already'],
  ['names.0', { names: ['Api.example.com.'] }, 'traffic.entrances.0.record names it already'],
  ['record', { record: 'api.us-west-2.example.com' }, 'the own name of us-west-2'],
  ['record', { record: 'shop-use1.elb.us-east-1.amazonaws.com' }, 'the own name of a region'],
  ['standby.target', { standby: API.home }, 'the same host name'],
  ['home.target', { home: { target: 'api-1.eu-west-1.elb.amazonaws.com' } }, 'a load balancer in us-east-1'],
  ['healthUrl', { healthUrl: 'https://SHOP.example.com/' }, 'another entrance. Use a URL on api.example.com'],
  ['writeUrl', { writeUrl: HEALTH_URL }, 'Make the name that takes writes the main entrance'],
  ['healthUrl', { record: '*.example.org', healthUrl: HEALTH_URL }, 'whose host *.example.org covers'],
  ['healthUrl', { healthUrl: HEALTH_URL, home: { target: `internal-${API.home.target}` } }, 'an internal load'],
  ['routing', { routing: 'simple' }, 'only the strategy record'],
])('%s is refused on its line in %j', (key, change, fix) => {
  expect(judge([{ ...API, ...change }])).toContainEqual({
    isError: true,
    key: `traffic.entrances.0.${key}`,
    fix: expect.stringContaining(fix),
    text: expect.stringContaining(key === 'names.0' ? 'Api.example' : `${key.split('.').at(-1)}:`),
  });
});

test.each([
  ['traffic.entrances', 'at most 5', [...'abcdef'].map((name) => ({ ...API, record: `${name}.example.com` })), {}],
  ['traffic.entrances.1.record', 'entrances.0.record names it', [API, API], {}],
  ['applications.blog.traffic.record', 'entrances.0.record names it', [{ ...API, record: 'blog.example.com' }], {}],
  ['drill.record', 'entrances.0.record names it', [{ ...API, record: 'standby-test.example.com' }], {}],
  ['traffic.entrances.0', 'remove serves: both', [API], { serves: 'both' }],
  [
    'traffic.entrances.0',
    'give it a healthUrl',
    [{ ...API, home: { target: 'd-1.execute-api.us-east-1.amazonaws.com' } }],
    {},
  ],
  ['verify.healthUrl', 'api.example.com is another entrance', [API], { verify: { healthUrl: HEALTH_URL } }],
  [
    'verify.writeUrl',
    'The name that takes writes should be the main entrance: if that is api.example.com',
    [API],
    { verify: { healthUrl: 'https://shop.example.com/', writeUrl: HEALTH_URL } },
  ],
])('%s is refused with "%s"', (key, fix, entrances, settings) => {
  expect(judge(entrances, settings)).toContainEqual(
    expect.objectContaining({ isError: true, key, fix: expect.stringContaining(fix) }),
  );
});

test.each([
  ['target', { target: 'shop-usw2.elb.us-west-2.amazonaws.com' }, 'two targets is that of shop.example.com'],
  ['zoneId', { ...API.standby, zoneId: 'Z35SXDOTRQ7X7K' }, 'this id belongs to us-east-1'],
])('a copied %s gets a warning', (key, standby, fix) => {
  expect(judge([{ ...API, standby }])).toMatchObject([
    { isError: false, key: `traffic.entrances.0.standby.${key}`, fix: expect.stringContaining(fix) },
  ]);
});

test('each refusal of a shared database names its first owner, and the key that fits the targets', () => {
  const raw = parse(EXAMPLE_YAML);
  const { shop } = raw.applications;
  raw.applications.api = { ...shop, traffic: { ...shop.traffic, ...API } };
  raw.applications.admin = { ...shop, traffic: { ...shop.traffic, record: 'admin.example.com' } };
  const result = parseConfig(stringify(raw, { aliasDuplicateObjects: false }));
  expect(
    result.ok ? [] : result.failure.filter(({ key }) => key.endsWith('globalCluster')).map(({ fix }) => fix),
  ).toEqual([
    expect.stringMatching(
      /of api to shop, add api.example.com to its traffic.entrances.*names.md.*several-databases.md/,
    ),
    expect.stringContaining('of admin to shop, add admin.example.com to its traffic.names'),
  ]);
});

test('the refusal of a shared database advises no sixth further entrance', () => {
  const raw = parse(EXAMPLE_YAML);
  const { shop } = raw.applications;
  raw.applications.api = { ...shop, traffic: { ...shop.traffic, ...API } };
  shop.traffic.entrances = [...'abcde'].map((name) => ({ ...API, record: `${name}.example.com` }));
  const result = parseConfig(stringify(raw, { aliasDuplicateObjects: false }));
  const problem = result.ok ? undefined : result.failure.find(({ key }) => key.endsWith('globalCluster'));
  expect(problem?.fix).toMatch(/to its traffic.names.*must share a hosted zone and the load balancers/);
});
