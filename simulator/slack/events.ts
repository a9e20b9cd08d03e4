import type { Json } from './json.ts';
import type { BotEvent, Message } from './model.ts';
import { VERIFICATION_TOKEN } from './payloads.ts';
import { viewJson } from './shapes.ts';
import type { Workspace } from './state.ts';

/** The Events API: which events an app gets, and their bodies. https://docs.slack.dev/apis/events-api */

/** Slack sends an event again if the app fails or is late: at once, after a minute, and after five. */
export const RETRY_DELAYS_MS = [0, 60_000, 300_000] as const;

/** The OAuth scopes that each event needs: https://docs.slack.dev/reference/events, "Required Scopes". */
export const SCOPES_BY_EVENT: Readonly<Record<BotEvent, readonly string[]>> = {
  app_home_opened: [],
  app_mention: ['app_mentions:read'],
  'message.im': ['im:history'],
};

const isSubscribed = ({ spec }: Workspace, name: BotEvent): boolean =>
  spec.botEvents?.includes(name) === true && SCOPES_BY_EVENT[name].every((scope) => spec.scopes.includes(scope));

/** Returns the event of a new message, or undefined if the app gets none. A direct message is never a mention. */
export function findMessageEvent(message: Message, workspace: Workspace): Json | undefined {
  const { botId, botUserId } = workspace.spec;
  const { channel, text, thread_ts, ts, user } = message;
  const conversation = workspace.channel(channel);
  if (conversation?.members.includes(botUserId) !== true || message.ephemeralFor !== undefined) return undefined;
  const botFields = workspace.user(user)?.isBot ? { bot_id: user === botUserId ? botId : `B${user.slice(1)}` } : {};
  const fields = { user, text, ts, channel, event_ts: ts, ...(thread_ts && { thread_ts }), ...botFields };
  if (conversation.kind === 'im')
    return isSubscribed(workspace, 'message.im') ? { type: 'message', ...fields, channel_type: 'im' } : undefined;
  const isMention = new RegExp(`<@${botUserId}[|>]`).test(text);
  return isMention && isSubscribed(workspace, 'app_mention') ? { type: 'app_mention', ...fields } : undefined;
}

/** Returns the `app_home_opened` event, if the app subscribes to it. For the Home tab it includes any published view. */
export function findHomeOpenedEvent(user: string, tab: 'home' | 'messages', workspace: Workspace): Json | undefined {
  if (!isSubscribed(workspace, 'app_home_opened')) return undefined;
  const view = tab === 'home' ? workspace.views.home(user) : undefined;
  return {
    type: 'app_home_opened',
    user,
    channel: workspace.directChannel(user).id,
    tab,
    ...(view && { view: viewJson(view, workspace.spec) }),
    event_ts: workspace.messages.nextTs(),
  };
}

export function eventBody(event: Json, { spec }: Workspace): string {
  const ts = String(event['event_ts']);
  const isEnterpriseInstall = spec.organisation?.hasApp === true;
  return JSON.stringify({
    token: VERIFICATION_TOKEN,
    team_id: spec.teamId,
    ...(spec.organisation && { enterprise_id: spec.organisation.id }),
    api_app_id: spec.appId,
    event,
    type: 'event_callback',
    event_id: `Ev${ts.replace('.', '')}`,
    event_time: Math.floor(Number(ts)),
    authorizations: [
      {
        enterprise_id: spec.organisation?.id ?? null,
        team_id: isEnterpriseInstall ? null : spec.teamId,
        user_id: spec.botUserId,
        is_bot: true,
        is_enterprise_install: isEnterpriseInstall,
      },
    ],
  });
}
