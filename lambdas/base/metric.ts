import { NAME_PREFIX } from '../../core/base/names.ts';

/**
 * Publishes a metric in the namespace `Muster` by writing a log line, which needs no CloudWatch permission
 * (https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html).
 * `properties` are logged in the same line, and are not metrics.
 */
export function emitMetric(metricName: string, value: number, properties: object): void {
  const directive = {
    Namespace: 'Muster',
    Dimensions: [['Prefix']],
    Metrics: [{ Name: metricName, Unit: 'Count' }],
  };
  const line = {
    _aws: { Timestamp: Date.now(), CloudWatchMetrics: [directive] },
    Prefix: NAME_PREFIX,
    [metricName]: value,
  };
  // `console` would wrap the line in Lambda's JSON format, and CloudWatch would not count it.
  process.stdout.write(`${JSON.stringify({ ...properties, ...line })}\n`);
}
