import { NOTHING_NEEDED_TEXT } from '../../../core/slack/messages/left-to-do.ts';
import { type MessageClaims, readMessageClaims } from '../../../core/wording/claims.ts';
import { type Json, wordsOf } from '../../../simulator/slack/json.ts';
import type { Message } from '../../../simulator/slack/model.ts';
import { shownBy } from '../../rehearsal/seen.ts';
import type { World } from '../../world/world.ts';
import { type LossEstimate, listLossEstimates } from './estimate-texts.ts';

/** A post or an edit in Slack. */
export interface Posted {
  readonly at_ms: number;
  /** The same for all edits of one message. */
  readonly id: string;
  readonly isNew: boolean;
  /** People see it without opening a thread. */
  readonly isInChannel: boolean;
  /** The id of the operation that the message belongs to. `hasEnded` says whether the message shows it as ended. */
  readonly operation: string | undefined;
  readonly hasEnded: boolean;
  /** The facts that the message states about the application. Empty if the message is about another application. */
  readonly claims: MessageClaims;
  /** The message names a failed test write. Such a doubt makes no claim about users. */
  readonly doubtsWrites?: boolean;
  /** The region in which the message places a partner's database, as the cause of failed test writes. */
  readonly partnerDatabaseRegion?: string | undefined;
  readonly saysNothingIsNeeded?: boolean;
  readonly lossEstimates?: readonly LossEstimate[];
}

export function readPost(world: World, message: Message, application: string): Posted {
  const shown = shownBy(message);
  const text = JSON.stringify(message.blocks);
  return {
    at_ms: world.clock.now_ms(),
    id: `${message.channel}/${message.ts}`,
    isNew: message.revisions.length === 1,
    isInChannel: message.thread_ts === undefined || message.broadcast,
    operation: shown?.operation,
    hasEnded: shown?.phase === 'ended',
    doubtsWrites: /test writes? gets? |cannot tell whether users can write.*test write: /s.test(text),
    partnerDatabaseRegion: new RegExp(`the database of \\S+ is in (\\S+), and ${application} runs`).exec(text)?.[1],
    saysNothingIsNeeded: text.includes(NOTHING_NEEDED_TEXT),
    lossEstimates: listLossEstimates(`${message.text} ${text}`),
    claims:
      readRowClaims(message.blocks, application) ??
      readListReplyClaims(world, message, application) ??
      (findApplication(world, message) === application ? readMessageClaims(message.blocks) : {}),
  };
}

/** Returns the claims of the row that names the application, or undefined if the message is no list. */
export function readRowClaims(blocks: readonly Json[], application: string): MessageClaims | undefined {
  const rows = blocks.filter((block) => readMessageClaims([block]).rowOf !== undefined);
  if (rows.length === 0) return undefined;
  const listNames = (row: Json): readonly string[] =>
    /^(?:\*.*?:\* )?([^:\n]*)/.exec(wordsOf(row['text']) ?? '')?.[1]?.split(', ') ?? [];
  return readMessageClaims(rows.filter((row) => listNames(row).includes(application)));
}

/** A list's reply in the channel has no blocks. It repeats the list's rows for the applications that it names. */
function readListReplyClaims(world: World, reply: Message, application: string): MessageClaims | undefined {
  const { broadcast, channel, text, thread_ts } = reply;
  if (!broadcast || thread_ts === undefined || !text.match(/[\w-]+/g)?.includes(application)) return undefined;
  return readRowClaims(world.slack.workspace.messages.find(channel, thread_ts)?.blocks ?? [], application);
}

/** A message that belongs to no operation is about the application that it names first. */
function findApplication(world: World, message: Message): string | undefined {
  const names = world.applications.map(({ name }) => name);
  if (names.length === 1) return names[0];
  const operation = world.operation(shownBy(message)?.operation ?? '');
  return operation?.application ?? message.text.match(/[\w-]+/g)?.find((word) => names.includes(word));
}
