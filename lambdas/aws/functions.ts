import { InvokeCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { shortenKeepingCause } from '../../core/base/shorten.ts';
import { createClientConfig, type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import type { Environment } from '../base/environment.ts';

/** Calls another function of Muster. `Event` means asynchronously, and has no answer. */
export async function invokeMusterFunction<Answer>(
  environment: Environment,
  name: string,
  payload: object,
  invocationType: 'Event' | 'RequestResponse',
  retryPolicy: RetryPolicy,
): Promise<Answer> {
  const answer = await new LambdaClient(createClientConfig(environment.region, retryPolicy)).send(
    new InvokeCommand({
      FunctionName: getDeployedFunctionName(name),
      InvocationType: invocationType,
      Payload: Buffer.from(JSON.stringify(payload)),
    }),
  );
  // Despite its type, `Payload` is `null` if the body is empty, as it is for an `Event` invocation.
  const text = Buffer.from(answer.Payload ?? []).toString('utf8');
  if (answer.FunctionError !== undefined) throw new Error(`${name} failed: ${parseFunctionError(text)}`);
  return JSON.parse(text === '' ? 'null' : text) as Answer;
}

/**
 * Returns a failed function's error type and message, without the stack trace (Lambda developer guide, "Node.js
 * errors").
 */
function parseFunctionError(payload: string): string {
  const { errorType, errorMessage } = JSON.parse(payload || '{}') as {
    readonly errorType?: string;
    readonly errorMessage?: string;
  };
  return shortenKeepingCause([errorType, errorMessage].filter(Boolean).join(': '), 300);
}

/** Invokes `notify` asynchronously to update an operation's main Slack message, which no other function writes. */
export const invokeRedraw = (environment: Environment, operation: string): Promise<void> =>
  invokeAsync(environment, 'notify', { redraw: [operation] });

export async function invokeAsync(environment: Environment, name: string, payload: object): Promise<void> {
  await invokeMusterFunction(environment, name, payload, 'Event', STANDARD_RETRY);
}
