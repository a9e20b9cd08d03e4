import { FUNCTION_NOT_READY_ERRORS } from '../core/base/function-states.ts';

/** A state of the Amazon States Language. Muster requires a `Comment` on every state. */
export interface State {
  readonly Type: 'Task' | 'Choice' | 'Wait' | 'Pass' | 'Parallel' | 'Succeed';
  readonly Comment: string;
  readonly [field: string]: unknown;
}

export type States = Readonly<Record<string, State>>;

/**
 * How much longer than the function's own time limit the state waits, so that Lambda reports the timeout, with its
 * cause.
 */
const TASK_TIMEOUT_MARGIN_S = 10;

/**
 * Errors of the Lambda service, not of our code; the invocation had no effect or is safe to repeat
 * (https://docs.aws.amazon.com/step-functions/latest/dg/bp-lambda-serviceexception.html).
 */
const LAMBDA_SERVICE_ERRORS = [
  'Lambda.ServiceException',
  'Lambda.AWSLambdaException',
  'Lambda.SdkClientException',
  'Lambda.ClientExecutionTimeoutException',
  'Lambda.TooManyRequestsException',
  'Lambda.Unknown',
];

const createTransientRetrier = (maxRetries: number) => ({
  ErrorEquals: LAMBDA_SERVICE_ERRORS,
  IntervalSeconds: 1,
  BackoffRate: 2,
  MaxDelaySeconds: 10,
  MaxAttempts: maxRetries,
});

/** Lambda can take minutes to reactivate an idle function. After about two minutes of retries, people are notified. */
const NOT_READY_RETRIER = {
  ...createTransientRetrier(15),
  ErrorEquals: FUNCTION_NOT_READY_ERRORS.map((name) => `Lambda.${name}`),
};

/**
 * Steps are idempotent, so every error may be retried. A timeout is retried only once, because each adds a minute to
 * the outage. Other errors, such as an exception or a killed process, are retried twice before people are asked.
 */
const STEP_RETRY = [
  createTransientRetrier(5),
  { ErrorEquals: ['States.Timeout', 'Sandbox.Timedout'], IntervalSeconds: 1, BackoffRate: 2, MaxAttempts: 1 },
  NOT_READY_RETRIER,
  { ErrorEquals: ['States.ALL'], IntervalSeconds: 1, BackoffRate: 2, MaxDelaySeconds: 10, MaxAttempts: 2 },
];

/**
 * `crashed` is the last resort after a step fails, so it is retried for 29 minutes before the step runs again. A task
 * retry adds three events to the execution history, while a loop through the state machine adds over twenty.
 */
const CRASH_HANDLER_RETRY = [
  { ErrorEquals: ['States.ALL'], IntervalSeconds: 2, BackoffRate: 2, MaxDelaySeconds: 300, MaxAttempts: 12 },
];

/**
 * A timeout is normal here, because people may take longer to approve. It is retried once, with a new task token,
 * before the ledger is read. That halves the execution history that waiting uses. Other errors are retried with
 * exponential backoff.
 */
const APPROVAL_RETRY = [
  { ErrorEquals: ['States.Timeout'], IntervalSeconds: 1, BackoffRate: 1, MaxAttempts: 1 },
  { ErrorEquals: ['States.ALL'], IntervalSeconds: 3, BackoffRate: 3, MaxAttempts: 4 },
];

interface TaskOptions {
  readonly comment: string;
  /** The function's name without the prefix. */
  readonly functionName: string;
  readonly timeout_s: number;
  readonly stepId: string;
  readonly nextState: string;
}

/** Calls a function and keeps its answer (a StepResult) in `$.result.answer`; nothing else travels through the machine. */
export function createInvokeTask(
  options: TaskOptions & { readonly errorPath?: string; readonly stateOnError: string; readonly payload?: object },
): State {
  return {
    Type: 'Task',
    Comment: options.comment,
    Resource: 'arn:aws:states:::lambda:invoke',
    Parameters: createTaskParameters(options, {
      ...options.payload,
      ...(options.errorPath && { 'error.$': options.errorPath }),
    }),
    ResultSelector: { 'answer.$': '$.Payload' },
    ResultPath: '$.result',
    TimeoutSeconds: options.timeout_s + TASK_TIMEOUT_MARGIN_S,
    Retry: options.errorPath === undefined ? STEP_RETRY : CRASH_HANDLER_RETRY,
    Catch: [{ ErrorEquals: ['States.ALL'], ResultPath: '$.error', Next: options.stateOnError }],
    Next: options.nextState,
  };
}

/** Invokes a function with a task token, and waits for the callback or the timeout. Both lead to the next state. */
export function createCallbackTask(options: TaskOptions & { readonly stateOnError: string }): State {
  return {
    Type: 'Task',
    Comment: options.comment,
    Resource: 'arn:aws:states:::lambda:invoke.waitForTaskToken',
    Parameters: createTaskParameters(options, { 'token.$': '$$.Task.Token' }),
    ResultPath: null,
    TimeoutSeconds: options.timeout_s,
    Retry: APPROVAL_RETRY,
    Catch: [
      { ErrorEquals: ['States.Timeout'], ResultPath: null, Next: options.nextState },
      { ErrorEquals: ['States.ALL'], ResultPath: null, Next: options.stateOnError },
    ],
    Next: options.nextState,
  };
}

/**
 * `${Prefix}` is substituted at deployment. The operation id comes from the context object (`$$`), which is also
 * available inside the branches of a Parallel state.
 */
function createTaskParameters(options: TaskOptions, extraPayload: object): object {
  return {
    FunctionName: `\${Prefix}-${options.functionName}`,
    Payload: { 'operation.$': '$$.Execution.Input.operation', step: options.stepId, ...extraPayload },
  };
}

/** Invokes a function only to warm it up. Continues to `nextState` even if the call fails. */
export function createWarmUpTask(functionName: string, stepId: string, timeout_s: number, nextState: string): State {
  return {
    Type: 'Task',
    Comment: `Starts the function of ${stepId}.`,
    Resource: 'arn:aws:states:::lambda:invoke',
    Parameters: {
      FunctionName: `\${Prefix}-${functionName}`,
      Payload: { 'operation.$': '$$.Execution.Input.operation', step: stepId, warm: true },
    },
    ResultPath: null,
    TimeoutSeconds: timeout_s + TASK_TIMEOUT_MARGIN_S,
    Retry: [createTransientRetrier(1)],
    Catch: [{ ErrorEquals: ['States.ALL'], ResultPath: null, Next: nextState }],
    Next: nextState,
  };
}

/**
 * Creates the states of a trial, in which a step makes harmless calls to prove that it can run. An idle function gets
 * as long to reactivate as in a real move. The function `crashed` records a failure.
 */
export function createTrialTasks(
  stepId: string,
  getTimeout_s: (functionName: string) => number,
  nextState: string,
  endState: string,
): States {
  const [name, crashedName] = [`warm-${stepId}`, `warm-${stepId}-crashed`];
  const call = (functionName: string) => ({
    functionName,
    timeout_s: getTimeout_s(functionName),
    stepId,
    payload: { trial: {} },
  });
  return {
    [name]: createInvokeTask({
      ...call(`step-${stepId}`),
      comment: `Tries the function of ${stepId}.`,
      nextState,
      stateOnError: crashedName,
    }),
    [crashedName]: createInvokeTask({
      ...call('crashed'),
      comment: `Writes to the ledger that ${stepId} cannot run.`,
      errorPath: '$.error',
      nextState: endState,
      // If the failure cannot be recorded, repeat the trial, so that it is not mistaken for a pass.
      stateOnError: name,
    }),
  };
}
