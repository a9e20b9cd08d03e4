import type { GroupOwners } from '../../core/aws/block-rules.ts';
import { accessStackName } from '../../core/base/access.ts';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { getOtherGroupOwners } from '../../core/plan/neighbours.ts';
import { triggerAlarmChecks, verifyAlarmChecks } from './alarms.ts';
import { createDoctorReader, runChecks } from './checks.ts';
import { fenceChecks } from './fence.ts';
import { collectFindings, type DoctorFinding, type DoctorProblem, skipped, unknown } from './finding.ts';
import { listenerChecks, pagingChecks, workerChecks } from './workers.ts';

/**
 * Whether what `muster.yaml` names is there, in both regions, by calls that change nothing. Only what lives in
 * `account`, whose credentials these are: of another account nothing can be seen, and unseen is not the same as absent.
 * Before a deployment, its paging topic may not exist yet, and a pipeline has credentials of one account only.
 */
export async function checkApplications(
  config: Config,
  account: string,
  isBeforeDeploy = false,
): Promise<readonly DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  const { applications: fleet, deployment } = config;
  const baseContext = { fleet, deployment, read: createDoctorReader(), now: new Date().toISOString() };
  // One application after the other: together they could be throttled.
  for (const [name, app] of Object.entries(config.applications)) {
    const area = `application ${name}`;
    const appAccount = app.account?.id ?? config.account ?? account;
    findings.push(
      ...(appAccount === account
        ? [
            ...(await runChecks(area, { ...baseContext, name, app })),
            ...(await checkApplication(area, app, getOtherGroupOwners(config, name))),
          ]
        : [
            (isBeforeDeploy ? skipped : unknown)(
              area,
              describeOtherAccount(name, appAccount, account, app.account !== undefined),
            ),
          ]),
    );
  }
  return isMusterAccount(config, account)
    ? [
        ...findings,
        ...(await collectFindings([...triggerAlarmChecks(config), ...(isBeforeDeploy ? [] : pagingChecks(config))])),
      ]
    : findings;
}

/** Whether Muster itself is in the account of these credentials; taken to be when `muster.yaml` names no account. */
export const isMusterAccount = (config: Config, account: string): boolean => (config.account ?? account) === account;

function describeOtherAccount(
  name: string,
  appAccount: string,
  account: string,
  hasOwnAccount: boolean,
): DoctorProblem {
  return {
    what: `${name} lives in account ${appAccount}, and these credentials are of ${account}`,
    means: 'what muster.yaml names in that account was not checked',
    todo: `run npx muster doctor with credentials of account ${appAccount} as well${hasOwnAccount ? `; its stack ${accessStackName(appAccount)} gives Muster access` : ''}`,
  };
}

function checkApplication(
  area: string,
  app: ApplicationConfig,
  neighbours: GroupOwners,
): Promise<readonly DoctorFinding[]> {
  const checks = [workerChecks, listenerChecks, fenceChecks, verifyAlarmChecks];
  return collectFindings(checks.flatMap((listChecks) => listChecks(area, app, neighbours)));
}
