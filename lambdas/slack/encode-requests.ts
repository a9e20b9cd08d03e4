import { escapeEntities } from '../../core/wording/block-kit.ts';

/**
 * Builds requests in Slack's format for senders other than Slack: the daily self-test and the command line.
 * `slack-payloads.ts` reads them. https://docs.slack.dev/interactivity/implementing-slash-commands and
 * https://docs.slack.dev/reference/interaction-payloads/view-interactions-payload
 */
interface Sender {
  readonly user: string;
  readonly team: string;
  readonly appId: string;
}

interface CommandFields {
  readonly text: string;
  readonly channel?: string;
  /** A unique id for this request. */
  readonly triggerId: string;
}

export function encodeCommandForm({ text, channel = '', triggerId }: CommandFields, sender?: Sender): string {
  const form = { command: '/dr', text: escapeEntities(text), channel_id: channel, trigger_id: triggerId };
  const senderFields = sender && { user_id: sender.user, team_id: sender.team, api_app_id: sender.appId };
  return new URLSearchParams({ ...form, ...senderFields }).toString();
}

interface SubmissionFields {
  /** A unique id for this instance of the dialog. */
  readonly viewId: string;
  readonly callbackId: string;
  readonly metadata: string;
  /** Block id -> what was typed or chosen. */
  readonly values: Readonly<Record<string, string>>;
}

export function encodeSubmissionForm(
  { viewId, callbackId, metadata, values }: SubmissionFields,
  sender?: Sender,
): string {
  const inputStates = Object.entries(values).map(([block, value]) => [block, { value: { value } }]);
  const payload = {
    type: 'view_submission',
    ...(sender && {
      api_app_id: sender.appId,
      team: { id: sender.team },
      user: { id: sender.user, team_id: sender.team },
    }),
    view: {
      id: viewId,
      type: 'modal',
      callback_id: callbackId,
      private_metadata: metadata,
      blocks: [],
      state: { values: Object.fromEntries(inputStates) },
    },
  };
  return new URLSearchParams({ payload: JSON.stringify(payload) }).toString();
}
