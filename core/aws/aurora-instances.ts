import type { DatabaseConfig } from '../base/config/schema.ts';

type HomeInstanceNames = Pick<Extract<DatabaseConfig, { kind: 'aurora-global' }>, 'home' | 'homeInstances'>;

/**
 * Returns name patterns for the home instances that Muster's roles may delete and create. `*` matches any suffix. The
 * console and most infrastructure code name instances after their cluster. `homeInstances` in muster.yaml lists any
 * other names.
 */
export const listPermittedInstancePatterns = ({ home, homeInstances = [] }: HomeInstanceNames): readonly string[] =>
  // RDS stores identifiers in lower case.
  [`${home}-*`, ...homeInstances].map((name) => name.toLowerCase());

export const listUnpermittedInstances = (
  database: HomeInstanceNames,
  instances: readonly string[],
): readonly string[] => {
  const patterns = listPermittedInstancePatterns(database);
  const matchesPattern = (id: string, pattern: string): boolean =>
    pattern.endsWith('*') ? id.startsWith(pattern.slice(0, -1)) : id === pattern;
  return instances.filter((id) => !patterns.some((pattern) => matchesPattern(id.toLowerCase(), pattern)));
};

/** Replicas that Aurora's own scaling adds and removes (Aurora User Guide, "Amazon Aurora Auto Scaling with Aurora Replicas"). */
const AUTOSCALED_PREFIX = 'application-autoscaling-';
export const isAutoscaledReplica = (instance: string): boolean => instance.startsWith(AUTOSCALED_PREFIX);

/** Returns the line of muster.yaml that permits Muster to delete and create the instances `addedIds`. */
export const formatHomeInstancesSetting = (
  { homeInstances = [] }: HomeInstanceNames,
  addedIds: readonly string[],
): string => {
  const addedPatterns = addedIds.map((id) => (isAutoscaledReplica(id) ? `${AUTOSCALED_PREFIX}*` : id));
  return `homeInstances: [${[...new Set([...homeInstances, ...addedPatterns])].map((name) => `'${name}'`).join(', ')}]`;
};
