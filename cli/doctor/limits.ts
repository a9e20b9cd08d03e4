import { GetAccountSummaryCommand, IAMClient } from '@aws-sdk/client-iam';
import { GetAccountSettingsCommand, LambdaClient } from '@aws-sdk/client-lambda';
import type { Config } from '../../core/base/config/schema.ts';
import { KINDS } from '../../core/base/kinds.ts';
import {
  ALL_FUNCTIONS,
  AWAIT_CHECK,
  FLAG_ENDPOINT,
  FUNCTIONS,
  type FunctionSpec,
  WEBHOOK,
} from '../../core/operations/functions.ts';
import { listStopApplications } from '../../core/traffic/stop/rules.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { type DeploymentTarget, getDeployedNames, listDeployedFunctions, NOT_DEPLOYED } from './deployment-target.ts';
import { bad, collectFindings, type DoctorFinding, ok, runCheck, warn } from './finding.ts';

const AREA = 'account';
/** Lambda keeps so many for functions that reserve none (Lambda developer guide, "Configuring reserved concurrency"). */
const MIN_UNRESERVED = 100;
const TOTAL_RESERVED_CONCURRENCY = ALL_FUNCTIONS.reduce(
  (sum, { reservedConcurrency = 0 }) => sum + reservedConcurrency,
  0,
);

/** Whether the account has room for what a deployment of `muster.yaml` adds: CloudFormation finds out half-way. */
export const checkLimits = (
  config: Config,
  { prefix, region }: DeploymentTarget,
): Promise<readonly DoctorFinding[]> => {
  const flagEndpoints = listStopApplications(config)
    .filter(([name]) => config.applications[name]?.account === undefined)
    .map(([name]) => ({ ...FLAG_ENDPOINT, name: `${FLAG_ENDPOINT.name}-${name}` }));
  const missing = listDeployedFunctions(region, prefix).then((found) => {
    const names = new Set(found.map((configuration) => configuration.FunctionName));
    const planned = [
      ...FUNCTIONS,
      ...flagEndpoints,
      ...(flagEndpoints.length === 0 ? [] : [AWAIT_CHECK]),
      ...(config.deployment.webhooks ? [WEBHOOK] : []),
    ];
    return planned.filter(({ name }) => !names.has(getDeployedNames(prefix).function(name)));
  });
  return collectFindings([checkConcurrency(config, region, missing), checkRoleQuota(region, missing)]);
};

type MissingFunctions = Promise<readonly FunctionSpec[]>;

function checkConcurrency(
  { deployment }: Config,
  region: string,
  missing: MissingFunctions,
): Promise<readonly DoctorFinding[]> {
  const lambda = new LambdaClient(createCliClientConfig(region));
  return runCheck({
    area: AREA,
    resource: 'limits of Lambda',
    region,
    action: 'lambda:GetAccountSettings',
    read: async () => ({
      limits: (await lambda.send(new GetAccountSettingsCommand({}))).AccountLimit,
      more: await missing,
    }),
    evaluate: ({ limits, more }) => {
      const { ConcurrentExecutions: limit = 0, UnreservedConcurrentExecutions: unreserved = 0 } = limits ?? {};
      const planned = more.reduce((sum, { reservedConcurrency = 0 }) => sum + reservedConcurrency, 0);
      // Provisioned concurrency counts like reserved concurrency, unless its function has some.
      const warmConcurrency = deployment.warmReceiver && more.some(({ name }) => name === 'slack') ? 1 : 0;
      const required = deployment.reserveConcurrency ? planned : warmConcurrency;
      const shortfall = required === 0 ? 0 : required + MIN_UNRESERVED - unreserved;
      const has = `Lambda in ${region} may run ${limit} functions at once`;
      const quotaCommand = `aws service-quotas request-service-quota-increase --region ${region} --service-code lambda --quota-code L-B99A9384 --desired-value ${Math.max(1_000, limit + shortfall)}`;
      if (shortfall > 0) {
        const keys = [
          ...(deployment.reserveConcurrency ? ['deployment.reserveConcurrency: false'] : []),
          ...(deployment.warmReceiver ? ['deployment.warmReceiver: false'] : []),
        ];
        return [
          bad(AREA, {
            what: `${has}; ${unreserved} are not reserved, and Muster reserves ${required} of those`,
            means: `the deployment fails: AWS keeps ${MIN_UNRESERVED} for functions that reserve none`,
            todo: `set ${keys.join(' and ')} in muster.yaml until AWS has raised the limit: ${quotaCommand}`,
          }),
        ];
      }
      if (deployment.reserveConcurrency) return [ok(AREA, `${has}, which is enough`)];
      const enableHint = 'remove deployment.reserveConcurrency from muster.yaml, and deploy';
      return [
        warn(AREA, {
          what: `${has}, and Muster reserves none of them`,
          means: 'in an outage, other functions can crowd out Muster, and Slack’s clicks are lost',
          todo:
            unreserved >= TOTAL_RESERVED_CONCURRENCY + MIN_UNRESERVED
              ? enableHint
              : `raise the limit, then ${enableHint}: ${quotaCommand}`,
        }),
      ];
    },
    whenAbsent: NOT_DEPLOYED,
  });
}

/** One for each function, state machine and schedule. */
const countRoles = (functions: readonly FunctionSpec[]): number =>
  functions.length === 0
    ? 0
    : functions.length + functions.filter(({ schedule }) => schedule !== undefined).length + KINDS.length;

function checkRoleQuota(region: string, missing: MissingFunctions): Promise<readonly DoctorFinding[]> {
  const iam = new IAMClient(createCliClientConfig(region));
  return runCheck({
    area: AREA,
    resource: 'quotas of IAM',
    region,
    action: 'iam:GetAccountSummary',
    read: async () => ({ counts: (await iam.send(new GetAccountSummaryCommand({}))).SummaryMap, more: await missing }),
    evaluate: ({ counts, more }) => {
      const { Roles: has = 0, RolesQuota: quota = 0 } = counts ?? {};
      const required = countRoles(more);
      if (has + required <= quota) return [ok(AREA, `IAM has room for roles: ${has} of ${quota} are there`)];
      return [
        bad(AREA, {
          what: `the account has ${has} of ${quota} IAM roles, and Muster makes ${required} more`,
          means: 'the deployment fails half-way and rolls back',
          todo: `remove unused roles, or: aws service-quotas request-service-quota-increase --region us-east-1 --service-code iam --quota-code L-FE177D64 --desired-value ${has + required + 100}`,
        }),
      ];
    },
    whenAbsent: NOT_DEPLOYED,
  });
}
