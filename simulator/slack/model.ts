import type { Json } from './json.ts';

export interface SlackUser {
  readonly id: string;
  readonly name: string;
  readonly realName?: string;
  readonly email?: string;
  /** IANA name, `Europe/Berlin`. */
  readonly tz?: string;
  /** The user's own team; another team than the workspace's for people of Slack Connect or of the same organisation. */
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
  /** What administrators forbid here, as the error of a message that breaks the rule. */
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
  /** The one that the workspace belongs to. */
  readonly organisation?: Organisation;
  readonly plan: 'free' | 'paid';
  readonly appId: string;
  readonly botId: string;
  readonly botUserId: string;
  readonly botToken: string;
  readonly scopes: readonly string[];
  readonly signingSecret: string;
  /** With their slash: `/dr`. */
  readonly commands: readonly string[];
  /** The manifest's `should_escape` of the slash commands. */
  readonly shouldEscape: boolean;
  /** The manifest's `bot_events`. Left out: none. */
  readonly botEvents?: readonly BotEvent[];
  /** The manifest's `home_tab_enabled`. Left out: true. */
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
  /** The only user who sees it; undefined for an ordinary message. */
  readonly ephemeralFor?: string;
  /** The app's own id of the message: one that has it is posted once. */
  readonly clientId?: string;
  /** A reply that the channel shows as well. */
  readonly broadcast: boolean;
  readonly files: readonly StoredFile[];
  readonly deleted: boolean;
  /** Oldest first; the last is what is shown. */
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
  /** The person who has it on the screen. */
  readonly user: string;
  readonly type: 'modal' | 'home';
  /** As the app gave it, with the ids filled in that it left out. */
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
