import { asObjectOrEmpty, asString, type JsonObject } from '../base/json.ts';

/**
 * The events to which the app subscribes, and the scope that each needs. Muster works without them, and then has no
 * Home tab and answers no message. https://docs.slack.dev/reference/events
 */
export const SCOPE_BY_BOT_EVENT = {
  app_home_opened: null,
  app_mention: 'app_mentions:read',
  'message.im': 'im:history',
} as const;

/** A mention of Muster, or a direct message to it. */
export interface MessageEvent {
  readonly kind: 'mention' | 'direct-message';
  /** Slack's event id, which stays the same when Slack retries the delivery. */
  readonly id: string;
  readonly user: string;
  readonly channel: string;
  /** The message text, including Slack's markup. */
  readonly text: string;
  /** Undefined unless the message is a reply in a thread. */
  readonly threadTs: string | undefined;
}

export type SlackEvent = { readonly kind: 'home-opened'; readonly id: string; readonly user: string } | MessageEvent;

/** The subtypes of a new message from a person. Slack also sends edits, deletions and system notices as message events. */
const WRITTEN_SUBTYPES = ['', 'file_share', 'thread_broadcast'];
const SLACKBOT_USER = 'USLACKBOT';

/** Returns the event in a request of the Events API, or undefined if Muster does not answer it. It never answers a bot. */
export function parseSlackEvent(body: JsonObject): SlackEvent | undefined {
  const event = asObjectOrEmpty(body['event']);
  const [id, user] = [asString(body['event_id']), asString(event['user'])];
  if (body['type'] !== 'event_callback' || user === '') return undefined;
  if (event['type'] === 'app_home_opened')
    return event['tab'] === 'home' ? { kind: 'home-opened', id, user } : undefined;
  const isFromBot = Boolean(event['bot_id'] ?? event['bot_profile']) || user === SLACKBOT_USER;
  if (isFromBot || event['edited'] !== undefined || !WRITTEN_SUBTYPES.includes(asString(event['subtype'])))
    return undefined;
  const isDirect = event['type'] === 'message' && event['channel_type'] === 'im';
  if (!isDirect && event['type'] !== 'app_mention') return undefined;
  return {
    kind: isDirect ? 'direct-message' : 'mention',
    id,
    user,
    channel: asString(event['channel']),
    text: asString(event['text']),
    threadTs: asString(event['thread_ts']) || undefined,
  };
}

/**
 * Returns whether a signed body is JSON, which only events use. Never parse such a body as a form: it contains user
 * text that could inject `&user_id=`, and Slack's signature does not cover the content type.
 */
export const isJsonBody = (body: string): boolean => body.trimStart().startsWith('{');
