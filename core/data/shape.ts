import type { RdsInstance } from '../aws/rds-instance.ts';

/**
 * How a cluster and its instances are set up, as the input that RDS needs to create them again (API reference,
 * CreateDBCluster and CreateDBInstance). The engine's version and the global cluster are left out, because they come
 * from the writer.
 */
export interface DatabaseShape {
  readonly cluster: Readonly<Record<string, unknown>>;
  readonly instances: readonly Readonly<Record<string, unknown>>[];
  /** Descriptions of the settings that recreating the database does not restore, which are left to people. */
  readonly left: readonly string[];
  /** The RDS Proxies that lead to the database. Only the reconciler's record has them, and only if there are any. */
  readonly proxies?: readonly string[];
}

/**
 * Returns the entry of `left` for IAM sign-in. A policy names a database by its resource id, and a new database has a new one
 * (RDS User Guide, "Creating and using an IAM policy for IAM database access").
 */
export const listLostSignIn = (hasIamSignIn: boolean | undefined): readonly string[] =>
  hasIamSignIn ? ['the IAM right rds-db:connect for its new resource id'] : [];

/** Shortens an entry of `DatabaseShape.left`: removes its command, and reduces ARNs to names. */
export const shortenLeftSetting = (setting: string): string => setting.replaceAll(/arn:\S+\/| \(aws .*\)/g, '');

export const listSecurityGroupIds = (groups: RdsInstance['VpcSecurityGroups']): string[] =>
  (groups ?? []).flatMap(({ VpcSecurityGroupId }) => VpcSecurityGroupId ?? []);

/** Leaves out tags that begin with `aws:`, which only AWS can set. */
export const withoutAwsTags = (tags: RdsInstance['TagList']): NonNullable<RdsInstance['TagList']> =>
  (tags ?? []).filter(({ Key }) => Key !== undefined && !Key.startsWith('aws:'));

/** Removes undefined fields. Also removes empty lists, because RDS would apply them instead of its defaults. */
export const withoutEmptyValues = (input: object): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(input).filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0)),
  );

/**
 * Leaves out the default groups, which AWS chooses for each engine version. RDS refuses a default group of another
 * version.
 */
export const omitDefaultGroups = (settings: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(settings).filter(([, value]) => typeof value !== 'string' || !value.startsWith('default.')),
  );

/**
 * Returns the current shape, with the deletion protection and instances that an unfinished deletion removed. Changes
 * that people have made since are kept. If people have created instances, those replace the deleted ones.
 */
export function withDeletedPartsRestored(current: DatabaseShape, earlier: DatabaseShape): DatabaseShape {
  type Settings = DatabaseShape['cluster'];
  const findSameInstance = ({ instances }: DatabaseShape, instance: Settings): Settings | undefined =>
    instances.find((other) => other['DBInstanceIdentifier'] === instance['DBInstanceIdentifier']);
  const withEarlierProtection = (settings: Settings, oldSettings: Settings | undefined): Settings =>
    oldSettings?.['DeletionProtection'] === true ? { ...settings, DeletionProtection: true } : settings;
  const hasNewInstance = current.instances.some((instance) => findSameInstance(earlier, instance) === undefined);
  return {
    cluster: withEarlierProtection(current.cluster, earlier.cluster),
    instances: [
      ...current.instances.map((instance) => withEarlierProtection(instance, findSameInstance(earlier, instance))),
      ...(hasNewInstance
        ? []
        : earlier.instances.filter((instance) => findSameInstance(current, instance) === undefined)),
    ],
    left: [...new Set([...current.left, ...earlier.left])],
  };
}

const RAISABLE_SETTINGS = { MaxAllocatedStorage: 'storage limit in GiB', Iops: 'IOPS' };

/** Returns a sentence for each storage setting that had to be raised for the new database, because the writer has grown. */
export const listRaisedSettings = (old: DatabaseShape, current: DatabaseShape): readonly string[] =>
  Object.entries(RAISABLE_SETTINGS).flatMap(([name, label]) => {
    const [oldValue, currentValue] = [old.instances[0]?.[name], current.instances[0]?.[name]];
    if (oldValue === undefined || currentValue === undefined) return [];
    const [before, after] = [Number(oldValue), Number(currentValue)];
    return after > before ? [`Its ${label} rose from ${before} to ${after} to fit the writer’s size`] : [];
  });

/** The number of connected clients, with a data point a minute, newest first. */
export type ConnectionSamples = readonly { readonly count: number; readonly age_s: number }[];
