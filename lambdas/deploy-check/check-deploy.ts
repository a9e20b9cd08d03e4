import type { CloudFormationCustomResourceEvent } from 'aws-lambda';
import { APPLICATION_CHANGING_KINDS } from '../../core/base/kinds.ts';
import { withInstalledManual } from '../../core/base/manual-path.ts';
import { getMode } from '../../core/base/mode.ts';
import { withSlashCommand } from '../../core/base/slash-command.ts';
import { findDeletedLogsRefusal } from '../../core/deploy-check/deleted-logs.ts';
import { type DeployDecision, formatDeployCheckFailure } from '../../core/deploy-check/deploys.ts';
import { shortenRefusal } from '../../core/deploy-check/shorten-refusal.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isWithheldByMode } from '../../core/operation/withheld.ts';
import { listOperationsSince } from '../aws/executions.ts';
import { toCallFailure } from '../base/errors.ts';
import { logError } from '../base/log.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { type History, ignoreMissingLedger, loadHistories, previewDeploy } from './preview.ts';
import { findReceiverConflict } from './receiver-conflict.ts';

/**
 * Decides whether CloudFormation may change the stack. Every template change creates a new check resource before
 * anything else is updated (infra/constructs/deploy-check.ts). Deletions and rollbacks are never blocked.
 */
export async function checkDeploy(event: CloudFormationCustomResourceEvent, deps: Dependencies): Promise<object> {
  const decision = withSlashCommand<DeployDecision>(
    event.RequestType === 'Create' ? await evaluateDeploy(event, deps) : { isAllowed: true, overriddenOperations: [] },
    deps.config.slack.command,
  );
  if (!decision.isAllowed) logError(decision.why);
  if (event.RequestType === 'Delete') await endRolledBackOverrides(deps, event.StackId);
  return {
    Status: decision.isAllowed ? 'SUCCESS' : 'FAILED',
    ...(decision.isAllowed ? {} : { Reason: shortenRefusal(withInstalledManual(decision.why), deps.environment) }),
    PhysicalResourceId: event.RequestType === 'Create' ? event.LogicalResourceId : event.PhysicalResourceId,
    StackId: event.StackId,
    RequestId: event.RequestId,
    LogicalResourceId: event.LogicalResourceId,
  };
}

async function evaluateDeploy(
  { ResourceProperties, StackId }: CloudFormationCustomResourceEvent,
  deps: Dependencies,
): Promise<DeployDecision> {
  const { ledger } = deps;
  try {
    const override = String(ResourceProperties['DeployDuringOperation'] ?? '');
    const conflict = await findReceiverConflict(deps, override);
    if (conflict !== undefined) return { isAllowed: false, why: conflict };
    const { decision, running, histories, abandoned } = await previewDeploy(deps, override);
    if (!decision.isAllowed) return decision;
    const deletion = await findDeletedLogs(deps, running, override);
    if (deletion !== undefined) return { isAllowed: false, why: deletion };

    await Promise.all(
      decision.overriddenOperations.map((operation) => recordDeployOverride(ledger, operation, StackId)),
    );
    await Promise.all(
      [...abandoned.map(({ operation }) => operation), ...listResumedOperations(histories)].map((operation) =>
        recordMode(deps, operation, StackId),
      ),
    );
    return decision;
  } catch (error) {
    return { isAllowed: false, why: formatDeployCheckFailure(toCallFailure(error).text) };
  }
}

/**
 * Returns a refusal text if `deployment.observeOnly` would delete logs. Step Functions lists an execution for 90 days,
 * which is also how long the log groups keep their lines. A stack that is already small has no executions to list.
 */
async function findDeletedLogs(
  { config, environment }: Dependencies,
  running: readonly Operation[],
  override: string,
): Promise<string | undefined> {
  if (!config.deployment.observeOnly) return undefined;
  const runningIds = running.map(({ id }) => id);
  const loggedIds = await listOperationsSince(environment, APPLICATION_CHANGING_KINDS, 0);
  return findDeletedLogsRefusal(runningIds, loggedIds, override);
}

/** Records that a deployment overrode the check, so that a notice appears in the running operation's Slack thread. */
async function recordDeployOverride(ledger: Ledger, { id }: Operation, stackArn: string): Promise<void> {
  await ledger.append(ledger.op(id), (records) =>
    records.some(({ event }) => event.type === 'operation-ended')
      ? undefined
      : { type: 'deploy-forced', by: 'muster:deploy-guard', data: { stack: stackArn } },
  );
}

/**
 * Records the deployed mode on an operation, and whether that mode abandons its remaining work. An override recorded
 * here also covers later deployments, until one of them raises the mode again.
 */
async function recordMode({ config, ledger }: Dependencies, operation: Operation, stackArn: string): Promise<void> {
  const app = config.applications[operation.application];
  const data = { stack: stackArn, mode: getMode(app), isAbandoned: isWithheldByMode(operation, app) };
  await ledger.append(ledger.op(operation.id), () => ({ type: 'mode-deployed', by: 'muster:deploy-guard', data }));
}

const listResumedOperations = (histories: readonly History[]): readonly Operation[] =>
  histories.flatMap(({ operations, newApp }) =>
    operations.filter((operation) => newApp && operation.home.isAbandoned && !isWithheldByMode(operation, newApp)),
  );

/**
 * After a stack rollback, cancels the recorded overrides that allowed a more restrictive `mode`. CloudFormation deletes
 * the new check resource last, so by then this function runs with the old mode again. Never rejects.
 */
async function endRolledBackOverrides(deps: Dependencies, stackArn: string): Promise<void> {
  try {
    const resumed = listResumedOperations(await loadHistories(deps).catch(ignoreMissingLedger));
    await Promise.all(resumed.map((operation) => recordMode(deps, operation, stackArn)));
  } catch (error) {
    logError(`The override of a lowered mode may outlast a rollback: ${toCallFailure(error).text}`);
  }
}
