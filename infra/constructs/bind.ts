import { Aws } from 'aws-cdk-lib';
import { fillPlaceholders } from '../../core/base/placeholders.ts';

/** Replaces the partition and account placeholders with pseudo parameters, so that a template works in any account. */
export const bindToStack = <T>(data: T): T =>
  fillPlaceholders(data, { partition: Aws.PARTITION, account: Aws.ACCOUNT_ID });
