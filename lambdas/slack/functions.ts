import type { CliResponse, InboundRequest, SubmissionResponse } from '../../core/slack/inbound.ts';
import { invokeMusterFunction } from '../aws/functions.ts';
import type { RetryPolicy } from '../base/clients.ts';
import type { Environment } from '../base/environment.ts';

/** The policy for forwarding a submitted dialog. It must fit within the 2 s that the receiver waits for the response. */
const MODAL_RETRY: RetryPolicy = { timeout_ms: 1_500, attempts: 1, isBestEffort: false };
/** The CLI has no 3 s deadline and waits for the finished plan, so this timeout covers the whole invoked function. */
const CLI_RETRY: RetryPolicy = { timeout_ms: 62_000, attempts: 1, isBestEffort: false };

/** Passes a signed request to `approve`, which verifies the signature again. `Event` means asynchronously. */
export const invokeApprove = (
  environment: Environment,
  inbound: InboundRequest,
  invocationType: 'Event' | 'RequestResponse',
): Promise<SubmissionResponse> =>
  invokeMusterFunction<SubmissionResponse>(environment, 'approve', inbound, invocationType, MODAL_RETRY);

/** Forwards a CLI request synchronously, and returns all of its output. */
export const invokeForCli = (
  environment: Environment,
  name: 'command' | 'approve',
  inbound: InboundRequest,
): Promise<CliResponse> => invokeMusterFunction<CliResponse>(environment, name, inbound, 'RequestResponse', CLI_RETRY);
