import { expect, test } from 'vitest';
import { aliasRecord, arn, cname, draft, getBalancerHost, HOME, type Part, STANDBY } from '../terraform-shapes.ts';
import { app, discover, endpoint, globalCluster, instance, task, writer } from './accounts.ts';

const listNeeds = async (...parts: readonly Part[]): Promise<readonly string[]> => [
  ...new Set(
    (await discover(...parts)).drafts.flatMap(({ homeNeeds }) =>
      homeNeeds.map(({ verdict, what }) => `${verdict}: ${what}`),
    ),
  ),
];

const [AT_HOME, COPY] = [writer('x'), writer('x', STANDBY)];
const STUCK = `unknown: the standby's variable DB names x-${HOME} in ${HOME}, and none names its copy`;

test.each([
  [{ DB: `postgres://me:hush@${AT_HOME}/x` }, [STUCK]],
  [{ DB: AT_HOME, OTHER: writer('y', STANDBY) }, [STUCK]],
  [{ DB: COPY }, []],
  [{ DB: AT_HOME, FALLBACK: COPY }, []],
  [{ DB: 'x.global-g1.global.rds.amazonaws.com' }, []],
  [{ DB: 'db.desk.example' }, []],
])('a standby with the variables %j gets the findings %j', async (variables, expected) => {
  const databases = [...globalCluster('x'), ...globalCluster('y'), cname('db.desk.example', AT_HOME)];
  expect(await listNeeds(...app({ DB: AT_HOME }, variables), ...databases)).toEqual(expected);
});

test('a sound front service does not hide a worker that names only home’s database', async () => {
  const workers = [HOME, STANDBY].flatMap((region) => task(region, 'acme-cluster/jobs', { DB: AT_HOME }));
  expect(await listNeeds(...app({ DB: AT_HOME }, { DB: COPY }), ...workers, ...globalCluster('x'))).toEqual([STUCK]);
});

test.each([
  [{ BI: endpoint('bi') }, 'unknown'],
  [{}, 'warn'],
])('a second database without a copy, with %j in the standby, is rated `%s`', async (variables, verdict) => {
  const parts = app({ DB: AT_HOME, BI: endpoint('bi') }, { DB: COPY, ...variables });
  expect(await listNeeds(...parts, ...globalCluster('x'), instance('bi'))).toEqual([
    `${verdict}: the variable BI names the database bi, of which no copy was seen in ${STANDBY}`,
  ]);
});

test.each([
  [{ CARTS_TABLE: 'carts' }, [HOME], true],
  [{ STORE: arn('dynamodb', HOME, 'table/carts/index/a') }, [HOME], true],
  [{ STAGE: 'carts' }, [HOME], false],
  [{ CARTS_TABLE: 'carts' }, [HOME, STANDBY], false],
])('with %j and a table in %j, the draft lists it for checking: %s', async (variables, regions, isListed) => {
  const tables = regions.map((region): Part => ['aws_dynamodb_table', { region, name: 'carts' }]);
  const { text } = await draft(...app({}, variables), ...tables);
  expect(/data: # CHECK.*\n.*name: carts/.test(text)).toBe(isListed);
});

test('a table whose replica is a resource of its own is drafted once', async () => {
  const table: Part = ['aws_dynamodb_table', { region: HOME, name: 'carts' }];
  const replica: Part = [
    'aws_dynamodb_table_replica',
    { region: STANDBY, global_table_arn: arn('dynamodb', HOME, 'table/carts') },
  ];
  const { text } = await draft(...app({}, { CARTS_TABLE: 'carts' }), table, replica);
  expect(text.match(/name: carts/g)).toHaveLength(1);
});

test.each([
  ['BUCKET', 'files/hush', HOME, true],
  ['URL', 's3://files/hush', HOME, true],
  ['URL', 'https://files.s3.amazonaws.com/hush', HOME, true],
  ['URL', `https://s3.${HOME}.amazonaws.com/files/hush`, HOME, true],
  ['STAGE', 'files', HOME, false],
  ['S3_KEY', 'hush', HOME, false],
  ['BUCKET', 'files', STANDBY, false],
])('with %s=%s and a bucket in %s, the draft has a note: %s', async (name, value, region, hasNote) => {
  const { notes, text } = await draft(...app({}, { [name]: value }), ['aws_s3_bucket', { region, bucket: 'files' }]);
  expect(notes.includes(`the standby's variable ${name} names the bucket files`)).toBe(hasNote);
  expect(text).not.toContain('hush');
});

const distribution = (...origins: readonly string[]): Part => [
  'aws_cloudfront_distribution',
  {
    domain_name: 'd1.cloudfront.net',
    aliases: ['www.desk.example'],
    origin: origins.map((name) => ({ origin_id: name, domain_name: name })),
    default_cache_behavior: [{ target_origin_id: origins[0] }],
  },
];
const [WWW, BALANCER, REGIONAL] = [
  aliasRecord('www.desk.example', 'd1.cloudfront.net'),
  getBalancerHost(HOME, 'acme'),
  `${HOME}.desk.example`,
];

test.each<[string, string[], Part[]]>([
  ['home’s load balancer', ['fail'], [WWW, distribution(BALANCER, 'files.s3.amazonaws.com')]],
  ['home’s own name', ['fail'], [WWW, distribution(REGIONAL), aliasRecord(REGIONAL, BALANCER)]],
  ['home, without a record', ['warn'], [distribution(BALANCER)]],
  ['the name that moves', [], [WWW, distribution('app.desk.example')]],
  ['both regions', [], [WWW, distribution(BALANCER, getBalancerHost(STANDBY, 'acme'))]],
  ['a bucket by default', [], [WWW, distribution('files.s3.amazonaws.com', BALANCER)]],
])('a distribution that leads to %s is rated %j', async (_, verdicts, parts) => {
  expect(await listNeeds(...app(), ...parts)).toEqual(
    verdicts.map((verdict) => `${verdict}: www.desk.example reaches only ${HOME}, through CloudFront`),
  );
});
