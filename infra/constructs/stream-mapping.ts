import { CfnEventSourceMapping, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';

/** How long a reader may fail before Lambda drops its records. */
const STREAM_RETRY_LIMITS = {
  // An hour is enough: after a Slack outage, `notify` renders the newest state, and does not need older records.
  notify: { maximumRetryAttempts: 100, maximumRecordAgeInSeconds: 3_600 },
  // A dropped record leaves a gap in the archive. Give up after 23 hours, to alarm before the stream's 24 hours end.
  archive: { maximumRetryAttempts: 10_000, maximumRecordAgeInSeconds: 23 * 3_600 },
} as const;

/**
 * Connects a function to the ledger's DynamoDB stream, with limited retries instead of Lambda's unlimited default.
 * Muster already uses the maximum of two readers per shard (DynamoDB developer guide, "Change data capture for DynamoDB
 * Streams").
 */
export function addStreamMapping(
  scope: Construct,
  id: string,
  props: {
    readonly reader: keyof typeof STREAM_RETRY_LIMITS;
    readonly lambda: LambdaFunction;
    readonly streamArn: string;
    readonly failureDestinationArn: string;
  },
): CfnEventSourceMapping {
  const mapping = new CfnEventSourceMapping(scope, id, {
    functionName: props.lambda.functionName,
    eventSourceArn: props.streamArn,
    startingPosition: 'TRIM_HORIZON',
    batchSize: 100,
    ...STREAM_RETRY_LIMITS[props.reader],
    destinationConfig: { onFailure: { destination: props.failureDestinationArn } },
  });
  // Wait for the function and its role, because Lambda validates the role's permissions when it creates the mapping.
  mapping.node.addDependency(props.lambda);
  return mapping;
}
