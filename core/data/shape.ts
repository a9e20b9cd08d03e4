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

/** The number of connected clients, with a data point a minute, newest first. */
export type ConnectionSamples = readonly { readonly count: number; readonly age_s: number }[];
