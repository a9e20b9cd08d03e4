import { printText, removeControlCharacters } from '../../client/layout.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { FILE_LIMITS } from '../../core/base/file-limits.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { isPlaceholderSlackId } from '../../core/base/placeholders.ts';
import { claimUniqueName, toConfigKey } from '../discover/names.ts';
import type { ApproverAnswer } from '../discover/write/write.ts';
import { UNNAMED_APPROVERS } from '../placeholders.ts';
import { type Prompt, promptUntilValid } from '../prompt.ts';
import { listAllItems, listSlackChannels, type SlackDirectoryEntry } from '../slack-ids.ts';
import { UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import type { InstalledSlackApp } from './secrets.ts';

const INVITATION_TIMEOUT_MS = 600_000;
const POLL_INTERVAL_MS = 3_000;

export const hasUnnamedApprovers = ({ people }: Config): boolean =>
  Object.values(people).every(
    ({ name, slack }) => UNNAMED_APPROVERS.includes(name) && slack.every(isPlaceholderSlackId),
  );

/** Waits until Muster is invited to a channel. Returns it, or undefined if Muster is in several. */
export async function waitForOnlyChannel(
  { timer }: SetupContext,
  { callSlack }: InstalledSlackApp,
  teamId: string,
): Promise<SlackDirectoryEntry | undefined> {
  const deadline_ms = timer.now_ms() + INVITATION_TIMEOUT_MS;
  for (let isFirst = true; timer.now_ms() < deadline_ms; isFirst = false) {
    const channels = await listSlackChannels(callSlack, teamId, 'users.conversations');
    if (channels.length > 0) return channels.length === 1 ? channels[0] : undefined;
    if (isFirst) printText('\nType /invite @Muster in the channel where it is to show operations.');
    await timer.sleep(POLL_INTERVAL_MS);
  }
  throw new SetupError(`Muster is in no channel: type /invite @Muster in one, ${RUN_AGAIN_HINT}`);
}

/** Each member writes their own name, so it must not be able to add or overwrite a line. */
const getName = ({ names: [handle, realName] }: SlackDirectoryEntry): string =>
  removeControlCharacters(String(realName ?? ''))
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, FILE_LIMITS.personNameLength) || String(handle);

/** Returns the same text for names that differ only in case, accents, punctuation or invisible characters. */
const toNameKey = (member: SlackDirectoryEntry): string =>
  getName(member)
    .normalize('NFKD')
    .replace(/[\u0300-\u036f\p{P}\p{Z}\p{Cf}]/gu, '')
    .toLowerCase();

/**
 * Lets the user pick the approvers among the channel's members. The answer is the only yes to both, so it takes
 * handles: a name proves no identity, and a mistyped number is another person.
 */
export async function pickApprovers(
  { config }: SetupContext,
  prompt: Prompt,
  { callSlack }: InstalledSlackApp,
  channel: SlackDirectoryEntry,
  members: readonly SlackDirectoryEntry[],
): Promise<readonly ApproverAnswer[]> {
  const listInChannel = async (): Promise<readonly SlackDirectoryEntry[]> => {
    const ids: readonly unknown[] = await listAllItems(callSlack, 'conversations.members', 'members', {
      channel: channel.id,
    });
    return members.filter(({ id }) => ids.includes(id));
  };
  const listed = await listInChannel();
  printText(`\nMuster will show operations in ${channel.label} (${channel.id}). Its full members:`);
  // Slack's clients show display names, so this list is the only place to read another member's handle.
  for (const one of listed) printText(`  ${one.label} (${one.id})  ${getName(one)}`);

  const quorum = config.approvals.promote.people;
  const picked = await promptUntilValid(
    () =>
      prompt(
        `Approvers in ${channel.label}, of whom any ${quorum} can move production (@handles or ids; three are better): `,
      ),
    // The user may just have added someone to the channel.
    async (text) => requireApprovers(text, await listInChannel(), quorum),
  );

  const keys = new Set<string>();
  return picked.map((one) => ({
    id: claimUniqueName(toConfigKey(one.label.slice(1)), keys),
    name: getName(one),
    slackUserIds: [one.id],
  }));
}

function requireApprovers(
  text: string,
  members: readonly SlackDirectoryEntry[],
  quorum: number,
): readonly SlackDirectoryEntry[] {
  const picked = new Set<SlackDirectoryEntry>();
  for (const word of text.match(/[^\s,]+/g) ?? []) {
    const handle = word.replace(/^@?/, '@').toLowerCase();
    const member = members.find(({ id }) => id === word) ?? members.find(({ label }) => label.toLowerCase() === handle);
    if (member === undefined)
      throw new UsageError(
        `'${word}' is no @handle of a full member of the channel: copy it from the list, or add them to the channel. For another channel, press Ctrl-C and add --channel NAME`,
      );
    picked.add(member);
  }

  const namesakes = [...groupBy([...picked], toNameKey).values()].find(({ length }) => length > 1);
  if (namesakes !== undefined)
    throw new UsageError(
      `${namesakes.map(({ label }) => label).join(' and ')} have the same name, and one person must not have two votes: pick one. Add a namesake to the file later`,
    );
  if (picked.size < quorum) throw new UsageError(`a promote needs ${quorum} approvers: name at least that many`);
  return [...picked];
}
