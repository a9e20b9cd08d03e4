import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type CliWorld, openCliWorld } from './world.ts';

const url = 'https://abc123.lambda-url.us-west-2.on.aws/';
const DEFAULT = /(?<![\w/.-])\/dr(?![\w/-])/;

let cli: CliWorld;
beforeAll(async () => {
  cli = await openCliWorld((config) => ({ ...config, slack: { ...config.slack, command: '/outage' } }));
  await writeFile(join(cli.folder, 'muster.yaml'), cli.yaml);
});
afterAll(() => cli.close());

const commandOf = (out: string): string => JSON.parse(out).features.slash_commands[0].command;

test('muster manifest takes the slash command from muster.yaml unless --command overrides it', async () => {
  const manifest = (...more: string[]) => cli.muster(['manifest', '--url', url, '--json', ...more]);
  expect(commandOf((await manifest()).out)).toBe('/outage');
  expect(commandOf((await manifest('--command', '/flag')).out)).toBe('/flag');
});

test.each([
  ['an app that does not exist yet', 'slack:\n  command: /early\n  app_id:\n', '/early'],
  ['no slash command', 'slack:\n  team_id: T0MUSTER1\n', '/dr'],
  ['an empty slack.command', 'slack:\n  command:\n', '/dr'],
])('muster manifest accepts a muster.yaml with %s', async (_, text, command) => {
  await writeFile(join(cli.folder, 'draft.yaml'), text);
  const said = await cli.muster(['manifest', '--url', url, '--json', '--config', 'draft.yaml']);
  expect(said).toMatchObject({ status: 0, err: '' });
  expect(commandOf(said.out)).toBe(command);
});

test.each([
  ['no slash command', 'slack: { command: dr }', "the slash command 'dr'"],
  ['no YAML', 'slack: [', 'this is not YAML'],
])('muster manifest rejects an invalid muster.yaml (%s), and suggests --command', async (_, text, why) => {
  await writeFile(join(cli.folder, 'wrong.yaml'), text);
  const said = await cli.muster(['manifest', '--url', url, '--config', 'wrong.yaml']);
  expect(said).toMatchObject({ status: 2, out: '' });
  expect(said.err).toContain(why);
  expect(said.err).toContain('--command');
});

test('with a custom slash command, neither doctor nor the runbook mentions /dr', async () => {
  const said = [await cli.muster(['doctor']), await cli.muster(['doctor', '--json'])];
  expect(said.map(({ out }) => out).join('\n')).toContain('type /outage status in Slack');
  expect((await cli.muster(['runbook'])).status).toBe(0);
  const folder = join(cli.folder, 'runbook');
  const files = (await readdir(folder, { recursive: true })).filter((name) => /\.\w+$/.test(name));
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), 'utf8')));
  expect(texts.join('\n')).toContain('/outage promote shop');
  for (const text of [...texts, ...said.map(({ out }) => out)]) expect(text).not.toMatch(DEFAULT);
});
