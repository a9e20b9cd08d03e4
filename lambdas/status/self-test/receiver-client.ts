import { createHmac } from 'node:crypto';
import type { Config } from '../../../core/base/config/schema.ts';
import { SELF_TEST } from '../../../core/base/kinds.ts';
import { truncateText } from '../../../core/base/shorten.ts';
import { formatMilliseconds } from '../../../core/base/units.ts';
import { SELF_TEST_USER } from '../../../core/operation/self-test.ts';
import { CONFIRM_MODAL } from '../../../core/slack/inbound.ts';
import { fetchAndClose } from '../../base/connections.ts';
import { encodeCommandForm, encodeSubmissionForm } from '../../slack/encode-requests.ts';

/** The receiver answers within 3 s or not at all, as Slack demands. */
const TIMEOUT_MS = 5_000;

/** The receiver's function URL, with the self-test's key that signs requests to it. */
export interface ReceiverEndpoint {
  readonly url: string;
  readonly signingKey: string;
  readonly slack: Config['slack'];
}

const toSender = ({ slack: { team_id, app_id } }: ReceiverEndpoint) => ({
  user: SELF_TEST_USER,
  team: team_id,
  appId: app_id,
});

/** `/dr self-test`, as Slack would send it. */
export function sendSelfTestCommand(
  receiver: ReceiverEndpoint,
  sentAt_s: number,
  triggerId: string,
): Promise<string | undefined> {
  const input = { text: SELF_TEST, channel: receiver.slack.channel, triggerId };
  return postSigned(receiver, encodeCommandForm(input, toSender(receiver)), sentAt_s);
}

/**
 * Sends the submission of the approval dialog directly. A button press alone is not a vote, and Slack cannot open a
 * dialog for the self-test's synthetic user.
 */
export function submitSelfTestApproval(
  receiver: ReceiverEndpoint,
  sentAt_s: number,
  {
    viewId,
    ...vote
  }: { readonly operation: string; readonly round: number; readonly nonce: string; readonly viewId: string },
) {
  const metadata = JSON.stringify({ ...vote, kind: 'approve' });
  const submission = { viewId, callbackId: CONFIRM_MODAL, metadata, values: {} };
  return postSigned(receiver, encodeSubmissionForm(submission, toSender(receiver)), sentAt_s);
}

/** Returns why the receiver refused the request, or undefined if it accepted it. */
async function postSigned(receiver: ReceiverEndpoint, body: string, sentAt_s: number): Promise<string | undefined> {
  const timestamp = String(sentAt_s);
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), TIMEOUT_MS);
  try {
    const response = await fetchAndClose(receiver.url, {
      method: 'POST',
      headers: {
        'content-type': 'application/x-www-form-urlencoded',
        'x-slack-request-timestamp': timestamp,
        'x-slack-signature': `v0=${createHmac('sha256', receiver.signingKey).update(`v0:${timestamp}:${body}`).digest('hex')}`,
        'x-muster-self-test': 'yes',
      },
      body,
      signal: controller.signal,
    });
    const responseText = truncateText(await response.text(), 300);
    // Only an empty body means success. A refusal also has status 200, so that Slack shows its text to the user.
    return response.ok && responseText === '' ? undefined : `the receiver answered ${response.status}: ${responseText}`;
  } catch (error) {
    return controller.signal.aborted
      ? `the receiver did not answer within ${formatMilliseconds(TIMEOUT_MS)}`
      : `the receiver cannot be reached: ${String(error)}`;
  } finally {
    clearTimeout(timer);
  }
}
