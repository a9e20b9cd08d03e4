import { parseOperationKind, SELF_TEST } from '../base/kinds.ts';
import { SELF_TEST_USER } from '../operation/self-test.ts';
import { CONFIRM_MODAL } from './inbound.ts';

/** The only requests that the self-test's key may sign. */
export type SelfTestRequest =
  | { readonly kind: 'start'; readonly triggerId: string }
  | { readonly kind: 'approve'; readonly operation: string };

/**
 * Parses a command or a dialog submission from the self-test's user. Returns undefined unless it starts or approves a
 * self-test.
 */
export function parseSelfTestRequest(
  slackUserId: string,
  request:
    | { readonly commandText: string; readonly triggerId: string }
    | { readonly callbackId: string; readonly choice: string; readonly operation: string },
): SelfTestRequest | undefined {
  if (slackUserId !== SELF_TEST_USER) return undefined;
  if ('commandText' in request)
    return request.commandText === SELF_TEST ? { kind: 'start', triggerId: request.triggerId } : undefined;
  const { callbackId, choice, operation } = request;
  const isApproval = callbackId === CONFIRM_MODAL && choice === 'approve';
  return isApproval && parseOperationKind(operation) === SELF_TEST ? { kind: 'approve', operation } : undefined;
}
