import { CfnEventSourceMapping, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';

/** How long a reader may fail before Lambda drops its records. */
const STREAM_RETRY_LIMITS = {
  // Slack may be down for a while. The newest state is drawn when it is back, and older records are worth nothing.
  notify: { maximumRetryAttempts: 100, maximumRecordAgeInSeconds: 3_600 },
  // A dropped record is a gap in the archive. The stream keeps it for 24 hours, and the alarm must ring before that.
  archive: { maximumRetryAttempts: 10_000, maximumRecordAgeInSeconds: 23 * 3_600 },
} as const;

/**
 * A reader of the ledger's stream, with bounds: Lambda's own default is to try for ever. At most two readers a shard
 * (DynamoDB developer guide, "Change data capture for DynamoDB Streams"), and Muster has two.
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
  // Lambda tries the role's rights when the mapping is made.
  mapping.node.addDependency(props.lambda);
  return mapping;
}
