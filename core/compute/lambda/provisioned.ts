/**
 * Lambda refuses a reserved concurrency of 0 beside provisioned concurrency, so a stop removes that. It first records
 * each count in a tag of the function, where the reconciler, the runbook's scripts and people all find it.
 */
export const PROVISIONED_TAG_PREFIX = 'muster:provisioned:';

/** Returns the aliases and versions that a stop has recorded. A tag that people have spoilt has no count. */
export const listRecordedProvisions = (
  tags: Readonly<Record<string, string>>,
): readonly { readonly qualifier: string; readonly count: number | undefined }[] =>
  Object.entries(tags)
    .filter(([key]) => key.startsWith(PROVISIONED_TAG_PREFIX))
    .map(([key, value]) => ({
      qualifier: key.slice(PROVISIONED_TAG_PREFIX.length),
      count: /^[1-9]\d{0,8}$/.test(value) ? Number(value) : undefined,
    }))
    // No alias has another name, and the name goes into printed commands.
    .filter(({ qualifier }) => /^[\w-]+$/.test(qualifier));

export const formatProvisionCommand = (
  region: string,
  name: string,
  qualifier: string,
  count: number | string,
): string =>
  `aws lambda put-provisioned-concurrency-config --region ${region} --function-name ${name} --qualifier ${qualifier} --provisioned-concurrent-executions ${count}`;

/** Returns the alias or version at the end of a qualified ARN. */
export const getQualifier = (arn: string): string => arn.slice(arn.lastIndexOf(':') + 1);
