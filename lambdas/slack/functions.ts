import type { CliResponse, InboundRequest, SubmissionResponse } from '../../core/slack/inbound.ts';
import { invokeMusterFunction } from '../aws/functions.ts';
import type { RetryPolicy } from '../base/clients.ts';
import type { Environment } from '../base/environment.ts';

/** A dialog waits 2 s in all for what this answers. */
const MODAL_RETRY: RetryPolicy = { timeout_ms: 1_500, attempts: 1, isBestEffort: false };
/** On the command line people wait for the plan itself, and see that they do. */
const CLI_RETRY: RetryPolicy = { timeout_ms: 62_000, attempts: 1, isBestEffort: false };

/** Passes a signed request to `approve`, which verifies the signature again. `Event` means asynchronously. */
export const invokeApprove = (
  environment: Environment,
  inbound: InboundRequest,
  invocationType: 'Event' | 'RequestResponse',
): Promise<SubmissionResponse> =>
  invokeMusterFunction<SubmissionResponse>(environment, 'approve', inbound, invocationType, MODAL_RETRY);

/** Passes on a request from the command line, and waits for everything that it shows. */
export const invokeForCli = (
  environment: Environment,
  name: 'command' | 'approve',
  inbound: InboundRequest,
): Promise<CliResponse> => invokeMusterFunction<CliResponse>(environment, name, inbound, 'RequestResponse', CLI_RETRY);
