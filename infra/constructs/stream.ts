import { CfnEventSourceMapping, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';

/**
 * A reader of the ledger's stream, with bounds: Lambda's own default is to try for ever. At most two readers a shard
 * (DynamoDB developer guide, "Change data capture for DynamoDB Streams"), and Muster has two.
 */
export function addStreamMapping(
  scope: Construct,
  id: string,
  props: { readonly lambda: LambdaFunction; readonly streamArn: string; readonly failureDestination: string },
): CfnEventSourceMapping {
  const mapping = new CfnEventSourceMapping(scope, id, {
    functionName: props.lambda.functionName,
    eventSourceArn: props.streamArn,
    startingPosition: 'TRIM_HORIZON',
    batchSize: 100,
    // Slack may be down for a while; the newest state is drawn whenever it is back, older records are worth nothing.
    maximumRetryAttempts: 100,
    maximumRecordAgeInSeconds: 3600,
    destinationConfig: { onFailure: { destination: props.failureDestination } },
  });
  // Lambda tries the role's rights when the mapping is made.
  mapping.node.addDependency(props.lambda);
  return mapping;
}
