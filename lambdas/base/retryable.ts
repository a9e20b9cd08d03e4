import { FUNCTION_NOT_READY_ERRORS } from '../../core/base/function-states.ts';
import type { AwsCallFailure } from './errors.ts';

/**
 * The 4xx errors that are transient, because AWS is still busy with another change to the resource. Any other refusal
 * persists until a person acts. The codes are from the "Errors" sections of each service's API reference.
 */
const RETRYABLE_CODES_BY_SERVICE: Readonly<Record<string, readonly string[]>> = {
  'EC2 Auto Scaling': ['ScalingActivityInProgress', 'ResourceContention'],
  'Application Auto Scaling': ['ConcurrentUpdate'],
  ECS: ['UpdateInProgress'],
  // A cluster, instance or snapshot is in a temporary state, such as `backing-up` or `modifying`.
  RDS: [
    'InvalidGlobalClusterState',
    'InvalidDBClusterState',
    'InvalidDBInstanceState',
    'InvalidDBClusterSnapshotState',
    'DBInstanceNotReady',
  ],
  ElastiCache: ['InvalidGlobalReplicationGroupState', 'InvalidReplicationGroupState'],
  EventBridge: ['ConcurrentModification'],
  'EventBridge Scheduler': ['ConflictException'],
  'Application Recovery Controller': ['ConflictException'],
  // An event source mapping that is still being changed, or a function that is waking up.
  Lambda: ['ResourceInUseException', ...FUNCTION_NOT_READY_ERRORS],
  S3: ['OperationAborted', 'ConditionalRequestConflict'],
};
const RETRYABLE_CODES = Object.values(RETRYABLE_CODES_BY_SERVICE).flat();

/** Returns whether a refused call may succeed if it is retried later. */
export const isRetryableRefusal = (failure: AwsCallFailure): boolean =>
  failure.kind === 'refused' && RETRYABLE_CODES.some((code) => failure.code.startsWith(code));
