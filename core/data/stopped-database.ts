export const isDatabaseStopped = (status: string): boolean => status === 'stopped' || status === 'stopping';

/** Returns the command that describes, starts or stops the RDS instance or cluster with this ARN. */
export function formatDatabaseCommand(verb: 'describe' | 'start' | 'stop', arn: string): string {
  const [, , , region, , type, name] = arn.split(':');
  const part = type === 'db' ? 'instance' : 'cluster';
  return `aws rds ${verb}-db-${part}${verb === 'describe' ? 's' : ''} --region ${region} --db-${part}-identifier ${name}`;
}

interface OldDatabase {
  readonly arn: string;
  /** The resource id, which a rebuilt database does not share. */
  readonly id?: string | undefined;
  readonly memberOf?: string | undefined;
  readonly otherReplicas?: readonly string[] | undefined;
}

/**
 * Returns undefined if AWS may refuse the stop: for a database with a replica, or a cluster that shares its global
 * cluster. `memberArns` is undefined if that cluster's members were not read.
 */
export function findStopCommand(
  { arn, id, memberOf, otherReplicas = [] }: OldDatabase,
  memberArns: readonly string[] | undefined,
): string | undefined {
  const isAlone = memberOf === undefined || memberArns?.every((member) => member === arn) === true;
  if (!isAlone || otherReplicas.length > 0 || id === undefined) return undefined;
  // A person may copy the command from an old alert, when the name belongs to the rebuilt writer.
  return `${formatDatabaseCommand('describe', arn)} | grep ${id} && ${formatDatabaseCommand('stop', arn)}`;
}

/** Returns the pause of a rebuild. AWS neither snapshots nor modifies a stopped database. */
export const describeStoppedPause = (
  arn: string,
): { readonly why: string; readonly options: { readonly commands: readonly string[] } } => ({
  why: `${arn.split(':').at(-1)} is stopped: stop its clients, start it, then press Retry`,
  options: { commands: [formatDatabaseCommand('start', arn)] },
});
