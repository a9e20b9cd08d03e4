import type { Config } from '../../core/base/config/schema.ts';
import { listChangedSections } from '../../core/base/config/stamp.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { Means } from '../../core/checks/check.ts';
import { listPromoteRights } from '../../infra/promote-rights.ts';
import { chooseFlagAsker } from '../ask-flag.ts';
import { listDeployedFunctions } from './deployment-target.ts';

/** The roles of another muster.yaml lack rights for that reason alone, and the check of the deployment says so. */
async function isDeployedAsWritten(config: Config, prefix: string, region: string): Promise<boolean> {
  const functions = await listDeployedFunctions(region, prefix).catch(() => []);
  const guard = functions.find(({ FunctionName }) => FunctionName === getDeployedFunctionName(prefix, 'deploy-guard'));
  return listChangedSections(guard?.Environment?.Variables?.['MUSTER_CONFIGURATION'], config)?.length === 0;
}

/** Describes the deployed Muster, whose roles in the caller's account IAM is asked about. Undefined until this file is deployed. */
export async function findMeans(config: Config, callerAccount: string, prefix: string): Promise<Means | undefined> {
  const { account = callerAccount } = config;
  const region = Object.values(config.applications)[0]?.standby ?? '';
  const isOwnAccount = account === callerAccount;
  if (isOwnAccount && !(await isDeployedAsWritten(config, prefix, region))) return undefined;
  const partition = ['aws', ...(/^(cn|us-gov)(?=-)/.exec(region)?.slice(1) ?? [])].join('-');
  return {
    askedBy: 'doctor',
    askFlag: chooseFlagAsker(),
    partition,
    account,
    prefix,

    rights: listPromoteRights(config),
  };
}
