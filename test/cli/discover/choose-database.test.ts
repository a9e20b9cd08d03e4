import { expect, test } from 'vitest';
import { aliasRecord, arn, cname, draft, getBalancerHost, HOME, type Part } from '../terraform-shapes.ts';
import { app, discover, endpoint, globalCluster, instance, replicated, site, task, writer } from './accounts.ts';

const choose = async (...parts: readonly Part[]): Promise<readonly string[]> =>
  (await discover(...parts)).drafts.map(
    ({ name, databaseChoice: { by, candidates } }) => `${name}: ${candidates.map(({ id }) => id)} by ${by}`,
  );

const [region, cluster] = [HOME, `orders-${HOME}`];
const CUSTOM = endpoint('reports', HOME, 'cluster-custom-');
const PROXY = endpoint('pool', HOME, 'proxy-');
const PROXY_READER = endpoint('read', HOME, 'endpoint.proxy-');
const ORDERS: readonly Part[] = [
  ...globalCluster('orders'),
  ['aws_rds_cluster_endpoint', { region, cluster_identifier: cluster, endpoint: CUSTOM }],
  ['aws_db_proxy', { region, name: 'pool', endpoint: PROXY }],
  ['aws_db_proxy_endpoint', { region, db_proxy_name: 'pool', endpoint: PROXY_READER }],
  ['aws_db_proxy_target', { region, db_proxy_name: 'pool', db_cluster_identifier: cluster }],
  cname('db.desk.example', 'pg.desk.example'),
  cname('pg.desk.example', writer('orders')),
];

test.each([
  `postgres://me:hush.hush@${writer('orders')}:5432/x`,
  `jdbc:mysql:aurora://${writer('orders').toUpperCase()}.:3306/x?password=hush`,
  `Server=${endpoint(cluster, HOME, 'cluster-ro-')},5432;Password=hush`,
  endpoint('orders-node'),
  CUSTOM,
  PROXY,
  PROXY_READER,
  'orders.global-g1.global.rds.amazonaws.com',
  '{"host":"db.desk.example"}',
  arn('rds', HOME, `cluster:${cluster}`),
])('the variable %s outweighs a database with the application’s name', async (DB) => {
  const { apps, text } = await draft(...app({ DB }), ...ORDERS, ...globalCluster('app'));
  expect(apps[0]?.['database']).toMatchObject({ globalCluster: 'orders' });
  expect(text).not.toMatch(/hush|database: # CHECK/);
});

test.each<[string, Part[], string]>([
  ['its cluster’s name', [...app(), ...globalCluster('acme-global'), ...replicated('bi')], 'acme-global by name'],
  [
    'its name, beside a second one in a variable',
    [...app({ BI: endpoint('bi') }), instance('bi'), ...replicated('app-db')],
    'app-db by name',
  ],
  [
    'a variable with its local replica',
    [...app({ DB: endpoint('r') }), ...replicated('x'), instance('r', HOME, { replicate_source_db: 'x' })],
    'x by variable',
  ],
  [
    'elimination',
    [...app(), ...replicated('x'), instance('y'), ...task(HOME, 'bi/bi', { DB: endpoint('y') })],
    'x by elimination',
  ],
  ['nothing, if only one of two has a replica', [...app(), ...replicated('x'), instance('y')], 'x,y by nothing'],
])('a database is chosen by %s', async (_, parts, expected) => {
  expect(await choose(...parts)).toEqual([`app: ${expected}`]);
});

test('a stage is named after its host, and leaves production its name and its database', async () => {
  const staging = [...site(HOME, 'stage'), aliasRecord('app.staging.desk.example', getBalancerHost(HOME, 'stage'))];
  expect(await choose(...staging, ...replicated('app-staging-db'), ...app(), ...replicated('acme-db'))).toEqual([
    'app-staging: app-staging-db by name',
    'app: acme-db by name',
  ]);
});
