import type { DatabaseObserved } from '../../aws/topology.ts';
import { type Refusal, refuse } from '../../base/refusals.ts';
import type { Side } from '../../base/side.ts';
import { parseRdsResourceName } from '../rebuild.ts';
import type { AuroraApp } from './config.ts';

/**
 * Returns a refusal if muster.yaml has wrong cluster names, such as home's and the standby's exchanged. A global
 * cluster has one cluster for each region (Aurora User Guide, "Limitations of Amazon Aurora global databases"), so a
 * different name there proves it. Pure.
 */
export function checkClusterNames(
  application: string,
  { database, home, standby }: AuroraApp,
  sides: readonly Side[],
  observed: DatabaseObserved,
): Refusal | undefined {
  for (const side of sides) {
    const region = { home, standby }[side];
    const member = observed.members.find((member) => member.region === region);
    if (member === undefined || parseRdsResourceName(member.clusterArn) === database[side].toLowerCase()) continue;
    const mismatch = {
      key: `database.${side}`,
      named: database[side],
      found: parseRdsResourceName(member.clusterArn),
    };
    return refuse('cluster-misnamed', { application, global: observed.globalCluster, region, ...mismatch });
  }
  return undefined;
}
