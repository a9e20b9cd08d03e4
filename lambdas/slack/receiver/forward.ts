import type { Result } from '../../../core/base/result.ts';
import type { InboundRequest, SignedRequest, SubmissionResponse } from '../../../core/slack/inbound.ts';
import { logError } from '../../base/log.ts';
import { type CallEffect, CallFailure, type TimeBudget } from './calls.ts';
import type { ReceiverEnvironment } from './environment.ts';
import { invokeAndWait, invokeWithoutWaiting } from './signed-aws.ts';
import { renderLoadingView } from './slack-api.ts';
import { LOADING_TEXT } from './texts.ts';

/** The data about the current request that is passed to each Bolt listener. */
export interface ReceiverRequest {
  readonly signed: SignedRequest;
  readonly timeBudget: TimeBudget;
}

/** Calls the function asynchronously. `viewId` names the loading view that waits to be filled. */
export async function forwardRequest(
  env: ReceiverEnvironment,
  functionName: 'command' | 'approve',
  kind: 'command' | 'action' | 'event',
  request: ReceiverRequest,
  viewId: string | undefined,
): Promise<Result<null, CallEffect>> {
  const inbound: InboundRequest = { kind, signed: request.signed, ...(viewId === undefined ? {} : { viewId }) };
  try {
    await invokeWithoutWaiting(env, functionName, inbound, request.timeBudget);
    return { ok: true, value: null };
  } catch (error) {
    return { ok: false, failure: logFailureAndGetEffect(error) };
  }
}

/** Calls the function synchronously, because the answer must contain a dialog's errors. */
export async function forwardSubmission(
  env: ReceiverEnvironment,
  functionName: 'command' | 'approve',
  request: ReceiverRequest,
): Promise<Result<SubmissionResponse, CallEffect>> {
  const inbound: InboundRequest = { kind: 'submission', signed: request.signed };
  try {
    const response = await invokeAndWait(env, functionName, inbound, request.timeBudget);
    if (isSubmissionResponse(response)) return { ok: true, value: response };
    throw new CallFailure('unknown', `${functionName} answered what no dialog understands`);
  } catch (error) {
    return { ok: false, failure: logFailureAndGetEffect(error) };
  }
}

/** Passes a dialog on as a command, and turns it into the loading view that `command` fills in. */
export async function forwardSubmissionAsCommand(
  env: ReceiverEnvironment,
  request: ReceiverRequest,
  viewId: string,
): Promise<Result<SubmissionResponse, CallEffect>> {
  const forwardResult = await forwardRequest(env, 'command', 'command', request, viewId);
  return forwardResult.ok
    ? { ok: true, value: { response_action: 'update', view: renderLoadingView(LOADING_TEXT) } }
    : forwardResult;
}

function logFailureAndGetEffect(error: unknown): CallEffect {
  logError(`not handed over: ${String(error)}`);
  return error instanceof CallFailure ? error.effect : 'unknown';
}

function isSubmissionResponse(value: unknown): value is SubmissionResponse {
  if (value === null) return true;
  if (typeof value !== 'object' || !('response_action' in value)) return false;
  if (value.response_action === 'clear') return true;
  if (value.response_action === 'update') {
    return 'view' in value && typeof value.view === 'object' && value.view !== null;
  }
  if (!('errors' in value)) return false;
  if (value.response_action !== 'errors' || typeof value.errors !== 'object' || value.errors === null) return false;
  const errors = Object.values(value.errors);
  return errors.length > 0 && errors.every((text) => typeof text === 'string');
}
