import { getArnPartition } from '../../core/base/config/regions.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { listChangedSections } from '../../core/base/config/stamp.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { Means } from '../../core/checks/check.ts';
import { listPromoteRights } from '../../infra/promote-rights.ts';
import { chooseFlagAsker } from '../ask-flag.ts';
import { listDeployedFunctions } from './deployment-target.ts';

/**
 * Returns whether the deployment matches muster.yaml. If it does not, missing permissions are expected, and the
 * deployment check already reports the difference.
 */
async function isDeployedAsWritten(config: Config, region: string): Promise<boolean> {
  const functions = await listDeployedFunctions(region).catch(() => []);
  const guard = functions.find(({ FunctionName }) => FunctionName === getDeployedFunctionName('deploy-guard'));
  return listChangedSections(guard?.Environment?.Variables?.['MUSTER_CONFIGURATION'], config)?.length === 0;
}

/** Returns the input for the checks of Muster's own IAM roles. Undefined if the current muster.yaml is not deployed. */
export async function findMeans(config: Config, callerAccount: string): Promise<Means | undefined> {
  const { account = callerAccount } = config;
  const region = Object.values(config.applications)[0]?.standby ?? '';
  const isOwnAccount = account === callerAccount;
  if (isOwnAccount && !(await isDeployedAsWritten(config, region))) return undefined;
  const partition = getArnPartition(region);
  return {
    askedBy: 'doctor',
    askFlag: chooseFlagAsker(),
    partition,
    account,

    rights: listPromoteRights(config),
  };
}
