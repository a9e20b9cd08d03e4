import { isDeepStrictEqual } from 'node:util';
import { printText } from '../../client/layout.ts';
import { isPlaceholderSlackId } from '../../core/base/placeholders.ts';
import { findIneligibilityReason, parseSlackAccount } from '../../core/base/slack-account.ts';
import { readTextFile } from '../../infra/user-file.ts';
import { readConfig } from '../config-file.ts';
import { writeWholeFile } from '../files.ts';
import { type ConfiguredSlackId, findPlaceholderSlackIds, formatSlackIdKey } from '../placeholders.ts';
import { promptUntilValid, promptYesOrNo } from '../prompt.ts';
import { findSlackEntries, listActiveHumanMembers, listSlackChannels, type SlackDirectoryEntry } from '../slack-ids.ts';
import { UsageError } from '../usage.ts';
import { RUN_AGAIN_HINT, requirePrompt, type SetupContext, SetupError } from './context.ts';
import { applyEdits, replacePeople } from './edit-config.ts';
import { hasUnnamedApprovers, pickApprovers, waitForOnlyChannel } from './people.ts';
import type { InstalledSlackApp } from './secrets.ts';

/** Looks up the Slack id for each placeholder in the file. Throws UsageError if one cannot be resolved. */
export async function resolvePlaceholderIds(
  context: SetupContext,
  slack: InstalledSlackApp,
): Promise<readonly ConfiguredSlackId[]> {
  const { config, configFile, flags } = context;
  if (flags.channel !== undefined && !isPlaceholderSlackId(config.slack.channel))
    printText(
      `--channel is not used: ${configFile} names the channel ${config.slack.channel}, and only you change that.`,
    );
  const teamId = slack.teamId ?? config.slack.team_id;
  const resolvedIds: ConfiguredSlackId[] = [];
  let members: readonly SlackDirectoryEntry[] | undefined;
  for (const placeholder of findPlaceholderSlackIds(config)) {
    const { keyPath } = placeholder;
    const key = formatSlackIdKey(placeholder);
    const person = keyPath[0] === 'people' ? config.people[String(keyPath[1])] : undefined;
    if (person !== undefined) {
      members ??= await listEligibleMembers(slack, teamId);
      const takenIds = [
        ...person.slack,
        ...resolvedIds.filter((configId) => formatSlackIdKey(configId) === key).map(({ id }) => id),
      ];
      const candidates = members.filter(({ id }) => !takenIds.includes(id) || id === placeholder.id);
      resolvedIds.push({ keyPath, id: (await resolvePerson(context, person.name, key, candidates)).id });
    } else if (key === 'slack.team_id' && slack.teamId !== undefined) resolvedIds.push({ keyPath, id: slack.teamId });
    else if (key === 'slack.app_id') resolvedIds.push({ keyPath, id: slack.appId });
    else if (key === 'slack.channel')
      resolvedIds.push({ keyPath, id: (await resolveChannel(context, slack, teamId)).id });
    else throw new UsageError(`${key} is a placeholder that setup cannot look up: write the id into ${configFile}`);
  }
  return resolvedIds;
}

const listEligibleMembers = async ({ callSlack, organisationId }: InstalledSlackApp, teamId: string) =>
  (await listActiveHumanMembers(callSlack, teamId)).filter(
    ({ id, rawItem }) => findIneligibilityReason(parseSlackAccount(id, rawItem, organisationId), teamId) === undefined,
  );

/** Writes the channel to which Muster is invited, and the approvers that the user picks there, into a draft without any. */
export async function nameApprovers(context: SetupContext, slack: InstalledSlackApp): Promise<SetupContext> {
  const { config, configFile, flags } = context;
  if (!hasUnnamedApprovers(config)) return context;
  const prompt = requirePrompt(context, `write the approvers under people in ${configFile}`);
  const teamId = slack.teamId ?? config.slack.team_id;

  const named = isPlaceholderSlackId(config.slack.channel) ? flags.channel : config.slack.channel;
  const invited = named === undefined ? await waitForOnlyChannel(context, slack, teamId) : undefined;
  const channel = invited ?? (await resolveChannel(context, slack, teamId, named));
  const people = await pickApprovers(context, prompt, slack, channel, await listEligibleMembers(slack, teamId));

  if (!isDeepStrictEqual((await readConfig(configFile)).people, config.people))
    throw new SetupError(`the people in ${configFile} were edited meanwhile, and stay: check them, ${RUN_AGAIN_HINT}`);
  const { text } = applyEdits(readTextFile(configFile), [], [{ keyPath: ['slack', 'channel'], id: channel.id }]);
  await writeWholeFile(configFile, replacePeople(text, people), true);
  printText(`Approvers: ${people.map(({ name }) => name).join(', ')}.`);

  const { channel: _, ...unusedFlags } = flags;
  return { ...context, config: await readConfig(configFile), flags: named === flags.channel ? unusedFlags : flags };
}

async function resolveChannel(
  context: SetupContext,
  { callSlack }: InstalledSlackApp,
  teamId: string,
  named = context.flags.channel,
): Promise<SlackDirectoryEntry> {
  const findAndConfirm = async (text: string): Promise<SlackDirectoryEntry> => {
    // List the channels on every attempt: the user may just have created the channel or invited Muster.
    const channels = await listSlackChannels(callSlack, teamId);
    const matches = findSlackEntries(channels, text);
    const fix = 'check the name. A private channel is found only after the invitation: type /invite @Muster in it';
    if (matches.length === 0) throw new UsageError(`Slack shows Muster no channel '${text}': ${fix}`);
    return confirmMatch(context, 'the channel', matches, 'give its id to --channel');
  };
  if (named !== undefined) return findAndConfirm(named);
  const prompt = requirePrompt(context, 'name the channel with --channel NAME');
  return promptUntilValid(() => prompt('Channel for operations (name or link): '), findAndConfirm);
}

async function resolvePerson(
  context: SetupContext,
  name: string,
  configKey: string,
  members: readonly SlackDirectoryEntry[],
) {
  const { prompt, flags, configFile } = context;
  const shouldPrompt = prompt !== undefined && flags.yes !== true;
  const fix = shouldPrompt ? 'name the right account' : `write the right id as ${configKey} into ${configFile}`;
  const findAndConfirm = (text: string): Promise<SlackDirectoryEntry> => {
    const matches = findSlackEntries(members, text);
    const notFoundText = `no full member of the workspace is called '${text}' (guests and deactivated accounts cannot approve)`;
    if (matches.length === 0) throw new UsageError(`${notFoundText}: ${fix}`);
    return confirmMatch(context, name, matches, fix);
  };
  if (!shouldPrompt) return findAndConfirm(name);
  const untriedNames = [name];
  return promptUntilValid(
    async () => untriedNames.pop() ?? prompt(`Handle, id or profile link of ${name}: `),
    findAndConfirm,
  );
}

/** Asks the user to confirm a match, because a Slack name proves no identity, and approvers can move production. */
async function confirmMatch(
  context: SetupContext,
  subject: string,
  matches: readonly SlackDirectoryEntry[],
  fix: string,
): Promise<SlackDirectoryEntry> {
  const [first, second] = matches;
  const matchesText = matches.map(({ id, label }) => `${label} (${id})`).join(', ');
  if (first === undefined || second !== undefined) throw new UsageError(`${subject} could be ${matchesText}: ${fix}`);
  if (context.flags.yes === true) printText(`Found ${subject}: ${matchesText}.`);
  else {
    const prompt = requirePrompt(context, `add --yes to accept ${matchesText} as ${subject}`);
    if (!(await promptYesOrNo(prompt, `Is ${subject} ${matchesText}?`)))
      throw new UsageError(`${matchesText} is not ${subject}: ${fix}`);
  }
  return first;
}
