import type { ApplicationConfig, Config } from './config/schema.ts';

/**
 * How Muster reaches an application in another account. Each of its functions assumes a role there that trusts only the
 * role of this function. Both sides know the names beforehand, so either can be deployed first.
 */
export type AccountConfig = NonNullable<ApplicationConfig['account']>;

/**
 * Returns the name of a function's role, which is the same in Muster's account and in every other. It contains the
 * region, because IAM has none, and two Musters in two regions may use one account. IAM accepts at most 64 characters
 * (IAM user guide, "IAM and AWS STS quotas").
 */
export const getFunctionRoleName = (functionName: string, region: string): string => `${functionName}-${region}`;

/** Returns the ARN of a role. `path` is the IAM path from `deployment.rolePath`. */
export const formatRoleArn = (partition: string, account: string, path: string | undefined, name: string): string =>
  `arn:${partition}:iam::${account}:role${path ?? '/'}${name}`;

/** Returns the environment variable that tells a function the IAM path of the roles that it assumes. */
export const getRolePathVariables = ({ deployment: { rolePath } }: Config): Readonly<Record<string, string>> =>
  rolePath === undefined ? {} : { MUSTER_ROLE_PATH: rolePath };

/** Returns the name of the stack that creates Muster's roles in another account. */
export const getAccessStackName = (account: string): string => `Access-${account}`;

export function listOtherAccounts(config: Config): readonly AccountConfig[] {
  const byId = new Map<string, AccountConfig>();
  for (const { account } of Object.values(config.applications))
    if (account !== undefined) byId.set(account.id, account);
  return [...byId.values()];
}

/** Returns the configuration with the applications of one account only. `undefined` is Muster's own account. */
export function filterConfigByAccount(config: Config, account: string | undefined): Config {
  const entries = Object.entries(config.applications).filter(([, app]) => app.account?.id === account);
  return { ...config, applications: Object.fromEntries(entries) };
}
