import { Duration, RemovalPolicy } from 'aws-cdk-lib';
import { BlockPublicAccess, Bucket, BucketEncryption } from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { getRunbookBucketName } from '../../core/base/names.ts';
import { ACCOUNT_ID } from '../deployment-target.ts';
import { acknowledgeNag } from './acknowledge.ts';
import { bindToStack } from './bind.ts';

/**
 * The bucket with the runbook and its scripts, for when Muster itself is lost. Each region has one, because either may
 * be lost.
 */
export class RunbookBucket extends Bucket {
  constructor(scope: Construct, region: string) {
    super(scope, 'Runbooks', {
      bucketName: bindToStack(getRunbookBucketName(ACCOUNT_ID, region)),
      versioned: true,
      encryption: BucketEncryption.S3_MANAGED,
      blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
      enforceSSL: true,
      // Retain the bucket when the stack is deleted, but not when its creation is rolled back, so the name is free
      // again.
      removalPolicy: RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE,
      lifecycleRules: [{ noncurrentVersionExpiration: Duration.days(90) }],
    });
    acknowledgeNag(this, 'AwsSolutions-S1', 'It holds nothing secret; who changes it is in CloudTrail.');
  }
}
