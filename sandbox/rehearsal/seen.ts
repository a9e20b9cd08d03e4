import type { RefusalCode } from '../../core/base/refusals.ts';
import { CONFIRM_MODAL } from '../../core/slack/inbound.ts';
import { REFUSAL_MODAL } from '../../core/slack/messages/view.ts';
import { type Json, objectsOf, stringOf } from '../../simulator/slack/json.ts';
import type { Message, View } from '../../simulator/slack/model.ts';
import { renderMessage } from '../../simulator/slack/render.ts';

/** What people of a rehearsal wait for: by the ids of messages and dialogs, so that every text may be reworded. */

/**
 * The state that an operation's Slack message shows, as encoded in its first block's id
 * (core/slack/messages/message-state.ts).
 */
export interface Shown {
  readonly operation: string;
  readonly phase: string;
  /** The decision, or the outcome. */
  readonly what?: string;
  readonly round: number;
  /** Approvals that are still needed, where people are asked for them. */
  readonly missing?: number;
  /** When the message was rendered, in Unix seconds. */
  readonly at_s: number;
  /** One letter for each step's status icon, in step order. Missing if the message shows no steps. */
  readonly steps?: string;
}

/** Returns undefined if the message belongs to no operation. */
export function shownBy({ blocks }: Message): Shown | undefined {
  const id = stringOf(blocks[0] ?? {}, 'block_id') ?? '';
  return id.startsWith('{') ? (JSON.parse(id) as Shown) : undefined;
}

export const isAskedAgain = (message: Message): boolean => {
  const shown = shownBy(message);
  return shown?.phase === 'asking' && shown.round > 1;
};

const hasButton =
  (...ids: readonly string[]) =>
  (block: Json): boolean =>
    objectsOf(block, 'elements').some((one) => ids.includes(stringOf(one, 'action_id') ?? ''));

/** Matches a message that has this button. */
export const offers =
  (button: string) =>
  ({ blocks }: Message): boolean =>
    blocks.some(hasButton(button));

/** Returns the text above the buttons of a decision, or undefined if the message has none. */
export function aboveDecision(message: Message): string | undefined {
  const at = message.blocks.findIndex(hasButton('approve', 'retry'));
  return at < 0 ? undefined : renderMessage({ ...message, blocks: message.blocks.slice(0, at), files: [] });
}

const idsIn = ({ content }: View): Json => JSON.parse(stringOf(content, 'private_metadata') || '{}');

/** Matches a dialog that has this input field. */
export const hasField =
  (id: string) =>
  ({ content }: View): boolean =>
    objectsOf(content, 'blocks').some((block) => block['type'] === 'input' && block['block_id'] === id);

/** Matches the confirmation dialog of Approve or Retry. */
export const confirms =
  (choice: 'approve' | 'retry') =>
  (view: View): boolean =>
    view.content['callback_id'] === CONFIRM_MODAL && idsIn(view)['kind'] === choice;

/** Matches any dialog other than the initial loading placeholder. */
export const isLoaded = ({ content }: View): boolean => content['callback_id'] !== 'loading';

/** Matches a command's dialog that shows no plan yet, because Muster is checking home again. */
export const isChecking = (view: View): boolean => idsIn(view)['isChecking'] === true;

export const isRefusal = ({ content }: View): boolean => content['callback_id'] === REFUSAL_MODAL;

/** Returns the code of a dialog's refusal, or undefined if it refuses nothing. */
export const refusalIn = (view: View): string | undefined =>
  isRefusal(view) ? stringOf(idsIn(view), 'code') : undefined;

export const refuses =
  (code: RefusalCode) =>
  (view: View): boolean =>
    refusalIn(view) === code;

/** Matches the response to a duplicate request: the open request's approval dialog, or the `already-running` refusal. */
export const showsOpenRequest = (view: View): boolean => confirms('approve')(view) || refuses('already-running')(view);
