import { afterEach, describe, expect, test, vi } from 'vitest';
import type { DatabasePlan } from '../../../../core/data/database-plan.ts';
import { getClientOptions } from '../../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../../lambdas/base/clients.ts';
import { isRetryableRefusal } from '../../../../lambdas/base/retryable.ts';
import {
  createAuroraRegionClient,
  getArnRegion,
  observeAuroraDatabase,
} from '../../../../lambdas/data/aurora-global/region-client.ts';
import { hasHomeWrittenSince } from '../../../../lambdas/plan/home-writes.ts';
import { HOME_CLUSTER, STANDBY_CLUSTER, shop } from '../../../core/fixture.ts';
import { type Answer, fails, fakeAws, inputsOf, no, silence } from '../../aws.ts';

afterEach(() => vi.restoreAllMocks());

const NOW_MS = Date.parse('2026-11-20T23:14:00.000Z');
const client = () => createAuroraRegionClient('us-west-2', getClientOptions({}, STANDARD_RETRY));
const global = (change: object = {}) => ({
  DescribeGlobalClusters: {
    GlobalClusters: [
      {
        Status: 'available',
        EngineVersion: '16.4',
        GlobalClusterMembers: [
          { DBClusterArn: HOME_CLUSTER, IsWriter: true, SynchronizationStatus: 'connected' },
          { DBClusterArn: STANDBY_CLUSTER, IsWriter: false },
        ],
        ...change,
      },
    ],
  },
});

describe('the global cluster', () => {
  const seen = (answers: Readonly<Record<string, Answer>> = global()) => {
    fakeAws(answers);
    return client().readGlobalCluster('shop');
  };
  test('has its members with their regions, and one writer', async () => {
    expect(await seen()).toEqual({
      status: 'available',
      globalVersion: '16.4',
      failover: undefined,
      members: [
        { clusterArn: HOME_CLUSTER, region: 'us-east-1', isWriter: true, synchronization: 'connected' },
        { clusterArn: STANDBY_CLUSTER, region: 'us-west-2', isWriter: false, synchronization: undefined },
      ],
    });
  });

  test.each<[string, object, object]>([
    [
      'that says nothing of a move has none, though the object is there',
      { FailoverState: {} },
      { failover: undefined },
    ],
    [
      'that is moving says where to, and whether by force',
      { FailoverState: { Status: 'failing-over', ToDbClusterArn: STANDBY_CLUSTER, IsDataLossAllowed: true } },
      { failover: { status: 'failing-over', toArn: STANDBY_CLUSTER, dataLossAllowed: true } },
    ],
    ['without a status has an unknown one', { Status: undefined }, { status: 'unknown' }],
    ['without members has none', { GlobalClusterMembers: undefined }, { members: [] }],
    [
      'whose member does not say that it writes has no writer',
      { GlobalClusterMembers: [{ DBClusterArn: STANDBY_CLUSTER }, {}] },
      { members: [{ isWriter: false }, { clusterArn: '', region: '', isWriter: false }] },
    ],
  ])('%s', async (_, change, expected) => {
    expect(await seen(global(change))).toMatchObject(expected);
  });

  test.each<[string, Readonly<Record<string, Answer>>]>([
    ['by an error', { DescribeGlobalClusters: no('GlobalClusterNotFoundFault') }],
    ['by an empty list', { DescribeGlobalClusters: { GlobalClusters: [] } }],
    ['by no list', { DescribeGlobalClusters: {} }],
  ])('is not there where RDS says so %s', async (_, answers) => {
    expect(await seen(answers)).toBeUndefined();
  });

  test.each([no('AccessDenied'), fails(), silence(), no('DBClusterNotFoundFault')])(
    'does not count as missing if the RDS call fails (%s)',
    async (error) => {
      await expect(seen({ DescribeGlobalClusters: error })).rejects.toBe(error);
    },
  );
});

describe('a cluster', () => {
  const cluster = {
    DBClusterArn: STANDBY_CLUSTER,
    Status: 'available',
    EngineVersion: '16.4',
    Endpoint: 'e',
    GlobalClusterIdentifier: 'shop',
    ReplicationSourceIdentifier: HOME_CLUSTER,
  };
  const seen = (one: object | undefined, instances: readonly object[] | undefined = []) => {
    const calls = fakeAws({
      DescribeDBClusters: { DBClusters: one === undefined ? [] : [one] },
      DescribeDBInstances: { DBInstances: instances },
    });
    return { calls, observed: client().readCluster('shop-usw2') };
  };
  test('lists its own instances, whatever their status', async () => {
    const { calls, observed } = seen(cluster, [{ DBInstanceIdentifier: 'a', DBInstanceStatus: 'creating' }, {}]);
    expect(await observed).toMatchObject({
      status: 'available',
      instances: [
        { id: 'a', status: 'creating' },
        { id: '', status: 'unknown' },
      ],
      memberOf: 'shop',
      source: HOME_CLUSTER,
    });
    expect(inputsOf(calls, 'DescribeDBInstances')).toEqual([
      { Filters: [{ Name: 'db-cluster-id', Values: ['shop-usw2'] }] },
    ]);
  });
  test('with an empty replication source follows no cluster', async () => {
    const { observed } = seen({ ...cluster, GlobalClusterIdentifier: '', ReplicationSourceIdentifier: '' });
    const { memberOf, source } = await observed;
    expect([memberOf, source]).toEqual([undefined, undefined]);
  });
  test('with a partial response has unknown fields and no instances', async () => {
    expect(await seen({ DBClusterArn: STANDBY_CLUSTER }, undefined).observed).toMatchObject({
      status: 'unknown',
      engineVersion: 'unknown',
      endpoint: '',
      instances: [],
    });
  });
  test.each([undefined, {}])('that RDS leaves out is not seen', async (one) => {
    await expect(seen(one).observed).rejects.toThrow('shop-usw2');
  });
});

describe('the replication lag', () => {
  const read = (series: object | undefined) => {
    const calls = fakeAws({
      GetMetricData: { MetricDataResults: series === undefined ? [] : [{ Id: 'metric0', ...series }] },
    });
    return { calls, lag: client().readLag('shop-usw2', NOW_MS) };
  };
  const at = (seconds: number) => new Date(NOW_MS + seconds * 1000);
  test('is found under either set of dimensions that AWS may give it', async () => {
    const MetricDataResults = [
      { Id: 'metric0', Values: [], Timestamps: [] },
      { Id: 'found0', Values: [300], Timestamps: [at(-60)] },
    ];
    fakeAws({ GetMetricData: { MetricDataResults } });
    expect(await client().readLag('shop-usw2', NOW_MS)).toEqual({ known: true, value: { lag_ms: 300, age_s: 60 } });
  });
  test('is the newest point, with its age', async () => {
    const { calls, lag } = read({ Values: [120, 9_000], Timestamps: [at(-90), at(-150)] });
    expect(await lag).toEqual({ known: true, value: { lag_ms: 120, age_s: 90 } });
    expect(inputsOf(calls, 'GetMetricData')[0]).toMatchObject({
      StartTime: at(-1_800),
      EndTime: at(0),
      ScanBy: 'TimestampDescending',
      MetricDataQueries: [
        {
          MetricStat: {
            Period: 60,
            Stat: 'Maximum',
            Metric: {
              Namespace: 'AWS/RDS',
              MetricName: 'AuroraGlobalDBReplicationLag',
              Dimensions: [{ Name: 'DBClusterIdentifier', Value: 'shop-usw2' }],
            },
          },
        },
        { Expression: expect.stringContaining('{AWS/RDS,DBClusterIdentifier,SourceRegion}') },
        { MetricStat: { Metric: { MetricName: 'AuroraGlobalDBRPOLag' } } },
        { Expression: expect.stringContaining('AuroraGlobalDBRPOLag') },
      ],
    });
  });
  test.each([
    ['the larger of the two metrics', 200, 40_000, 40_000],
    ['the replication lag where the other is always 0', 200, 0, 200],
  ])('is %s', async (_, replication, rpo, lag_ms) => {
    const point = (Id: string, value: number) => ({ Id, Values: [value], Timestamps: [at(-60)] });
    fakeAws({ GetMetricData: { MetricDataResults: [point('metric0', replication), point('found1', rpo)] } });
    expect(await client().readLag('shop-usw2', NOW_MS)).toEqual({ known: true, value: { lag_ms, age_s: 60 } });
  });
  test('that is 0 is known', async () => {
    expect(await read({ Values: [0], Timestamps: [at(-1)] }).lag).toMatchObject({ known: true, value: { lag_ms: 0 } });
  });
  test('has no negative age if its timestamp is in the future', async () => {
    expect(await read({ Values: [5], Timestamps: [at(40)] }).lag).toMatchObject({ value: { age_s: 0 } });
  });
  test.each<[string, object | undefined]>([
    ['no series', undefined],
    ['no point', { Values: [], Timestamps: [] }],
    ['nothing', {}],
    ['a value without its time', { Values: [5], Timestamps: [] }],
  ])('is unknown, never 0, where CloudWatch has %s', async (_, series) => {
    expect(await read(series).lag).toMatchObject({ known: false });
  });
});

describe('the writer is moved', () => {
  const plan = (method: DatabasePlan['method']) =>
    ({ method, globalCluster: 'shop', targetArn: STANDBY_CLUSTER }) as DatabasePlan;
  const moved = async (method: DatabasePlan['method']) => {
    const calls = fakeAws({ SwitchoverGlobalCluster: {}, FailoverGlobalCluster: {}, RemoveFromGlobalCluster: {} });
    await client().promote(plan(method));
    return calls.map(({ name, input }) => [name, input]);
  };
  const target = { GlobalClusterIdentifier: 'shop', TargetDbClusterIdentifier: STANDBY_CLUSTER };
  test('by the one call that the plan names, with exactly what it says', async () => {
    expect(await moved('switchover')).toEqual([['SwitchoverGlobalCluster', target]]);
    expect(await moved('failover')).toEqual([['FailoverGlobalCluster', { ...target, AllowDataLoss: true }]]);
    expect(await moved('detach')).toEqual([
      ['RemoveFromGlobalCluster', { GlobalClusterIdentifier: 'shop', DbClusterIdentifier: STANDBY_CLUSTER }],
    ]);
  });
  test('by no call where the plan adopts the writer', async () => {
    const calls = fakeAws();
    await expect(client().promote(plan('adopt'))).rejects.toThrow('adopt');
    expect(calls).toEqual([]);
  });
  test('and AWS’s response is left to the caller to handle', async () => {
    fakeAws({ FailoverGlobalCluster: no('InvalidGlobalClusterStateFault') });
    await expect(client().promote(plan('failover'))).rejects.toThrow('InvalidGlobalClusterStateFault');
  });
});

/** Written out, not derived: what is tried again by itself, and what stands. */
test.each([
  ['InvalidGlobalClusterStateFault', true],
  ['InvalidDBClusterStateFault', true],
  ['InvalidDBClusterSnapshotStateFault', true],
  ['ScalingActivityInProgressFault', true],
  ['ResourceContentionFault', true],
  ['ConcurrentUpdateException', true],
  ['UpdateInProgressException', true],
  ['SnapshotQuotaExceededFault', false],
  ['KMSKeyNotAccessibleFault', false],
  ['InvalidParameterCombination', false],
  ['GlobalClusterNotFoundFault', false],
  ['DBClusterNotFoundFault', false],
  ['AccessDenied', false],
])('a refusal with %s is transient: %s', (code, passes) => {
  expect(isRetryableRefusal({ kind: 'refused', code, text: '' })).toBe(passes);
  expect(isRetryableRefusal({ kind: 'failing', text: code })).toBe(false);
});

test('the region is read from an ARN, and from no other string', () => {
  expect([getArnRegion(STANDBY_CLUSTER), getArnRegion('shop')]).toEqual(['us-west-2', '']);
});

describe('the full observation of a database', () => {
  const names = { globalCluster: 'shop', home: 'shop-use1', standby: 'shop-usw2' };
  const well = {
    ...global(),
    DescribeDBClusters: { DBClusters: [{ DBClusterArn: STANDBY_CLUSTER, EngineVersion: '16.4' }] },
    DescribeDBInstances: {},
    GetMetricData: {},
  };
  const observe = (answers: Readonly<Record<string, Answer>>, now_ms: number | undefined = NOW_MS) => {
    const calls = fakeAws({ ...well, ...answers });
    const home = createAuroraRegionClient('us-east-1', getClientOptions({}, STANDARD_RETRY));
    return observeAuroraDatabase(client(), home, names, now_ms).then((seen) => ({ seen, calls }));
  };
  test('without its global cluster’s answer is unknown, whatever else answers', async () => {
    expect((await observe({ DescribeGlobalClusters: silence() })).seen).toEqual({
      known: false,
      why: 'no answer',
    });
  });
  test('without a global cluster reports that', async () => {
    const { seen } = await observe({ DescribeGlobalClusters: no('GlobalClusterNotFoundFault') });
    expect(seen).toMatchObject({ known: true, value: { status: 'not there', members: [] } });
  });
  test('has each other part’s response, or the reason why it is missing', async () => {
    const { seen } = await observe({ DescribeDBClusters: fails('Down'), GetMetricData: no('Denied') });
    expect(seen).toMatchObject({
      known: true,
      value: {
        standbyCluster: { known: false, why: 'Down: AWS says Down' },
        homeVersion: { known: false },
        lag: { known: false, why: 'Denied: AWS says Denied' },
      },
    });
  });
  test('does not take the standby’s cluster for home’s', async () => {
    const { calls, seen } = await observe({});
    expect(
      calls
        .filter(({ name }) => name === 'DescribeDBClusters')
        .map(({ region, input }) => [region, input['DBClusterIdentifier']]),
    ).toEqual([
      ['us-west-2', 'shop-usw2'],
      ['us-east-1', 'shop-use1'],
    ]);
    expect(seen).toMatchObject({ value: { homeVersion: { known: true, value: '16.4' } } });
  });
});

describe('a home that fell silent', () => {
  const NOW_S = NOW_MS / 1000;
  const wrote = (answer: Answer) => {
    fakeAws({ GetMetricData: answer });
    return hasHomeWrittenSince(new Date((NOW_S - 300) * 1000).toISOString(), shop(), NOW_MS);
  };
  const point = (age_s: number, lag_ms: number): Answer => ({
    MetricDataResults: [{ Id: 'metric0', Values: [lag_ms], Timestamps: [new Date((NOW_S - age_s) * 1000)] }],
  });
  test('counts as alive if later writes from it have replicated', async () => {
    expect(await wrote(point(120, 200))).toBe(true);
  });
  test.each([
    ['an older point', point(301, 200)],
    ['a point that says how far behind the copy is by now', point(120, 181_000)],
    ['none', { MetricDataResults: [] }],
    ['no answer', silence()],
  ])('does not count as alive because of %s', async (_, answer) => {
    expect(await wrote(answer)).toBe(false);
  });
});
