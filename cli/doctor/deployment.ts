import { type FunctionConfiguration, GetFunctionUrlConfigCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { DescribeStateMachineCommand, ListStateMachinesCommand, SFNClient } from '@aws-sdk/client-sfn';
import type { Config } from '../../core/base/config/schema.ts';
import { listChangedSections } from '../../core/base/config/stamp.ts';
import { KINDS, type OperationKind } from '../../core/base/kinds.ts';
import { FUNCTIONS } from '../../core/operations/functions.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { readAllPages, withMarker } from '../discover/reader.ts';
import {
  DEPLOY_COMMAND,
  type DeploymentTarget,
  getDeployedNames,
  listDeployedFunctions,
  NOT_DEPLOYED,
} from './deployment-target.ts';
import { bad, collectFindings, type DoctorFinding, ok, runCheck, warn } from './finding.ts';
import { ledgerChecks } from './ledger.ts';
import { checkLimits } from './limits.ts';
import { checkSelfTest } from './self-test.ts';

const AREA = 'deployment';

/** Whether all of Muster is there, where it belongs, and as `muster.yaml` has it now. */
export function checkDeployment(config: Config, deployment: DeploymentTarget): Promise<readonly DoctorFinding[]> {
  return collectFindings([
    checkLimits(config, deployment),
    checkFunctions(config, deployment),
    checkReceiverUrl(deployment),
    ...KINDS.map((kind) => checkStateMachine(deployment, kind)),
    ...ledgerChecks(deployment),
    checkSelfTest(deployment),
    ...deployment.homeRegions.map((home) => checkNotDeployedAtHome(deployment, home)),
  ]);
}

/** Before the first deployment every part is missing, for one reason: one finding names it, with what comes first. */
export async function checkBeforeFirstDeploy(
  config: Config,
  account: string,
  deployment: DeploymentTarget,
): Promise<readonly DoctorFinding[]> {
  const { region, homeRegions } = deployment;
  const missing = bad(AREA, {
    what: `Muster is not deployed in ${region}`,
    means: 'nothing answers Slack',
    todo: `run npx muster setup. By hand: npx cdk bootstrap aws://${account}/${region}, if that was never done there, then ${DEPLOY_COMMAND}`,
  });
  const findings = await collectFindings([
    checkLimits(config, deployment),
    ...homeRegions.map((home) => checkNotDeployedAtHome(deployment, home)),
  ]);
  return [...findings, missing];
}

function checkFunctions(config: Config, { prefix, region }: DeploymentTarget): Promise<readonly DoctorFinding[]> {
  return runCheck({
    area: AREA,
    resource: 'list of functions',
    region,
    action: 'lambda:ListFunctions',
    read: () => listDeployedFunctions(region, prefix),
    evaluate: (found) => evaluateFunctions(config, prefix, region, found),
    whenAbsent: NOT_DEPLOYED,
  });
}

export function evaluateFunctions(
  config: Config,
  prefix: string,
  region: string,
  found: readonly FunctionConfiguration[],
): readonly DoctorFinding[] {
  const names = new Set(found.map((configuration) => configuration.FunctionName));
  const expectedNames = FUNCTIONS.map((spec) => getDeployedNames(prefix).function(spec.name));
  const missing = expectedNames.filter((name) => !names.has(name));
  if (missing.length === expectedNames.length)
    return [
      bad(AREA, { what: `Muster is not deployed in ${region}`, means: 'nothing answers Slack', todo: DEPLOY_COMMAND }),
    ];
  if (missing.length > 0) {
    const what = `${missing.length} of ${expectedNames.length} functions are missing in ${region}: ${missing.join(', ')}`;
    return [bad(AREA, { what, means: 'operations would stop at them', todo: DEPLOY_COMMAND })];
  }
  const failed = found.filter(
    (configuration) => configuration.State === 'Failed' || configuration.LastUpdateStatus === 'Failed',
  );
  const failureFindings = failed.map((configuration) =>
    bad(AREA, {
      what: `the function ${configuration.FunctionName} is in state Failed`,
      means: 'operations would stop at it',
      todo: DEPLOY_COMMAND,
    }),
  );
  return [
    ok(AREA, `all ${expectedNames.length} functions are in ${region}`),
    ...failureFindings,
    ...checkDeployedConfig(config, prefix, found),
  ];
}

/** Muster goes by the configuration that it was deployed with, until the next deployment. */
function checkDeployedConfig(
  config: Config,
  prefix: string,
  found: readonly FunctionConfiguration[],
): readonly DoctorFinding[] {
  const getVariables = (name: string): Readonly<Record<string, string>> =>
    found.find((configuration) => configuration.FunctionName === getDeployedNames(prefix).function(name))?.Environment
      ?.Variables ?? {};
  const receiver = getVariables('slack');
  const mismatchedKeys = [
    ...(receiver['MUSTER_SLACK_APP_ID'] === config.slack.app_id ? [] : ['slack.app_id']),
    ...(receiver['MUSTER_SLACK_TEAM_ID'] === config.slack.team_id ? [] : ['slack.team_id']),
  ];
  const changed = listChangedSections(getVariables('deploy-guard')['MUSTER_CONFIGURATION'], config);
  if (changed === undefined) {
    const what = 'the deployment does not say what it was made from';
    return [warn(AREA, { what, means: 'it may differ from muster.yaml', todo: DEPLOY_COMMAND })];
  }
  const what = (parts: readonly string[]): string =>
    `${new Intl.ListFormat('en-GB').format(parts)} of muster.yaml changed since the deployment`;
  if (mismatchedKeys.length > 0)
    return [
      bad(AREA, { what: what(mismatchedKeys), means: 'every command from Slack is refused', todo: DEPLOY_COMMAND }),
    ];
  if (changed.length === 0) return [ok(AREA, 'it was deployed with muster.yaml as it is now')];
  const means = changed.includes('people')
    ? 'who was added cannot act yet, and who was removed still can'
    : 'Muster goes by what was deployed';
  return [warn(AREA, { what: what(changed), means, todo: DEPLOY_COMMAND })];
}

/** Nothing in home may be needed when home is lost: a Muster deployed there is lost with it. */
function checkNotDeployedAtHome({ prefix }: DeploymentTarget, home: string): Promise<readonly DoctorFinding[]> {
  return runCheck({
    area: AREA,
    resource: 'list of functions',
    region: home,
    action: 'lambda:ListFunctions',
    read: () => listDeployedFunctions(home, prefix),
    evaluate: (found) => {
      const musterNames = new Set(FUNCTIONS.map((spec) => getDeployedNames(prefix).function(spec.name)));
      if (!found.some((configuration) => musterNames.has(configuration.FunctionName ?? ''))) return [];
      const what = `Muster's functions are in ${home}, which is home`;
      return [
        bad(AREA, {
          what,
          means: 'it is lost together with the region that it should move applications out of',
          todo: `remove it there: aws cloudformation delete-stack --region ${home} --stack-name ${prefix}`,
        }),
      ];
    },
    whenAbsent: NOT_DEPLOYED,
  });
}

/** Returns the URL that Slack posts to, or undefined if doctor could not read it. */
export async function findRequestUrl({ prefix, region }: DeploymentTarget): Promise<string | undefined> {
  try {
    return (await readUrl(prefix, region)).FunctionUrl;
  } catch {
    return undefined;
  }
}

async function readUrl(prefix: string, region: string) {
  const lambda = new LambdaClient(createCliClientConfig(region));
  const FunctionName = getDeployedNames(prefix).function('slack');
  try {
    return await lambda.send(new GetFunctionUrlConfigCommand({ FunctionName }));
  } catch (error) {
    // Kept warm, the receiver has its URL at an alias (infra/constructs/receiver-url.ts).
    return lambda.send(new GetFunctionUrlConfigCommand({ FunctionName, Qualifier: 'warm' })).catch(() => {
      throw error;
    });
  }
}

function checkReceiverUrl({ prefix, region }: DeploymentTarget): Promise<readonly DoctorFinding[]> {
  return runCheck({
    area: AREA,
    resource: 'function URL of the receiver',
    region,
    action: 'lambda:GetFunctionUrlConfig',
    read: () => readUrl(prefix, region),
    evaluate: ({ FunctionUrl, AuthType }) =>
      AuthType === 'NONE'
        ? [ok(AREA, `Slack's request URL is ${FunctionUrl}`)]
        : [
            bad(AREA, {
              what: `the function URL wants ${AuthType}`,
              means: 'Slack cannot sign AWS requests: it is refused',
              todo: DEPLOY_COMMAND,
            }),
          ],
    whenAbsent: NOT_DEPLOYED,
  });
}

function checkStateMachine(
  { prefix, region }: DeploymentTarget,
  kind: OperationKind,
): Promise<readonly DoctorFinding[]> {
  const machine = getDeployedNames(prefix).machine(kind);
  const sfn = new SFNClient(createCliClientConfig(region));
  return runCheck({
    area: AREA,
    resource: `state machine ${machine}`,
    region,
    action: 'states:DescribeStateMachine',
    read: async () => {
      const machines = await readAllPages(async (marker) => {
        const page = await sfn.send(new ListStateMachinesCommand(withMarker('nextToken', marker)));
        return { items: page.stateMachines, next: page.nextToken };
      });
      const stateMachineArn = machines.find((item) => item.name === machine)?.stateMachineArn;
      return stateMachineArn === undefined ? undefined : sfn.send(new DescribeStateMachineCommand({ stateMachineArn }));
    },
    evaluate: (found) =>
      found?.status === 'ACTIVE'
        ? [ok(AREA, `the state machine ${machine} is active`)]
        : [bad(AREA, { what: `there is no active state machine ${machine} in ${region}`, ...NOT_DEPLOYED })],
    whenAbsent: NOT_DEPLOYED,
  });
}
