/**
 * Channel flags that block posting, each with the error that Slack then returns
 * (https://docs.slack.dev/reference/objects/conversation-object).
 */
const POST_BLOCKING_FLAGS = [
  { flag: 'is_archived', code: 'is_archived', stateText: 'is archived' },
  { flag: 'is_frozen', code: 'is_inactive', stateText: 'is frozen' },
  { flag: 'is_read_only', code: 'restricted_action_read_only_channel', stateText: 'is read-only' },
  { flag: 'is_thread_only', code: 'restricted_action_thread_only_channel', stateText: 'takes only replies' },
  {
    flag: 'is_non_threadable',
    code: 'restricted_action_non_threadable_channel',
    stateText: 'takes no replies in threads',
  },
] as const;

/** Returns why Slack would reject Muster's messages in this channel, or undefined if no blocking flag is set. */
export const findChannelRefusal = (
  channel: Readonly<Record<string, unknown>>,
): { readonly code: string; readonly stateText: string } | undefined =>
  POST_BLOCKING_FLAGS.find(({ flag }) => channel[flag] === true);
