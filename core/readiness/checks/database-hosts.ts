import * as v from 'valibot';
import { CLUSTER_ENGINES } from '../../aws/cluster-engines.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { Side } from '../../base/side.ts';
import type { CheckContext } from '../../checks/check.ts';
import { firstItemSchema } from '../../checks/response-schemas.ts';
import { getDatabaseRules } from '../../data/kinds.ts';
import { isReadOnlyEndpoint, readProxyTargets } from './database-proxies.ts';

/**
 * Matches an endpoint that may take writes. A cluster's reader and custom endpoints do not match.
 * The region of a global cluster's endpoint is `global`. An elastic DocumentDB cluster's name ends in its account.
 */
export const HOST_PATTERN =
  /^([a-z][a-z0-9-]*)(?:\.(?:(cluster|global|proxy|endpoint\.proxy)-)?[a-z0-9]+|-\d{12})\.([a-z0-9-]+)\.(rds|docdb|docdb-elastic|neptune)\.amazonaws\.com$/;

const InstanceSchema = v.object({
  DBClusterIdentifier: v.optional(v.string()),
  ReadReplicaSourceDBInstanceIdentifier: v.optional(v.string()),
});

export interface Database {
  readonly region: string;
  readonly id: string;
  /** The instance that a read replica copies. */
  readonly source?: Database;
}

/** RDS names a source in another region by its ARN, and one in the same region by its identifier. */
function parseSource(source: string, ownRegion: string): Database {
  const [, , , region = ownRegion, , , id = source] = source.split(':');
  return { region, id };
}

/** Returns the database behind a host, or undefined if that is unknown. Reads only on `side`. */
export async function findDatabase(
  context: CheckContext,
  [, id = '', form, region = '', service]: RegExpExecArray,
  side: Side,
): Promise<Database | 'read-only' | undefined> {
  const isKnownService = CLUSTER_ENGINES.some(({ hostLabel }) => hostLabel === service);
  if (form === 'cluster' || form === 'global' || !isKnownService) return { region, id };
  if (region !== context.app[side]) return undefined;
  if (form === 'proxy' || form === 'endpoint.proxy') {
    const address = { name: id, region, isFurtherEndpoint: form !== 'proxy' };
    // A further endpoint takes writes by default (RDS API reference, CreateDBProxyEndpoint).
    if (await isReadOnlyEndpoint(context, address)) return 'read-only';
    const targets = await readProxyTargets(context, address);
    const target = targets.find(({ Type }) => Type === 'TRACKED_CLUSTER') ?? targets[0];
    return target && { region, id: target.RdsResourceId };
  }
  const { DBClusterIdentifier = id, ReadReplicaSourceDBInstanceIdentifier: source } = await context.read({
    action: 'rds:DescribeDBInstances',
    region,
    input: { DBInstanceIdentifier: id },
    schema: firstItemSchema('DBInstances', InstanceSchema),
  });
  return { region, id: DBClusterIdentifier, ...(source && { source: parseSource(source, region) }) };
}

export function isMovedBy(app: ApplicationConfig, { id, region, source }: Database): boolean {
  const global = 'globalCluster' in app.database ? [{ region: 'global', name: app.database.globalCluster }] : [];
  return (
    [...getDatabaseRules(app).parts, ...global].some(
      (own) => own.region === region && own.name.toLowerCase() === id.toLowerCase(),
    ) ||
    (source !== undefined && isMovedBy(app, source))
  );
}
