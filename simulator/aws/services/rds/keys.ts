import type { CreateDBClusterMessage } from '@aws-sdk/client-rds';
import { AwsError } from '../../service.ts';
import { parseArn } from '../regional/input.ts';
import type { RdsState } from './state.ts';

/** Throws unless the KMS key is in this region and enabled. A key unknown to the simulated KMS counts as enabled. */
export function requireUsableKey(state: RdsState, key: string, region: string): void {
  const arn = parseArn(key);
  const elsewhere = arn !== undefined && arn.region !== region;
  const keyState = state.keyState?.(region, key);
  if (elsewhere || (keyState !== undefined && keyState !== 'Enabled')) throw notUsable(key);
}

/**
 * Validates the key for a secondary of an encrypted global database. It must be in the secondary's region, and not the
 * AWS-managed default. A key also requires `StorageEncrypted` (CloudFormation reference, AWS::RDS::DBCluster,
 * `KmsKeyId`).
 */
export function requireSecondaryKey(
  state: RdsState,
  { KmsKeyId: key, StorageEncrypted }: Pick<CreateDBClusterMessage, 'KmsKeyId' | 'StorageEncrypted'>,
  region: string,
): void {
  if (key !== undefined && StorageEncrypted !== true) {
    const message = 'KmsKeyId can be specified only for an encrypted cluster: set StorageEncrypted';
    throw new AwsError('InvalidParameterCombination', message);
  }
  if (key === undefined) {
    const message = 'For encrypted cross-region replica, kmsKeyId should be explicitly specified';
    throw new AwsError('InvalidParameterCombination', message);
  }
  if (key.endsWith('alias/aws/rds')) throw notUsable(key);
  requireUsableKey(state, key, region);
}

function notUsable(key: string): AwsError {
  const message = `The specified KMS key [${key}] does not exist, is not enabled or you do not have permissions to access it.`;
  return new AwsError('KMSKeyNotAccessibleFault', message);
}
