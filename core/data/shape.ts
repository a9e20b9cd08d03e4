/**
 * How a cluster and its instances are set up, as the input that RDS needs to create them again (API reference,
 * CreateDBCluster and CreateDBInstance). The engine's version and the global cluster are left out, because they come
 * from the writer.
 */
export interface DatabaseShape {
  readonly cluster: Readonly<Record<string, unknown>>;
  readonly instances: readonly Readonly<Record<string, unknown>>[];
  /** Settings that creating it does not restore, in words. */
  readonly left: readonly string[];
}

/**
 * Leaves out the default groups, which AWS chooses for each engine version. RDS refuses a default group of another
 * version.
 */
export const omitDefaultGroups = (settings: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(settings).filter(([, value]) => typeof value !== 'string' || !value.startsWith('default.')),
  );

/**
 * Returns the present shape, with the protection and the instances that an unfinished deletion took. What people have
 * changed since stays. If they have created instances, those replace the deleted ones.
 */
export function withDeletedParts(currentShape: DatabaseShape, earlierShape: DatabaseShape): DatabaseShape {
  type Settings = DatabaseShape['cluster'];
  const findSameInstance = ({ instances }: DatabaseShape, instance: Settings): Settings | undefined =>
    instances.find((other) => other['DBInstanceIdentifier'] === instance['DBInstanceIdentifier']);
  const withProtection = (settings: Settings, earlierSettings: Settings | undefined): Settings =>
    earlierSettings?.['DeletionProtection'] === true ? { ...settings, DeletionProtection: true } : settings;
  const hasNewInstance = currentShape.instances.some(
    (instance) => findSameInstance(earlierShape, instance) === undefined,
  );
  return {
    cluster: withProtection(currentShape.cluster, earlierShape.cluster),
    instances: [
      ...currentShape.instances.map((instance) => withProtection(instance, findSameInstance(earlierShape, instance))),
      ...(hasNewInstance
        ? []
        : earlierShape.instances.filter((instance) => findSameInstance(currentShape, instance) === undefined)),
    ],
    left: [...new Set([...currentShape.left, ...earlierShape.left])],
  };
}

/** The number of connected clients, with a data point a minute, newest first. */
export type ConnectionSamples = readonly { readonly count: number; readonly age_s: number }[];
