import {
  DescribeExecutionCommand,
  type ExecutionListItem,
  paginateListExecutions,
  SendTaskSuccessCommand,
  SFNClient,
  StartExecutionCommand,
} from '@aws-sdk/client-sfn';
import { APPLICATION_CHANGING_KINDS, type OperationKind, parseOperationKind } from '../../core/base/kinds.ts';
import { createClientConfig, STANDARD_RETRY } from '../base/clients.ts';
import type { Environment } from '../base/environment.ts';
import { toCallFailure } from '../base/errors.ts';
import { logInfo } from '../base/log.ts';

const createSfnClient = (environment: Environment): SFNClient =>
  new SFNClient(createClientConfig(environment.region, STANDARD_RETRY));

/** Sends the task token back, to resume a waiting execution. Best effort, because it also polls the ledger every 30 s. */
export async function wakeExecution(environment: Environment, taskToken: string): Promise<void> {
  try {
    await createSfnClient(environment).send(new SendTaskSuccessCommand({ taskToken, output: '{}' }));
  } catch (error) {
    // Either the token has expired (TaskTimedOut, TaskDoesNotExist), or Step Functions is unreachable. Both are
    // harmless, because the execution polls the ledger again soon.
    logInfo('the state machine was not woken', { failure: toCallFailure(error) });
  }
}

/**
 * An execution according to Step Functions, up to some seconds old. `MISSING` means that none of that name ever
 * existed.
 */
export interface ExecutionObservation {
  readonly status: 'RUNNING' | 'SUCCEEDED' | 'FAILED' | 'TIMED_OUT' | 'ABORTED' | 'MISSING';
  readonly cause: string | undefined;
}

const ENDED_STATUSES = ['SUCCEEDED', 'FAILED', 'TIMED_OUT', 'ABORTED'] as const;

/** Returns the execution of an operation. DescribeExecution is eventually consistent, so it may still say RUNNING. */
export async function observeExecution(environment: Environment, operation: string): Promise<ExecutionObservation> {
  try {
    const execution = await createSfnClient(environment).send(
      new DescribeExecutionCommand({ executionArn: getExecutionArn(environment, operation) }),
    );
    const cause = [execution.error, execution.cause].filter((part) => part !== undefined && part !== '').join(': ');
    return {
      status: ENDED_STATUSES.find((status) => status === execution.status) ?? 'RUNNING',
      cause: cause || undefined,
    };
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && failure.code === 'ExecutionDoesNotExist') {
      return { status: 'MISSING', cause: undefined };
    }
    throw error;
  }
}

/** Returns the ids of the running operations, for the kinds that change an application. */
export async function listRunningOperations(environment: Environment): Promise<readonly string[]> {
  const lists = await Promise.all(
    APPLICATION_CHANGING_KINDS.map((kind) => listExecutions(environment, kind, 'RUNNING')),
  );
  return lists.flat().flatMap(({ name }) => name ?? []);
}

/** Returns the ids of the operations that started since `since_ms`, if Step Functions still lists their executions. */
export async function listOperationsSince(
  environment: Environment,
  kinds: readonly OperationKind[],
  since_ms: number,
): Promise<readonly string[]> {
  const lists = await Promise.all(kinds.map((kind) => listExecutions(environment, kind)));
  return lists
    .flat()
    .flatMap(({ name, startDate }) => ((startDate?.getTime() ?? since_ms) < since_ms ? [] : (name ?? [])));
}

/** Returns no executions if the kind's state machine is not deployed yet. */
async function listExecutions(
  environment: Environment,
  kind: OperationKind,
  statusFilter?: 'RUNNING',
): Promise<readonly ExecutionListItem[]> {
  const items: ExecutionListItem[] = [];
  try {
    const pages = paginateListExecutions(
      { client: createSfnClient(environment) },
      { stateMachineArn: `${environment.stateMachineArnPrefix}-${kind}`, statusFilter },
    );
    for await (const { executions = [] } of pages) items.push(...executions);
    return items;
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && failure.code === 'StateMachineDoesNotExist') return [];
    throw error;
  }
}

/** Returns the ARN of the state machine for the operation's kind. Throws if the operation id is invalid. */
function getStateMachineArn(environment: Environment, operation: string): string {
  const kind = parseOperationKind(operation);
  if (kind === undefined) throw new Error(`${operation} is the name of no kind of operation`);
  return `${environment.stateMachineArnPrefix}-${kind}`;
}

const getExecutionArn = (environment: Environment, operation: string): string =>
  `${getStateMachineArn(environment, operation).replace(':stateMachine:', ':execution:')}:${operation}`;

/**
 * Starts an execution named after the operation, so that a repeated start creates no second execution. AWS returns
 * `ExecutionAlreadyExists` for a closed execution too, so Muster then reads its status.
 */
export async function startExecution(
  environment: Environment,
  operation: string,
): Promise<'started' | 'running' | 'closed'> {
  const sfn = createSfnClient(environment);
  try {
    await sfn.send(
      new StartExecutionCommand({
        stateMachineArn: getStateMachineArn(environment, operation),
        name: operation,
        input: JSON.stringify({ operation }),
      }),
    );
    return 'started';
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind !== 'refused' || failure.code !== 'ExecutionAlreadyExists') throw error;
    const existing = await sfn.send(
      new DescribeExecutionCommand({ executionArn: getExecutionArn(environment, operation) }),
    );
    return existing.status === 'RUNNING' ? 'running' : 'closed';
  }
}
