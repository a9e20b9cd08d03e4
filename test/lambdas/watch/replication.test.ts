import { afterEach, describe, expect, test, vi } from 'vitest';
import { estimateStoreLosses } from '../../../core/data/evaluate.ts';
import { getMetricsClient } from '../../../lambdas/aws/metric-data.ts';
import { readMetricSeries } from '../../../lambdas/aws/series.ts';
import { getClientOptions } from '../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { getDatabaseClient } from '../../../lambdas/data/kinds.ts';
import { observeStores } from '../../../lambdas/data/stores.ts';
import { findLaggingReplicas } from '../../../lambdas/watch/replication.ts';
import { getShop } from '../../core/fixture.ts';
import { answerInTurn, fakeAws, timeoutError } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const data = [{ kind: 'dynamodb-table', name: 'carts' } as const];
const app = { ...getShop(), database: { kind: 'none' } as const, data };
const table = (MultiRegionConsistency: string, status = 'ACTIVE') => ({
  Table: { TableStatus: status, MultiRegionConsistency, Replicas: [{ RegionName: app.home, ReplicaStatus: status }] },
});
const results = (...MetricDataResults: object[]) => ({ MetricDataResults });
const point = (value: number) => ({ Values: [value], Timestamps: [new Date()] });

async function plannedLoss() {
  const move = { from: app.home, to: app.standby, isForced: false };
  const limits = { sourceTimeout_ms: 1_000, targetRetry: STANDARD_RETRY, deadline_ms: Date.now() + 60_000 };
  return estimateStoreLosses(data, await observeStores(data, app, move, Date.now(), limits), move)[0];
}

describe('a result of CloudWatch', () => {
  test.each(['InternalError', 'PartialData', 'Forbidden'])(
    'data loss is reported as not measured when CloudWatch returns %s',
    async (StatusCode) => {
      fakeAws({
        DescribeTable: table('EVENTUAL'),
        GetMetricData: results({ Id: 'm0', StatusCode }, { Id: 'm1', StatusCode }),
      });
      expect(await plannedLoss()).toMatchObject({ loss: 'not-measured', how: expect.stringContaining(StatusCode) });
    },
  );

  test('paginated CloudWatch results are merged into one series', async () => {
    const first = { ...results({ Id: 'm0', StatusCode: 'PartialData', ...point(1) }), NextToken: 'more' };
    fakeAws({ GetMetricData: answerInTurn(first, results({ Id: 'm0', StatusCode: 'Complete', ...point(2) })) });
    const wanted = { namespace: 'AWS/S3', name: 'any', dimensions: {}, statistic: 'Sum' } as const;
    const [series] = await readMetricSeries(
      getMetricsClient(app.home, getClientOptions(app, STANDARD_RETRY)),
      [wanted],
      Date.now(),
    );
    expect(series).toMatchObject([[{ value: 1 }, { value: 2 }]]);
  });
});

test('a planned move expects no data loss for a table in the UPDATING state', async () => {
  fakeAws({ DescribeTable: table('EVENTUAL', 'UPDATING'), GetMetricData: results({ Id: 'm0', ...point(900) }) });
  expect((await plannedLoss())?.loss).toBe('none');
});

describe('replication lag monitoring', () => {
  test.each([
    ['STRONG', []],
    ['EVENTUAL', ['table carts']],
  ])(
    'missing latency metrics count as lag only for an eventually consistent table: %s',
    async (consistency, behind) => {
      const Timestamps = Array.from({ length: 8 }, (_, index) => new Date(Date.now() - index * 60_000));
      const writes = { Id: 'm1', Values: Timestamps.map(() => 40), Timestamps };
      fakeAws({ DescribeTable: table(consistency), GetMetricData: results(writes) });
      expect((await findLaggingReplicas(app, Date.now())).map(({ what }) => what)).toEqual(behind);
    },
  );

  test.each([
    [[900, 900, 1, 1, 1, 900, 900], true],
    [[900, 900, 900, 900, 900, 1, 1], true],
    [[900, 900, 900, 900, 900, 900, 1], undefined],
  ])('distinguishes a new Aurora lag spike from continuous lag: %j', async (lags_s, isNew) => {
    const Timestamps = lags_s.map((_, index) => new Date(Date.now() - (index + 2) * 60_000));
    fakeAws({ GetMetricData: results({ Id: 'm0', Values: lags_s.map((lag_s) => lag_s * 1000), Timestamps }) });
    const now_ms = Date.now();
    const [metric] = getDatabaseClient(getShop()).lagMetrics;
    const clientOptions = getClientOptions(getShop(), STANDARD_RETRY);
    const series = await readMetricSeries(
      getMetricsClient(app.standby, clientOptions),
      metric?.selectors ?? [],
      now_ms,
    );
    const finding = await metric?.evaluate(series, clientOptions);
    expect(finding).toEqual({ says: expect.stringContaining('of writes are not in'), fix: expect.any(String), isNew });
  });

  test.each([
    ['table carts', data],
    ['bucket files', [{ kind: 's3-bucket', home: 'files', standby: 'files-copy' } as const]],
  ])('the report about the %s stays while its metric has no data point', async (what, stores) => {
    fakeAws({ GetMetricData: results() });
    const reported = [{ what, says: 'behind', fix: 'wait' }];
    expect(await findLaggingReplicas({ ...app, data: stores }, Date.now())).toEqual([]);
    expect(await findLaggingReplicas({ ...app, data: stores }, Date.now(), reported)).toEqual(reported);
  });

  test('a missing lag of Aurora is unread if RDS does not say whether the standby has an instance', async () => {
    fakeAws({ DescribeDBClusters: timeoutError(), DescribeDBInstances: timeoutError() });
    const shop = getShop();
    const headless = { ...shop, database: { ...shop.database, addInstance: {} } } as typeof shop;
    const [metric] = getDatabaseClient(headless).lagMetrics;
    expect(await metric?.evaluate([], getClientOptions(shop, STANDARD_RETRY))).toBe('unread');
  });

  test('a replication alert is neither raised nor cleared while CloudWatch fails', async () => {
    fakeAws({ GetMetricData: results({ Id: 'm0', StatusCode: 'InternalError' }) });
    const reported = [{ what: 'table carts', says: 'behind', fix: 'wait' }];
    expect(await findLaggingReplicas(app, Date.now())).toEqual([]);
    expect(await findLaggingReplicas(app, Date.now(), reported)).toEqual(reported);
  });
});
