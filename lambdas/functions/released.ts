import type { EventBridgeEvent } from 'aws-lambda';
import { parseOperationKind } from '../../core/base/kinds.ts';
import { mayMove } from '../../core/base/mode.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { setLogOperation } from '../base/log.ts';
import { createLedger, loadOperation } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { setEndpointHistoryFromPlan } from '../plan/endpoint-history.ts';
import { rollBackEndedOperation } from '../reconciler/adjust.ts';
import { endOperationAsFailed, formatDeadExecution } from '../reconciler/locks.ts';
import { createGuard } from '../steps/guard.ts';

/** https://docs.aws.amazon.com/step-functions/latest/dg/eventbridge-integration.html */
interface ExecutionStatusChange {
  readonly stateMachineArn: string;
  readonly name: string;
  readonly status: string;
  readonly error: string | null;
  readonly cause: string | null;
}

/** Frees the lock at once when an execution of Muster died. The reconciler does the same if this event is lost. */
export async function handler(
  event: EventBridgeEvent<'Step Functions Execution Status Change', ExecutionStatusChange>,
): Promise<void> {
  setUserAgentTag('released');
  const env = readEnvironment();
  const { stateMachineArn, name: operationId, status, error, cause } = event.detail;
  const isMusterExecution = stateMachineArn === `${env.stateMachineArnPrefix}-${parseOperationKind(operationId)}`;
  if (!isMusterExecution || !['FAILED', 'TIMED_OUT', 'ABORTED'].includes(status)) return;
  const deps = { config, environment: env, ledger: createLedger(env), now_ms: Date.now() };
  setLogOperation(operationId);
  const operation = await loadOperation(deps.ledger, operationId);
  if (operation === undefined) return;
  const why = [error, cause].filter((part) => part !== null && part !== '').join(': ');
  await endOperationAsFailed(deps, operationId, formatDeadExecution(operation, status, why));
  const app = config.applications[operation.application];
  if (app === undefined || !mayMove(app)) return;
  const history = {
    name: operation.application,
    app,
    ...(await loadOperationsBackTo(deps.ledger, operation.application)),
  };
  setEndpointHistoryFromPlan(operation.facts);
  await rollBackEndedOperation(history, deps, createGuard(deps, history));
}
