import type { ClusterObserved } from '../aws/topology.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import type { DatabasePart } from './database-rules.ts';
import { isHeadless, isLastingFailure } from './database-state.ts';
import { formatDatabaseCommand, isDatabaseStopped } from './stopped-database.ts';

type DatabaseStatuses = Pick<ClusterObserved, 'status' | 'instances'>;

/**
 * Returns the status that keeps a database from serving until people repair it, or undefined. Aurora may call a cluster
 * `available` although all its instances have failed. A headless cluster has its own rules, and does not count.
 */
export function findFailedStatus(database: DatabaseStatuses): string | undefined {
  if (isLastingFailure(database.status)) return database.status;
  const statuses = database.instances.map(({ status }) => status);
  return !isHeadless(database) && statuses.every(isLastingFailure) ? statuses[0] : undefined;
}

/** Returns why a database cannot serve until people repair it, or undefined. Every view shows this text. */
export function describeDatabaseFailure(name: string, region: string, database: DatabaseStatuses): string | undefined {
  if (findFailedStatus(database) === undefined) return undefined;
  if (isLastingFailure(database.status)) return `the database ${name} in ${region} is ${database.status}`;
  const statuses = database.instances.map(({ id, status }) => `${id} is ${status}`);
  return `no instance of ${name} in ${region} can serve: ${statuses.join(', ')}`;
}

export function findDatabaseFailure(database: ClusterObserved): string | undefined {
  const [, , , region = '', , , name = ''] = database.arn.split(':');
  return describeDatabaseFailure(name, region, database);
}

const formatEventsCommand = (region: string): `aws ${string}` =>
  `aws rds describe-events --region ${region} --duration 1440`;

const formatStart = (status: string): string => (status === 'stopping' ? 'start it once it has stopped' : 'start it');

export function formatDatabaseRepair(
  region: string,
  status = '',
  database?: Pick<DatabasePart, 'kind' | 'name'>,
): `${string}aws ${string}` {
  if (database === undefined || !isDatabaseStopped(status))
    return `repair it in RDS, whose events may show the cause: ${formatEventsCommand(region)}`;
  const part = database.kind === 'database instance' ? 'instance' : 'cluster';
  return `${formatStart(status)}: aws rds start-db-${part} --region ${region} --db-${part}-identifier ${database.name}`;
}

/** Returns the next action of a refusal, or undefined unless the database is stopped. */
export const findStartAdvice = ({ arn, status }: Pick<ClusterObserved, 'arn' | 'status'>): string | undefined =>
  isDatabaseStopped(status) ? `First ${formatStart(status)}: \`${formatDatabaseCommand('start', arn)}\`.` : undefined;

/** Returns the refusal of a planned move to a database that cannot serve, or undefined. */
export function checkTargetServes(target: ClusterObserved, region: string): Refusal | undefined {
  const why = findDatabaseFailure(target);
  const next = `Repair it in RDS, then try again. Its events may show the cause: \`${formatEventsCommand(region)}\`.`;
  return why === undefined ? undefined : refuse('database-not-ready', { why, next: findStartAdvice(target) ?? next });
}
