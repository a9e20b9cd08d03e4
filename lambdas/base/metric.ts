/**
 * Counts in CloudWatch's namespace `Muster` by a log line, which needs no right to CloudWatch
 * (https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html).
 * `properties` stand in the line beside it and are not counted.
 */
export function emitMetric(prefix: string, metricName: string, value: number, properties: object): void {
  const directive = {
    Namespace: 'Muster',
    Dimensions: [['Prefix']],
    Metrics: [{ Name: metricName, Unit: 'Count' }],
  };
  const line = { _aws: { Timestamp: Date.now(), CloudWatchMetrics: [directive] }, Prefix: prefix, [metricName]: value };
  // `console` would wrap the line in Lambda's JSON format, and CloudWatch would not count it.
  process.stdout.write(`${JSON.stringify({ ...properties, ...line })}\n`);
}
