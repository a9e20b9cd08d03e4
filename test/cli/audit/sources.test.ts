import { ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { RDSClient } from '@aws-sdk/client-rds';
import { afterEach, expect, test, vi } from 'vitest';
import { readDiscoveredSubjects } from '../../../cli/audit/sources.ts';
import {
  app,
  discover,
  endpoint,
  entrance,
  globalCluster,
  instance,
  replicated,
  site,
  writer,
} from '../discover/accounts.ts';
import { aliasRecord, balancer, getBalancerHost, HOME, listener, type Part, STANDBY } from '../terraform-shapes.ts';

afterEach(() => vi.restoreAllMocks());

const readSubjects = async (...parts: readonly Part[]) => readDiscoveredSubjects(await discover(...parts));
const ago = (hours: number): Date => new Date(Date.now() - hours * 3_600_000);
const SNAPSHOT = {
  DBInstanceIdentifier: 'x',
  DBClusterIdentifier: 'x',
  Status: 'available',
  SnapshotCreateTime: ago(2),
};

test.each([
  [
    'The newest backup seen there is 14 h old',
    { DBSnapshots: [30, 14].map((hours) => ({ ...SNAPSHOT, OriginalSnapshotCreateTime: ago(hours) })) },
  ],
  ['The newest backup seen there is at least 2 h old', { DBClusterSnapshots: [SNAPSHOT] }],
  [
    'The newest backup seen there is 1 h old',
    { DBInstanceAutomatedBackups: [{ DBInstanceIdentifier: 'x', RestoreWindow: { LatestTime: ago(1) } }] },
  ],
  [
    'No backup of it was seen there',
    {
      DBSnapshots: [
        { ...SNAPSHOT, Status: 'creating' },
        { ...SNAPSHOT, DBInstanceIdentifier: 'y' },
      ],
    },
  ],
  ['Its backups there could not be read', undefined],
])('backups only extend the failure of a database: %s', async (text, answer) => {
  vi.spyOn(RDSClient.prototype, 'send').mockImplementation(async () => answer ?? Promise.reject(new Error('denied')));
  expect(await readSubjects(...app({ DB: '' }), instance('x'))).toMatchObject([
    {
      gaps: [{ verdict: 'fail', what: `the database x has no standby in ${STANDBY}. ${text}` }],
      assumed: expect.arrayContaining([expect.stringContaining('is x, the only one')]),
    },
  ]);
});

test('a sound application lists a guessed database as assumed, and no backup is read', async () => {
  const send = vi.spyOn(RDSClient.prototype, 'send').mockRejectedValue(new Error('denied'));
  expect(await readSubjects(...app(), ...replicated('acme-db'))).toMatchObject([
    { gaps: [], assumed: expect.arrayContaining([expect.stringContaining('is acme-db, judging by the name')]) },
  ]);
  expect(send).not.toHaveBeenCalled();
});

test('a subject has the findings about its variables, and none of their values', async () => {
  const variables = { DB: `postgres://me:hush.hush@${endpoint('x')}/a`, TABLE_KEY: 'hush', S3_KEY: 'hush' };
  const subjects = await readSubjects(...app(variables, variables), ...replicated('x'));
  expect(subjects).toMatchObject([{ gaps: [{ verdict: 'unknown', part: 'database' }] }]);
  expect(JSON.stringify(subjects)).not.toMatch(/hush|rds\.amazonaws/);
});

test.each<[string, boolean, Part[]]>([
  ['is public', true, site(HOME, 'billing')],
  ['leads to single instances', true, [balancer(HOME, 'billing'), ...listener(HOME, 'billing', 'billing', '/')]],
  ['is internal', false, site(HOME, 'billing', {}, { isInternal: true })],
  ['runs nothing', false, site(HOME, 'billing', {}, { count: 0 })],
])('a load balancer without a record and a standby that %s gets its own entry: %s', async (_, hasEntry, parts) => {
  const answer = { TargetHealthDescriptions: [{ TargetHealth: { State: 'healthy' } }] };
  vi.spyOn(ElasticLoadBalancingV2Client.prototype, 'send').mockImplementation(async () => answer);
  expect(await readSubjects(...app(), ...replicated('x'), ...parts)).toMatchObject([
    { name: 'app', gaps: [], app: { database: { home: 'x' } } },
    ...(hasEntry ? [{ name: 'billing', gaps: [{ verdict: 'unknown' }] }] : []),
  ]);
});

test('an entrance without a standby or a name has its own finding, and the others are still checked', async () => {
  const lone = [
    ...site(HOME, 'blog', { DB: writer('orders') }),
    aliasRecord('blog.desk.example', getBalancerHost(HOME, 'blog')),
  ];
  const nameless = entrance('pay').slice(0, -1);
  expect(
    await readSubjects(...globalCluster('orders'), ...lone, ...nameless, ...entrance('www'), ...entrance('api')),
  ).toMatchObject([
    {
      skippedChecks: expect.arrayContaining(['entrances']),
      names: ['www.desk.example', 'api.desk.example', 'blog.desk.example'],
      app: { traffic: { strategy: 'record', entrances: [{ record: 'api.desk.example' }] } },
      gaps: [
        { verdict: 'fail', part: 'traffic blog.desk.example', fix: expect.stringContaining('--leave-out blog') },
        { verdict: 'fail', part: 'service blog-cluster/web' },
        { verdict: 'unknown', what: expect.stringMatching(/^pay-1.*: no public DNS record/) },
      ],
    },
  ]);
});
