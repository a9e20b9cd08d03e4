import { stateOf } from './inputs.ts';
import type { Json } from './json.ts';
import type { Message, SlackChannel, View } from './model.ts';
import { messageJson, viewJson } from './shapes.ts';
import type { Workspace } from './state.ts';

/**
 * The payloads with which Slack reports to the app what people did. Field names after the documentation
 * (https://docs.slack.dev/reference/interaction-payloads) and Bolt's types.
 */

/** Deprecated by Slack in favour of signatures, but still sent. */
export const VERIFICATION_TOKEN = 'verification-token-not-to-be-trusted';

/** Slack hides the names of conversations that are not public. */
function nameFor(channel: SlackChannel): string {
  if (channel.kind === 'im') return 'directmessage';
  return channel.kind === 'private' ? 'privategroup' : channel.name;
}

interface CommandTyped {
  readonly user: string;
  readonly channel: string;
  readonly command: string;
  readonly text: string;
}

/** The form of a slash command: https://docs.slack.dev/interactivity/implementing-slash-commands */
export function commandForm(typed: CommandTyped, workspace: Workspace): Readonly<Record<string, string>> {
  const { spec } = workspace;
  const channel = workspace.channel(typed.channel);
  if (channel === undefined) throw new Error(`there is no channel ${typed.channel}`);
  const user = workspace.user(typed.user);
  return {
    token: VERIFICATION_TOKEN,
    team_id: spec.teamId,
    team_domain: spec.teamDomain,
    channel_id: channel.id,
    channel_name: nameFor(channel),
    user_id: typed.user,
    user_name: user?.name ?? typed.user,
    command: typed.command,
    text: typed.text,
    api_app_id: spec.appId,
    ...(spec.organisation && { enterprise_id: spec.organisation.id, enterprise_name: spec.organisation.name }),
    is_enterprise_install: String(spec.organisation?.hasApp === true),
    response_url: workspace.newResponseUrl(typed.user, channel.id, undefined),
    trigger_id: workspace.newTrigger(typed.user),
  };
}

function common(user: string, workspace: Workspace): Json {
  const { spec } = workspace;
  const found = workspace.user(user);
  // In an organisation it is one of the person's workspaces, wherever they click, or the organisation.
  const team_id = found?.teamId ?? spec.organisation?.id ?? spec.teamId;
  return {
    user: { id: user, username: found?.name ?? user, name: found?.name ?? user, team_id },
    api_app_id: spec.appId,
    token: VERIFICATION_TOKEN,
    team: { id: spec.teamId, domain: spec.teamDomain },
    enterprise: spec.organisation === undefined ? null : { id: spec.organisation.id, name: spec.organisation.name },
    is_enterprise_install: spec.organisation?.hasApp === true,
  };
}

/** What comes from a dialog names the sender's workspace. The app's is in the view (bolt-js issue 1614). */
function fromView(user: string, view: View, workspace: Workspace): Json {
  const { spec } = workspace;
  const team = { id: workspace.user(user)?.teamId ?? spec.teamId, domain: spec.teamDomain };
  return { ...common(user, workspace), team, view: viewJson(view, spec) };
}

export interface Acted {
  readonly user: string;
  readonly blockId: string;
  readonly element: Json;
  /** The chosen value, for elements that hold one. */
  readonly chosen?: Json;
}

function actionOf(acted: Acted, workspace: Workspace): Json {
  const { type, action_id, text, value, style, url, confirm } = acted.element;
  const shown = { action_id, block_id: acted.blockId, text, value, style, url, confirm, type, ...acted.chosen };
  const given = Object.entries(shown).filter(([, member]) => member !== undefined);
  return { ...Object.fromEntries(given), action_ts: workspace.messages.nextTs() };
}

/** A click in a message: https://docs.slack.dev/reference/interaction-payloads/block_actions-payload */
export function messageAction(acted: Acted, message: Message, workspace: Workspace): Json {
  const channel = workspace.channel(message.channel);
  const ephemeral = message.ephemeralFor !== undefined;
  return {
    type: 'block_actions',
    ...common(acted.user, workspace),
    container: {
      type: 'message',
      message_ts: message.ts,
      channel_id: message.channel,
      is_ephemeral: ephemeral,
      ...(message.thread_ts === undefined ? {} : { thread_ts: message.thread_ts }),
    },
    trigger_id: workspace.newTrigger(acted.user),
    channel: { id: message.channel, name: channel === undefined ? '' : nameFor(channel) },
    // Slack does not store ephemeral messages and does not send them back.
    ...(ephemeral ? {} : { message: messageJson(message, workspace) }),
    state: { values: stateOf(message.blocks, {}) },
    response_url: workspace.newResponseUrl(acted.user, message.channel, { ts: message.ts }),
    actions: [actionOf(acted, workspace)],
  };
}

/** A click in a dialog or a Home tab: no channel, no message, no response_url. */
export function viewAction(acted: Acted, view: View, workspace: Workspace): Json {
  return {
    type: 'block_actions',
    ...fromView(acted.user, view, workspace),
    container: { type: 'view', view_id: view.id },
    trigger_id: workspace.newTrigger(acted.user),
    actions: [actionOf(acted, workspace)],
  };
}

/** https://docs.slack.dev/reference/interaction-payloads/view-interactions-payload */
export function viewSubmission(view: View, workspace: Workspace): Json {
  return {
    type: 'view_submission',
    ...fromView(view.user, view, workspace),
    trigger_id: workspace.newTrigger(view.user),
    response_urls: [],
  };
}

/** Builds the `view_closed` payload, which Slack sends only for a view with `notify_on_close`. */
export function viewClosed(view: View, isCleared: boolean, workspace: Workspace): Json {
  return {
    type: 'view_closed',
    ...fromView(view.user, view, workspace),
    is_cleared: isCleared,
  };
}

export function commandBody(form: Readonly<Record<string, string>>): string {
  return new URLSearchParams(form).toString();
}

export function interactionBody(payload: Json): string {
  return new URLSearchParams({ payload: JSON.stringify(payload) }).toString();
}
