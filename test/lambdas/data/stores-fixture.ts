import type { GetMetricDataInput } from '@aws-sdk/client-cloudwatch';
import { vi } from 'vitest';
import type { MetricPoint } from '../../../core/aws/stores.ts';
import { wholeRule } from '../../core/data/buckets.ts';
import { HOME, STANDBY, timeAt } from '../../core/fixture.ts';
import type { FakeAwsAnswer, FakeAwsCall } from '../aws.ts';

export const NOW_MS = Date.parse(timeAt(330));
export const ACCOUNT = '111122223333';
export const MACHINES = `arn:aws:states:${STANDBY}:${ACCOUNT}:stateMachine:muster`;
export const FILES = { kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' } as const;
export const CARTS = { kind: 'dynamodb-table', name: 'carts' } as const;

export function stubEnvironment(): void {
  for (const name of ['TABLE', 'MAC_KEY_ID', 'SIGNING_SECRET_ID', 'BOT_TOKEN_ID', 'SELF_TEST_KEY_ID'])
    vi.stubEnv(`MUSTER_${name}`, 'muster');
  vi.stubEnv('MUSTER_MACHINES', MACHINES);
  vi.stubEnv('AWS_REGION', STANDBY);
}

/** The series of each metric, by `region metric statistic dimension-values`. A search lacks the rule's id. */
export type Published = Readonly<Record<string, readonly (readonly MetricPoint[])[]>>;

const SEARCH =
  /^SEARCH\('\{AWS\/S3,SourceBucket,DestinationBucket,RuleId\} MetricName="(\w+)" SourceBucket="(.+)" DestinationBucket="(.+)"', '(\w+)'/;

/** Answers GetMetricData with the data points that are in the window of the call. */
const publish =
  (published: Published) =>
  ({ MetricDataQueries = [], StartTime, EndTime }: GetMetricDataInput, { region }: FakeAwsCall) => ({
    MetricDataResults: MetricDataQueries.flatMap(({ Id, Expression = '', MetricStat }) => {
      const [, name, source, destination, statistic] = SEARCH.exec(Expression) ?? [];
      const { MetricName, Dimensions = [] } = MetricStat?.Metric ?? {};
      const words =
        MetricStat === undefined
          ? [name, statistic, source, destination]
          : [MetricName, MetricStat.Stat, ...Dimensions.map(({ Value }) => Value)];
      // S3 publishes its metrics only with the id of a rule.
      if (MetricStat?.Metric?.Namespace === 'AWS/S3' && !Dimensions.some(({ Name }) => Name === 'RuleId')) return [];
      return (published[[region, ...words].join(' ')] ?? []).map((series) => {
        const points = series
          .map(({ value, age_s }) => ({ value, at_ms: NOW_MS - age_s * 1000 }))
          .filter(({ at_ms }) => at_ms >= Number(StartTime) && at_ms < Number(EndTime));
        return { Id, Values: points.map(({ value }) => value), Timestamps: points.map(({ at_ms }) => new Date(at_ms)) };
      });
    }),
  });

/** `FILES` and `CARTS`, copied both ways, with these metrics. */
export const storeAnswers = (published: Published = {}): Record<string, FakeAwsAnswer> => ({
  GetMetricData: publish(published),
  GetBucketReplication: ({ Bucket }: { Bucket: string }) => ({
    ReplicationConfiguration: {
      Role: 'copies',
      Rules: [wholeRule(Bucket === FILES.home ? FILES.standby : FILES.home)],
    },
  }),
  GetBucketEncryption: {},
  ListJobs: {},
  DescribeTable: (_: unknown, { region }: FakeAwsCall) => ({
    Table: {
      TableStatus: 'ACTIVE',
      Replicas: [{ RegionName: region === HOME ? STANDBY : HOME, ReplicaStatus: 'ACTIVE' }],
    },
  }),
});

/** A job that has copied five objects without a failure. */
export const completeJob = (Description: string, age_s: number) => ({
  JobId: 'j-1',
  Description,
  Operation: 'S3ReplicateObject',
  Status: 'Complete',
  CreationTime: new Date(NOW_MS - age_s * 1000),
  ProgressSummary: { NumberOfTasksSucceeded: 5, NumberOfTasksFailed: 0 },
});

/** Returns the result of a read whose calls never answer, a minute later in fake time. */
export async function outwait<T>(read: () => Promise<T>): Promise<T> {
  vi.useFakeTimers();
  try {
    const result = read();
    await vi.advanceTimersByTimeAsync(60_000);
    return await result;
  } finally {
    vi.useRealTimers();
  }
}
export const neverAnswer = (): Promise<object> => new Promise(() => undefined);

export function restoreAll(): void {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
}
