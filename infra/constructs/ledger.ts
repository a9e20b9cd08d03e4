import { Duration, RemovalPolicy } from 'aws-cdk-lib';
import { AttributeType, BillingMode, StreamViewType, Table, TableEncryption } from 'aws-cdk-lib/aws-dynamodb';
import { PolicyDocument, PolicyStatement } from 'aws-cdk-lib/aws-iam';
import { Key, KeySpec, KeyUsage } from 'aws-cdk-lib/aws-kms';
import { BlockPublicAccess, Bucket, BucketEncryption, ObjectLockRetention } from 'aws-cdk-lib/aws-s3';
import { Construct } from 'constructs';
import { LEDGER_TABLE_NAME, MAC_KEY_ALIAS, NAME_PREFIX } from '../../core/base/names.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { denyChanges } from '../grants/ledger-policy.ts';
import { acknowledgeNag } from './acknowledge.ts';
import { bindToStack } from './bind.ts';

/** Retains a resource when the stack is deleted, but not when its creation is rolled back, so a retry can reuse the name. */
const RETAIN_UNLESS_CREATE_FAILS = RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE;
/** Longer than a year, so that a yearly audit finds every operation. */
const ARCHIVE_RETENTION_DAYS = 400;

/**
 * The storage of the ledger, the append-only record of all operations: a table, an encryption key, a signing key, and
 * an archive bucket whose Object Lock prevents accidental changes, even by administrators.
 */
export class LedgerStore extends Construct {
  readonly table: Table;
  readonly dataKey: Key;
  readonly macKey: Key;
  readonly archiveBucket: Bucket;

  constructor(scope: Construct, id: string, deployment: DeploymentTarget) {
    super(scope, id);

    this.dataKey = new Key(this, 'DataKey', {
      description: `Encrypts the ledger of ${NAME_PREFIX}`,
      alias: `${NAME_PREFIX}-ledger-data`,
      enableKeyRotation: true,
      removalPolicy: RETAIN_UNLESS_CREATE_FAILS,
    });
    // HMAC keys are not rotated: every event ever written must still verify.
    this.macKey = new Key(this, 'MacKey', {
      description: `Signs the chain of the ledger of ${NAME_PREFIX}`,
      alias: MAC_KEY_ALIAS,
      keySpec: KeySpec.HMAC_256,
      keyUsage: KeyUsage.GENERATE_VERIFY_MAC,
      // Multi-Region from the start, because a key cannot be converted later (KMS developer guide, "Multi-Region
      // keys").
      multiRegion: true,
      removalPolicy: RETAIN_UNLESS_CREATE_FAILS,
    });

    this.table = new Table(this, 'Table', {
      tableName: LEDGER_TABLE_NAME,
      partitionKey: { name: 'stream', type: AttributeType.STRING },
      sortKey: { name: 'seq', type: AttributeType.NUMBER },
      billingMode: BillingMode.PAY_PER_REQUEST,
      encryption: TableEncryption.CUSTOMER_MANAGED,
      encryptionKey: this.dataKey,
      stream: StreamViewType.NEW_AND_OLD_IMAGES,
      pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true, recoveryPeriodInDays: 35 },
      // Configurable, because deletion protection would block the rollback of a failed first deployment.
      deletionProtection: deployment.scopedConfig.deployment.protected,
      removalPolicy: RETAIN_UNLESS_CREATE_FAILS,
      // `restrictLedgerWriters` adds the second statement to the final template.
      resourcePolicy: new PolicyDocument({
        statements: [PolicyStatement.fromJson(bindToStack(denyChanges(deployment)))],
      }),
    });

    this.archiveBucket = new Bucket(this, 'Archive', {
      objectLockEnabled: true,
      // In governance mode, a principal with s3:BypassGovernanceRetention can still undo a mistake. CloudTrail logs
      // that.
      objectLockDefaultRetention: ObjectLockRetention.governance(Duration.days(ARCHIVE_RETENTION_DAYS)),
      versioned: true,
      encryption: BucketEncryption.S3_MANAGED,
      blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
      enforceSSL: true,
      removalPolicy: RETAIN_UNLESS_CREATE_FAILS,
      lifecycleRules: [{ noncurrentVersionExpiration: Duration.days(ARCHIVE_RETENTION_DAYS + 1) }],
    });
    acknowledgeNag(
      this.archiveBucket,
      'AwsSolutions-S1',
      'One function writes to it, and Muster never reads it. CloudTrail shows other readers.',
    );
  }
}
