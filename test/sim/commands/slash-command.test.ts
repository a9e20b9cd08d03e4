import { beforeAll, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { getDeployedFunctionName, getRunbookBucketName } from '../../../core/base/names.ts';
import { COMMANDS } from '../../../core/slack/commands.ts';
import { BO, promoteByTwo, runningOperation, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import { showsDefaultCommand } from '../../../sandbox/rehearsal/invariants/own-command.ts';
import { PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import { playScenario } from '../runs.ts';
import { type Stage, setStage } from '../world.ts';

const renamed = (config: Config): Config => ({ ...config, slack: { ...config.slack, command: '/outage' } });

let stage: Stage;
/** Whatever anybody saw in Slack: messages, dialogs, files and answers to one person. */
const seen: string[] = [];
beforeAll(async () => {
  stage = await setStage('slash-command', renamed);
  stage.world.slack.workspace.onChange((change) => {
    const text = JSON.stringify(change);
    // People type /dr here, and Slack repeats it.
    if (!text.includes('"fromApp":false')) seen.push(text);
  });
});

const named = (texts: readonly string[]): readonly string[] => texts.filter(showsDefaultCommand);

test('with a custom slash command, no message about a move mentions /dr', {
  tags: 'core',
  timeout: 600_000,
}, async () => {
  const { world, play, pass, script } = stage;
  world.lose('us-east-1');
  await play(() => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }));
  await play(() => watchFor(world, 'the end', () => runningOperation(world) === undefined));
  world.wake('us-east-1');
  await pass(600);
  await play(() => world.client.command(BO, stage.config.slack.channel, '/outage status shop'));
  await pass(10);
  expect(named(seen)).toEqual([]);
  expect(seen.join('\n')).toContain('/outage failback shop');
  const files = [...world.slack.workspace.files.values()].map(({ content }) => new TextDecoder().decode(content));
  expect(files).not.toEqual([]);
  expect(named(files)).toEqual([]);
});

test('pages to on-call engineers use the custom slash command instead of /dr', { timeout: 600_000 }, async () => {
  const played = PROMOTE_SCENARIOS.find(({ name }) => name === 'noticed-by-the-watch');
  if (played === undefined) throw new Error('there is no such scenario');
  const { world } = await playScenario({ ...played, config: renamed }, '1');
  const pages = world.services.sns.published().map((page) => JSON.stringify(page));
  expect(pages.join('\n')).toContain('/outage promote shop');
  expect(named(pages)).toEqual([]);
});

test('with a custom slash command, no reply mentions /dr, in Slack or in a terminal’s JSON', {
  timeout: 600_000,
}, async () => {
  const { world, play, config } = stage;
  const bo = new TerminalUser(world, config.people['bo']?.aws?.[0] ?? '');
  const typed = COMMANDS.flatMap(({ name }) => [name, `${name} shop`, `${name} shp`, `help ${name}`]);
  for (const line of [...typed, 'status shop details', 'lock shop a freeze', 'may-deploy shop', 'nonsense']) {
    await play(async () => {
      await world.client.command(BO, config.slack.channel, `/outage ${line}`);
      await world.clock.sleep(5_000);
    });
    const said = await play(() => bo.type(line, { json: true }));
    expect(named([said.out, said.err]), line).toEqual([]);
  }
  expect(named(seen)).toEqual([]);
  const inTerminal = await play(() => bo.type('status shop details'));
  expect(inTerminal.out).not.toContain('/outage');
});

test('with a custom slash command, no exported runbook mentions /dr', async () => {
  const { world, play } = stage;
  const { region } = world.deployment;
  await play(() => world.lambda.invoke(region, getDeployedFunctionName('archive'), {}));
  const bucket = getRunbookBucketName(ACCOUNT, region);
  const files = world.services.s3
    .keys(bucket)
    .map((key) => new TextDecoder().decode(world.services.s3.read(bucket, key)));
  expect(files.join('\n')).toContain('/outage promote shop');
  expect(named(files)).toEqual([]);
});
