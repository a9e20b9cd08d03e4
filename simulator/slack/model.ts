import type { Json } from './json.ts';

export interface SlackUser {
  readonly id: string;
  readonly name: string;
  readonly realName?: string;
  readonly email?: string;
  /** The user's IANA time zone, such as `Europe/Berlin`. */
  readonly tz?: string;
  /** The user's home team. It differs from the workspace's for users from Slack Connect or a sibling workspace. */
  readonly teamId?: string;
  readonly deleted?: boolean;
  readonly isBot?: boolean;
  readonly isRestricted?: boolean;
  readonly isUltraRestricted?: boolean;
  readonly isStranger?: boolean;
}

export interface SlackChannel {
  readonly id: string;
  readonly name: string;
  readonly kind: 'public' | 'private' | 'im';
  /** User ids, the bot's among them when it was invited. */
  readonly members: readonly string[];
  readonly isArchived?: boolean;
  /** A posting restriction that administrators have set, given as the error code that a forbidden message gets. */
  readonly restriction?: Restriction;
}

/** https://docs.slack.dev/reference/methods/chat.postMessage#errors */
type Restriction =
  | 'restricted_action'
  | 'restricted_action_read_only_channel'
  | 'restricted_action_thread_only_channel'
  | 'restricted_action_non_threadable_channel'
  | 'restricted_action_thread_locked'
  | 'ekm_access_denied';

/** An Enterprise organisation: several workspaces, between which people and their accounts are shared. */
interface Organisation {
  readonly id: string;
  readonly name: string;
  /** The app is installed in all of its workspaces, with one token. */
  readonly hasApp?: boolean;
}

export interface UserGroup {
  readonly id: string;
  readonly handle: string;
  readonly name: string;
  readonly users: readonly string[];
}

export type BotEvent = 'app_home_opened' | 'app_mention' | 'message.im';

/** Everything about a workspace that its administrators and the app's manifest decide. */
export interface WorkspaceSpec {
  readonly teamId: string;
  readonly teamDomain: string;
  /** The Enterprise Grid organisation that the workspace belongs to. */
  readonly organisation?: Organisation;
  readonly plan: 'free' | 'paid';
  readonly appId: string;
  readonly botId: string;
  readonly botUserId: string;
  readonly botToken: string;
  readonly scopes: readonly string[];
  readonly signingSecret: string;
  /** The app's slash commands, including the slash: `/dr`. */
  readonly commands: readonly string[];
  /** The manifest's `should_escape` of the slash commands. */
  readonly shouldEscape: boolean;
  /** The manifest's `bot_events`. Defaults to none. */
  readonly botEvents?: readonly BotEvent[];
  /** The manifest's `home_tab_enabled`. Defaults to true. */
  readonly hasHomeTab?: boolean;
  readonly users: readonly SlackUser[];
  readonly channels: readonly SlackChannel[];
  readonly userGroups: readonly UserGroup[];
  /** Whether chat.update takes `plan` and `task_card` blocks: not confirmed for the real Slack. */
  readonly progressBlocksInUpdate: boolean;
}

/** One state of a message, with the instant it began. */
interface Revision {
  readonly at_ms: number;
  readonly text: string;
  readonly blocks: readonly Json[];
  /** The name of the caller that wrote it, such as `muster-notify`. */
  readonly by: string;
  readonly deleted: boolean;
}

export interface Message {
  readonly channel: string;
  readonly ts: string;
  readonly thread_ts?: string;
  /** Author's user id. */
  readonly user: string;
  readonly fromApp: boolean;
  readonly text: string;
  readonly blocks: readonly Json[];
  /** The only user who sees this ephemeral message. Undefined for an ordinary message. */
  readonly ephemeralFor?: string;
  /** The idempotency key that the app gave the message. A repeated post with the same key creates no duplicate. */
  readonly clientId?: string;
  /** True for a thread reply that is also shown in the channel. */
  readonly broadcast: boolean;
  readonly files: readonly StoredFile[];
  readonly deleted: boolean;
  /** The message's versions, oldest first. Slack shows the last one. */
  readonly revisions: readonly Revision[];
}

export interface StoredFile {
  readonly id: string;
  readonly name: string;
  readonly title: string;
  readonly content: Uint8Array;
}

/** The input of a person, by block id and action id. */
export type Draft = Readonly<Record<string, Readonly<Record<string, Json>>>>;

export interface View {
  readonly id: string;
  /** The ID of the user who has the view open. */
  readonly user: string;
  readonly type: 'modal' | 'home';
  /** The view as the app sent it, with any missing block and action IDs filled in. */
  readonly content: Json;
  readonly hash: string;
  readonly rootViewId: string;
  readonly previousViewId: string | null;
  readonly draft: Draft;
  /** Field errors of the last submission, by block id. */
  readonly errors: Readonly<Record<string, string>>;
}

/** A notice from Slack itself, not from the app: a timeout, a warning triangle. */
export interface Notice {
  readonly at_ms: number;
  readonly user: string;
  /** Slack's code (`operation_timeout`, `dispatch_failed`) or `slackbot` for its own advice. */
  readonly code: string;
  readonly text: string;
}

export type Change =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'view'; readonly user: string; readonly viewId: string }
  | { readonly kind: 'notice'; readonly notice: Notice }
  | { readonly kind: 'pins'; readonly channel: string };

/** One call of the Web API as Slack saw it. */
export interface CallRecord {
  readonly at_ms: number;
  readonly method: string;
  readonly caller: string;
  /** `ok`, or Slack's error code. */
  readonly result: string;
}
