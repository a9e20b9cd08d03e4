import { findClusterEngine } from '../../aws/cluster-engines.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  ignoreAbsent,
  isReadError,
  skip,
  warn,
} from '../../checks/check.ts';
import { readSecretMetadata } from '../../compute/ecs/checks/secret-metadata.ts';
import { readServiceContainers } from '../../compute/read-containers.ts';
import { readAuroraCluster } from '../../data/aurora-global/checks/clusters.ts';
import { getDatabaseRules, hasDatabase } from '../../data/kinds.ts';

/** The usual names of the main database's address. With another prefix, as in `MONGO_DB_URL`, it may be any database. */
const ADDRESS_VARIABLE_PATTERN =
  /^(db|database|(spring_)?datasource|pg|postgres(ql)?|mysql|mariadb|rds|jdbc)_?(host(name)?|url|uri|dsn|endpoint)$/i;
const DOCUMENT_ADDRESS_PATTERN = /^(db|database|mongo_?(db)?|doc(ument)?_?db)_?(host(name)?|url|uri|dsn|endpoint)$/i;

/** Splits `arn:aws:secretsmanager:REGION:ACCOUNT:secret:NAME:KEY::`. */
function parseReference(valueFrom: string): { arn: string; secretId: string | undefined; jsonKey: string } {
  const parts = valueFrom.split(':');
  return { arn: parts.slice(0, 7).join(':'), secretId: parts[6], jsonKey: parts[7] ?? '' };
}

/**
 * Warns if both regions take the database's address from one replicated value. It is a guess from the variable's name,
 * because Muster reads no value. `hasStandbyName` says whether a DNS name of the team can make one value fit both.
 */
export async function checkSharedAddress(
  context: CheckContext,
  hasStandbyName: () => Promise<boolean>,
): Promise<readonly CheckOutcome[]> {
  const { app, isDiscovered, read } = context;
  const { standby } = app;
  if (!hasDatabase(app) || getDatabaseRules(app).hasGlobalEndpoint) return [];
  const globalAdvice = `. If the secret contains the global writer endpoint, ${isDiscovered ? 'change nothing' : 'write database.writesThrough: global instead'}`;

  return checkEach(app.services, async (service) => {
    const listReferences = async (side: 'home' | 'standby', pattern: RegExp) =>
      (await readServiceContainers(context, service, side)).containers
        .flatMap(({ secrets }) => secrets)
        .filter(({ name }) => pattern.test(name))
        .filter(({ valueFrom }) => valueFrom.includes(`:secretsmanager:${app[side]}:`))
        .map(({ name, valueFrom }) => ({ name, ...parseReference(valueFrom) }));

    const id = `shared-address ${service.name}`;
    try {
      const cluster = await ignoreAbsent(readAuroraCluster(read, app, 'standby'));
      const engine = cluster && findClusterEngine(cluster.Engine);
      const pattern = engine?.hasSqlRows === false ? DOCUMENT_ADDRESS_PATTERN : ADDRESS_VARIABLE_PATTERN;
      for (const { name, arn, jsonKey } of await listReferences('standby', pattern)) {
        const secret = await readSecretMetadata(read, standby, arn);
        if (secret?.PrimaryRegion === undefined || (await hasStandbyName())) continue;

        // The CDK may name a secret without its random suffix.
        const secretIds = [secret.Name, parseReference(secret.ARN ?? arn).secretId];
        const atHome = await listReferences('home', pattern);
        if (atHome.some((one) => secretIds.includes(one.secretId) && one.jsonKey === jsonKey))
          return warn(
            id,
            `${service.name} reads ${name} from one replicated secret, so both regions probably use the same region’s database`,
            `give each region its own endpoint, in a variable or another key of the secret${engine?.hasCrossRegionWrites ? globalAdvice : ''}`,
          );
      }
      return [];
    } catch (error) {
      // A guess must not make the check unknown.
      if (isReadError(error)) return skip(id);
      throw error;
    }
  });
}
