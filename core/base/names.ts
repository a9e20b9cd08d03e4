/**
 * The names of a deployment's parts. They are known before the parts exist. The stacks create them, grants and
 * functions refer to them, and the command line looks for them.
 */
export const DEFAULT_PREFIX = 'muster';
export const getDeployedFunctionName = (prefix: string, name: string): string => `${prefix}-${name}`;
export const getStateMachineName = (prefix: string, name: string): string => `${prefix}-${name}`;
export const getLedgerTableName = (prefix: string): string => `${prefix}-ledger`;
export const getLeaseTableName = (prefix: string): string => `${prefix}-leases`;
export const getPagingTopicName = (prefix: string): string => `${prefix}-pages`;
/** The topic for Aurora's events at home. A topic can also deliver to functions in other regions. */
export const getAuroraTopicName = (prefix: string): string => `${prefix}-aurora`;
/** Bucket names are global, so they contain the account. */
export const getRunbookBucketName = (prefix: string, account: string, region: string): string =>
  `${prefix}-runbooks-${account}-${region}`;
/** The alias, without `alias/`, of the key that signs the ledger's chain. */
export const getMacKeyAlias = (prefix: string): string => `${prefix}-ledger`;
export const getLogGroupName = (prefix: string, name: string): string =>
  `/aws/lambda/${getDeployedFunctionName(prefix, name)}`;
