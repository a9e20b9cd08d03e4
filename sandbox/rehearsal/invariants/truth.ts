import type { GlobalCluster, GlobalClustersMessage } from '@aws-sdk/client-rds';
import { SIDES } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { World } from '../../world/world.ts';

/** Returns an application's global cluster as it truly is, whatever the API shows, or undefined if there is none. */
export function globalClusterOf(
  { clock, random }: Pick<World, 'clock' | 'random'>,
  { config, services }: RunningApplication,
): GlobalCluster | undefined {
  const { database, standby: region } = config;
  if (database.kind !== 'aurora-global') return undefined;
  const call = { clock, random, accountId: '', region, caller: { name: 'invariants', region } };
  const asked = { GlobalClusterIdentifier: database.globalCluster };
  const answer = services.rds.service.operations['DescribeGlobalClusters']?.(asked, call);
  return (answer as GlobalClustersMessage | undefined)?.GlobalClusters?.[0];
}

/** Returns the move of the writer that Aurora is working on, or undefined if there is none. */
export const moveUnderWay = (world: Pick<World, 'clock' | 'random'>, running: RunningApplication) =>
  globalClusterOf(world, running)?.FailoverState;

/** Returns whether RDS is promoting one of the application's instances. */
export function isPromotingReplica({ config, services }: RunningApplication): boolean {
  const { database } = config;
  return (
    database.kind === 'rds-replica' && SIDES.some((side) => services.rds.isPromoting(config[side], database[side]))
  );
}

/** Returns the application whose database a call moves. */
export const findMovedApplication = ({ applications }: Pick<World, 'applications'>, { input, region }: FaultPoint) =>
  applications.find(({ config: { database, ...regions } }) =>
    database.kind === 'rds-replica'
      ? SIDES.some((side) => regions[side] === region && database[side] === input['DBInstanceIdentifier'])
      : database.kind !== 'none' && database.globalCluster === input['GlobalClusterIdentifier'],
  );
