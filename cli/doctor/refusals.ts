import type { Config } from '../../core/base/config/schema.ts';
import { previewDeploy } from '../../lambdas/deploy-check/preview.ts';
import { createLedger } from '../../lambdas/ledger/ledger.ts';
import { describeAwsError } from '../aws-account.ts';
import { isMusterAccount } from './applications.ts';
import { type DeploymentTarget, findReceiver, listDeployedFunctions, toEnvironment } from './deployment-target.ts';
import { bad, type DoctorFinding, type DoctorProblem, skipped } from './finding.ts';
import { checkFixedSettings } from './fixed-settings.ts';
import { checkKeptResources } from './kept-resources.ts';
import { checkAccountLimits } from './limits.ts';
import { findOutdatedCli } from './version.ts';

const AREA = 'deployment';

/** Checks what CloudFormation cannot change or create. Each warning means that a stack's deployment would fail. */
export const checkStackConflicts = async (
  config: Config,
  account: string,
  target: DeploymentTarget,
): Promise<readonly DoctorFinding[]> => [
  ...(await checkFixedSettings(config, account, target)),
  ...(isMusterAccount(config, account) ? await checkKeptResources(account, target) : []),
];

/**
 * Finds why setup, the deploy check or CloudFormation would refuse to deploy this file now. Each cause is `bad`. A check
 * that cannot run is skipped, because a pull request has fewer permissions than a deployment.
 */
export async function checkRefusals(
  config: Config,
  account: string,
  target: DeploymentTarget,
): Promise<readonly DoctorFinding[]> {
  const conflicts = (await checkStackConflicts(config, account, target)).map(
    (finding): DoctorFinding => (finding.status === 'warn' ? { ...finding, status: 'bad' } : finding),
  );

  // A pipeline may check each application with the credentials of its own account.
  const isApplicationAccount = Object.values(config.applications).some((app) => app.account?.id === account);
  if (!isMusterAccount(config, account) && isApplicationAccount) return conflicts;

  // `checkFixedSettings` reports a list that cannot be read.
  const functions = await listDeployedFunctions(target.region).catch(() => undefined);
  const receiver = findReceiver(functions ?? []);
  const wrongAccount = findWrongAccount(config, account, functions !== undefined && receiver === undefined);
  if (wrongAccount !== undefined) return [bad(AREA, wrongAccount), ...conflicts];

  if (receiver?.Environment?.Error !== undefined)
    conflicts.push(
      skipped(AREA, {
        what: `not checked: whether this file would replace another Muster (${receiver.Environment.Error.ErrorCode})`,
        means: 'setup does not work with these credentials',
        todo: `sign in with the right to decrypt the variables of ${receiver.FunctionName}`,
      }),
    );

  const outdatedCli = findOutdatedCli(functions ?? []);
  if (outdatedCli !== undefined) return [bad(AREA, outdatedCli), ...conflicts];

  const limits = (await checkAccountLimits(config, target)).map(
    (finding): DoctorFinding => (finding.status === 'unknown' ? { ...finding, status: 'skipped' } : finding),
  );
  if (receiver === undefined || conflicts.some(({ status }) => status === 'bad')) return [...conflicts, ...limits];
  return [...conflicts, ...limits, ...(await askDeployCheck(config, account, target))];
}

/** Compares with `account` of muster.yaml. Without it, a first deployment is expected in the account of the target groups. */
export function findWrongAccount(
  config: Config,
  account: string,
  isFirstDeployment: boolean,
  file = 'muster.yaml',
): DoctorProblem | undefined {
  const [targetGroupArn] = Object.values(config.applications).flatMap(({ services }) =>
    services.flatMap(({ standby }) => standby.targetGroupArn ?? []),
  );
  const expected = config.account ?? (isFirstDeployment ? targetGroupArn?.split(':')[4] : undefined) ?? account;
  if (expected === account) return undefined;
  return {
    what: `these credentials are of account ${account}, and ${file} is for ${expected}`,
    means: 'setup would refuse to deploy',
    todo: `sign in to ${expected} (--profile NAME), or set 'account' in the file`,
  };
}

/** Applies the deploy check's rules about operations, which need the ledger. */
async function askDeployCheck(
  config: Config,
  account: string,
  target: DeploymentTarget,
): Promise<readonly DoctorFinding[]> {
  const environment = toEnvironment(target, account);
  const ledger = createLedger(environment);
  try {
    const { decision } = await previewDeploy({ config, environment, ledger }, '');
    if (decision.isAllowed) return [];
    return [
      bad(AREA, {
        what: 'an operation is running, or this file would give up what one has left in force',
        means: 'the deployment would be refused',
        todo: decision.why.replace(/^Nothing was deployed: /, ''),
      }),
    ];
  } catch (error) {
    return [
      skipped(AREA, {
        what: `not checked: whether an operation or a fence prevents the deployment (${describeAwsError(error).text})`,
        means: 'only the deployment itself will tell',
        todo: 'nothing: it checks that before it changes anything',
      }),
    ];
  }
}
