import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { readConfig } from '../../../cli/config-file.ts';
import { formatPersonPlaceholder, SLACK_ID_PLACEHOLDERS, UNNAMED_APPROVERS } from '../../../cli/placeholders.ts';
import { PromptCancelled } from '../../../cli/prompt.ts';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { nameApprovers, resolvePlaceholderIds } from '../../../cli/setup/ids.ts';
import type { InstalledSlackApp } from '../../../cli/setup/secrets.ts';
import { ROOT } from '../../contract/sources.ts';

const { applications } = parse(readFileSync(join(ROOT, 'muster.yaml'), 'utf8'));
const toId = (handle: string): string => `U0${handle.toUpperCase().replace(/\W/g, '')}`;
const member = (name: string, real_name: string, more: object = {}) => ({
  id: toId(name),
  team_id: 'T0TEAM',
  name,
  profile: { real_name },
  ...more,
});
const MEMBERS = [
  member('ana', 'Ana Souza'),
  member('bo', 'Bo Larsen'),
  member('maud', 'Maud Ferry'),
  member('guest', 'A Guest', { is_restricted: true }),
  member('bot', 'A Bot', { is_bot: true }),
  member('gone', 'Has Left', { deleted: true }),
  member('partner', 'A Partner', { team_id: 'T0OTHER' }),
];
const OUTSIDER = member('chen', 'Chen Wei');
const [INCIDENT, RANDOM] = [
  { id: 'C0INCIDENT', name: 'incident' },
  { id: 'C0RANDOM', name: 'random' },
];

/** A draft and a workspace. The person gives the answers in turn, and then leaves. */
async function openDraft(answers: (string | (() => string))[], channel: string = SLACK_ID_PLACEHOLDERS.channel) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-people-'));
  const configFile = join(folder, 'muster.yaml');
  const people = UNNAMED_APPROVERS.map((name, index) => [
    `p${index}`,
    { name, slack: [formatPersonPlaceholder(index + 1)], approver: true },
  ]);
  const slackIds = { team_id: SLACK_ID_PLACEHOLDERS.team, app_id: SLACK_ID_PLACEHOLDERS.app, channel };
  const draft = stringify({ version: 1, slack: slackIds, people: Object.fromEntries(people), applications });
  writeFileSync(configFile, draft);

  const lines: string[] = [];
  for (const level of ['log', 'error'] as const)
    vi.spyOn(console, level).mockImplementation((text) => lines.push(text));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });

  const workspace = { inChannel: [...MEMBERS], joined: [INCIDENT], now_ms: 0, onWait: (): unknown => undefined };
  const methods: string[] = [];
  const callSlack = async (method: string) => {
    methods.push(method);
    const members =
      method === 'users.list'
        ? [...new Set([...workspace.inChannel, OUTSIDER])]
        : workspace.inChannel.map(({ id }) => id);
    return {
      ok: true,
      body: { members, channels: method === 'users.conversations' ? workspace.joined : [INCIDENT, RANDOM] },
    };
  };
  const slack = { callSlack, teamId: 'T0TEAM', appId: 'A0APP' } as unknown as InstalledSlackApp;

  const questions: string[] = [];
  const prompt = async (question: string): Promise<string> => {
    questions.push(question);
    const answer = answers.shift();
    if (answer === undefined) throw new PromptCancelled();
    return typeof answer === 'string' ? answer : answer();
  };
  const sleep = async (delay_ms: number): Promise<void> => {
    workspace.now_ms += delay_ms;
    workspace.onWait();
  };
  const context = {
    configFile,
    config: await readConfig(configFile),
    flags: {},
    prompt,
    timer: { now_ms: () => workspace.now_ms, sleep },
  };
  const read = (): string => readFileSync(configFile, 'utf8');

  return {
    workspace,
    methods,
    questions,
    slack,
    draft,
    configFile,
    read,
    run: (more: Partial<SetupContext> = {}) => nameApprovers({ ...context, ...more } as SetupContext, slack),
    said: () => lines.join('\n'),
  };
}

test('the invitation chooses the channel, and one question picks the approvers', async () => {
  const { workspace, run, read, said, questions, methods } = await openDraft(['@Ana, U0BO @ana']);
  workspace.joined = [];
  workspace.onWait = () => workspace.now_ms > 5_000 && workspace.joined.push(INCIDENT);
  await run();

  expect(said().match(/\/invite @Muster/g)).toHaveLength(1);
  expect(questions).toEqual([expect.stringContaining('#incident')]);
  expect(methods).not.toContain('conversations.list');
  expect(parse(read()).slack.channel).toBe('C0INCIDENT');
  expect(parse(read()).people).toEqual({
    ana: { name: 'Ana Souza', slack: ['U0ANA'], approver: true },
    bo: { name: 'Bo Larsen', slack: ['U0BO'], approver: true },
  });
});

test.each([
  '1 2',
  '@ana 3',
  '@ana Larsen',
  '@ana @Bo-Larsen',
  '@ana @chen',
  '@ana @guest',
  '@ana @bot',
  '@ana @gone',
  '@ana @partner',
])('"%s" picks no one, because it takes handles of the channel’s full members', async (answer) => {
  const { run, read, draft, said } = await openDraft([answer]);
  await expect(run()).rejects.toThrow(PromptCancelled);
  expect(said()).toContain('is no @handle of a full member');
  expect(read()).toBe(draft);
});

test('the last of 45 members is listed, and a handle needs no @', async () => {
  const { workspace, run, read, said } = await openDraft(['m41 @m45']);
  workspace.inChannel = Array.from({ length: 45 }, (_, index) => member(`m${index + 1}`, `Member ${index + 1}`));
  await run();
  expect(said().match(/^ {2}@m\d+ \(U0M\d+\) {2}Member/gm)).toHaveLength(45);
  expect(Object.keys(parse(read()).people)).toEqual(['m41', 'm45']);
});

test('a handle that looks like another member’s id does not take their place', async () => {
  const { workspace, run, read } = await openDraft(['@ana U0BO']);
  workspace.inChannel.unshift(member('u0bo', 'Eve'));
  await run();
  expect(Object.keys(parse(read()).people)).toEqual(['ana', 'bo']);
});

test.each(['', '@ana', '@ana @ana', '@ana U0ANA'])('"%s" is too few approvers', async (answer) => {
  const { run, said } = await openDraft([answer]);
  await expect(run()).rejects.toThrow(PromptCancelled);
  expect(said()).toContain('a promote needs 2 approvers');
});

test.each(['Maud Ferry', 'maud  FERRY ', 'Maud.Ferry', 'Máud Ferry', 'Ma\u200bud Ferry', 'Maud\nFerry'])(
  'a second account that is called %j gives Maud Ferry no second vote',
  async (name) => {
    const { workspace, run, read, said } = await openDraft(['@maud @ana @maud2', '@maud @ana']);
    workspace.inChannel.push(member('maud2', name));
    await run();
    expect(said()).toContain('@maud and @maud2 have the same name');
    expect(Object.keys(parse(read()).people)).toEqual(['maud', 'ana']);
  },
);

test.each([
  ['Eve\n  @ana (U0ANA)\u001b[2K', 'Eve @ana (U0ANA) [2K'],
  ['Eve", slack: [U0X] } #', 'Eve", slack: [U0X] } #'],
  ['\u0007 ', 'eve'],
  ['E'.repeat(300), expect.stringMatching(/^E+$/)],
])('the name %j adds no line to the list or the file', async (name, written) => {
  const { workspace, run, read, said } = await openDraft(['@eve @bo']);
  workspace.inChannel.push(member('eve', name));
  await run();
  expect(said().match(/^ +@ana/gm)).toHaveLength(1);
  expect(said()).not.toContain('\u001b');
  expect(parse(read()).people.eve).toEqual({ name: written, slack: ['U0EVE'], approver: true });
});

test('someone who joins the channel during the question can be picked', async () => {
  const join = (): string => {
    workspace.inChannel.push(OUTSIDER);
    return '@ana @chen';
  };
  const { workspace, run, read } = await openDraft(['@ana @chen', join]);
  await run();
  expect(Object.keys(parse(read()).people)).toEqual(['ana', 'chen']);
});

test('with Muster in several channels, the user names one', async () => {
  const { workspace, run, read, questions } = await openDraft(['random', 'y', '@ana @bo']);
  workspace.joined.push(RANDOM);
  await run();
  expect(questions.at(-1)).toContain('#random');
  expect(parse(read()).slack.channel).toBe('C0RANDOM');
});

test('--channel beats the invitation, and is not called unused', async () => {
  const { run, read, said, slack } = await openDraft(['y', '@ana @bo']);
  await resolvePlaceholderIds(await run({ flags: { channel: 'random' } }), slack);
  expect(parse(read()).slack.channel).toBe('C0RANDOM');
  expect(said()).not.toContain('not used');
});

test('a channel that the team wrote into the draft stays', async () => {
  const { run, read } = await openDraft(['y', '@ana @bo'], 'C0RANDOM');
  await run();
  expect(parse(read())).toMatchObject({ slack: { channel: 'C0RANDOM' }, people: { ana: {} } });
});

test('people who were written into the file meanwhile are not overwritten', async () => {
  const edit = (): string => {
    writeFileSync(configFile, draft.replace('First approver', 'Dana'));
    return '@ana @bo';
  };
  const { run, read, configFile, draft } = await openDraft([edit]);
  await expect(run()).rejects.toThrow('edited meanwhile');
  expect(read()).toContain('Dana');
});

test('the wait for the invitation ends, and does not begin without a terminal', async () => {
  const { workspace, run } = await openDraft([]);
  workspace.joined = [];
  await expect(run({ prompt: undefined })).rejects.toThrow('there is no terminal');
  expect(workspace.now_ms).toBe(0);
  await expect(run()).rejects.toThrow('Muster is in no channel');
});
