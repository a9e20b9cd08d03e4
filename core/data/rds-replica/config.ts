import type { DatabaseConfig } from '../../base/config/schema.ts';
import { type Side, swapSides } from '../../base/side.ts';
import type { AppRegions } from '../database-rules.ts';

export type ReplicaConfig = Extract<DatabaseConfig, { kind: 'rds-replica' }>;
export type ReplicaApp = AppRegions & { readonly database: ReplicaConfig };

/** Swaps home and standby, so that functions that work on the standby's instance can be applied to home's. */
export const reverseReplicaApp = ({ database, home, standby }: ReplicaApp): ReplicaApp => ({
  database: swapSides(database),
  home: standby,
  standby: home,
});

/** Returns whether an ARN is that of one side's instance. RDS stores identifiers in lower case. */
export const isInstanceArnOfSide = (app: ReplicaApp, side: Side, arn: string): boolean =>
  arn.split(':')[3] === app[side] && arn.endsWith(`:db:${app.database[side].toLowerCase()}`);

/** Returns the ARN of an instance in the account of `siblingArn`. */
export function toInstanceArn(siblingArn: string, region: string, name: string): string {
  const [arnPrefix, partition, rds, , account] = siblingArn.split(':');
  return [arnPrefix, partition, rds, region, account, 'db', name.toLowerCase()].join(':');
}

/**
 * With more instances than this in a region, Muster lists them all, which needs a wider IAM permission. RDS would
 * throttle one call per instance.
 */
export const MAX_INSTANCES_READ_BY_NAME = 10;
