import type { CloudWatchClient } from '@aws-sdk/client-cloudwatch';
import type { BucketReplicationPair } from '../../../core/aws/stores.ts';
import { readMetricData } from '../../aws/metric-data.ts';

const DAY_MS = 86_400_000;
/** Returns the finest period that CloudWatch still has for data of this age (user guide, "Metrics retention"). */
const choosePeriod_s = (age_ms: number): number => (age_ms <= 15 * DAY_MS ? 60 : age_ms <= 63 * DAY_MS ? 300 : 3_600);

/**
 * Returns whether each of these rules has replication metrics in the day before `instant_ms`. The window is a whole day
 * because S3 publishes them in the destination's region, which may have been down for hours.
 */
export async function hadReplicationMetrics(
  cloudWatch: CloudWatchClient,
  { source, destination }: BucketReplicationPair,
  ruleIds: readonly string[],
  {
    instant_ms,
    now_ms,
    notBefore_ms = 0,
  }: { readonly instant_ms: number; readonly now_ms: number; readonly notBefore_ms?: number },
): Promise<boolean> {
  const start_ms = Math.max(instant_ms - DAY_MS, notBefore_ms);
  const Period = choosePeriod_s(now_ms - start_ms);
  // End before the period that contains the instant, because that period may include later values.
  const end_ms = Math.floor(instant_ms / (Period * 1_000)) * Period * 1_000;
  if (end_ms <= start_ms) return false;

  const results = await readMetricData(cloudWatch, {
    StartTime: new Date(start_ms),
    EndTime: new Date(end_ms),
    MetricDataQueries: ruleIds.map((ruleId, index) => ({
      Id: `r${index}`,
      MetricStat: {
        Metric: {
          Namespace: 'AWS/S3',
          MetricName: 'OperationsPendingReplication',
          Dimensions: [
            { Name: 'SourceBucket', Value: source },
            { Name: 'DestinationBucket', Value: destination },
            { Name: 'RuleId', Value: ruleId },
          ],
        },
        Period,
        Stat: 'Maximum',
      },
    })),
  });

  return ruleIds.every((_, index) => results.some(({ Id, Values = [] }) => Id === `r${index}` && Values.length > 0));
}
