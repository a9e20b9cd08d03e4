/**
 * The names of a deployment's parts. They are known before the parts exist. The stacks create them, grants and
 * functions refer to them, and the command line looks for them.
 */
export const DEFAULT_PREFIX = 'muster';
export const functionName = (prefix: string, name: string): string => `${prefix}-${name}`;
export const stateMachineName = (prefix: string, name: string): string => `${prefix}-${name}`;
export const ledgerTableName = (prefix: string): string => `${prefix}-ledger`;
export const leaseTableName = (prefix: string): string => `${prefix}-leases`;
export const pagingTopicName = (prefix: string): string => `${prefix}-pages`;
/** The topic for Aurora's events at home. A topic can also deliver to functions in other regions. */
export const auroraEventsTopicName = (prefix: string): string => `${prefix}-aurora`;
/** Bucket names are global, so they contain the account. */
export const runbookBucketName = (prefix: string, account: string, region: string): string =>
  `${prefix}-runbooks-${account}-${region}`;
/** The alias, without `alias/`, of the key that signs the ledger's chain. */
export const macKeyName = (prefix: string): string => `${prefix}-ledger`;
export const logGroupName = (prefix: string, name: string): string => `/aws/lambda/${functionName(prefix, name)}`;
