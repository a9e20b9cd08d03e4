import { fail, PASS, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { compareEngineVersions } from '../versions.ts';
import { readAuroraCluster } from './clusters.ts';

export const engineVersionsCheck: ReadinessCheck = {
  id: 'engine-versions',
  title: 'Engine versions of the two clusters',
  why: 'Aurora refuses switchover and managed failover between unequal versions. The standby must then be detached, which costs its place in the global cluster.',
  run: async ({ app, read }) => {
    const [home, standby] = await Promise.all([
      readAuroraCluster(read, app, 'home'),
      readAuroraCluster(read, app, 'standby'),
    ]);
    if (home === undefined || standby === undefined) return [];
    if (home.EngineVersion === standby.EngineVersion) return [PASS];
    const what = `${home.DBClusterIdentifier} runs ${home.EngineVersion}, ${standby.DBClusterIdentifier} ${standby.EngineVersion}`;
    // The secondary first (Aurora User Guide, "Upgrading an Amazon Aurora global database", minor versions).
    const fix = `aws rds modify-db-cluster --region ${app.standby} --db-cluster-identifier ${standby.DBClusterIdentifier} --engine-version ${home.EngineVersion} --apply-immediately`;
    const isSwitchoverRefused = compareEngineVersions(home.EngineVersion, standby.EngineVersion) === 'refused';
    return [(isSwitchoverRefused ? fail : warn)(`differ ${home.EngineVersion} ${standby.EngineVersion}`, what, fix)];
  },
};
