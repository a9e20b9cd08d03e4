import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { discoverCommand } from '../../../cli/discover/discover.ts';
import { PromptCancelled } from '../../../cli/prompt.ts';
import { setupCommand } from '../../../cli/setup/setup.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { ROOT } from '../../contract/sources.ts';
import { stubEnvironment } from '../audit-servers.ts';
import { openCliWorld } from '../world.ts';

const EXAMPLES = join(ROOT, 'examples/configs');
const timer = { now_ms: () => Date.now(), sleep: () => expect.unreachable() };

/** Enters an empty folder, signed in to the simulated account of an example. */
async function enterAccount(example: string) {
  const config: Config = parse(readFileSync(join(EXAMPLES, `${example}.yaml`), 'utf8'));
  const [{ home, standby } = expect.unreachable()] = Object.values(config.applications);
  const cli = await openCliWorld(() => config, 600_000, {}, 'eu-north-1');
  const lines: string[] = [];
  for (const level of ['log', 'error'] as const)
    vi.spyOn(console, level).mockImplementation((text) => lines.push(text));
  stubEnvironment({ ...cli.environment, AWS_REGION: standby });
  const before = process.cwd();
  process.chdir(cli.folder);
  onTestFinished(async () => {
    process.chdir(before);
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    await cli.close();
  });

  /** The person gives `answers`, and leaves at the next question. */
  async function setUp(args: readonly string[], answers?: string[]) {
    const questions: string[] = [];
    const prompt = async (question: string): Promise<string> => {
      questions.push(question.split(' ').slice(0, 2).join(' '));
      return answers?.shift() ?? Promise.reject(new PromptCancelled());
    };
    const status = await setupCommand(args, { prompt: answers && prompt, timer });
    return { status, questions, said: lines.splice(0).join('\n') };
  }
  return { cli, home, standby, setUp, lines };
}

test.each(['aurora', 'replica', 'serverless'])(
  'setup asks for no region in the account of %s.yaml',
  async (example) => {
    const { setUp, home } = await enterAccount(example);
    expect(await setUp(['--mode', 'drill'], [])).toEqual({
      status: 130,
      questions: ['E-mail address'],
      said: expect.stringContaining(`Home is ${home}, because`),
    });
    expect(existsSync('muster.yaml')).toBe(false);
  },
);

test('setup drafts nothing under --yes, without a terminal, or for --config', async () => {
  const { setUp, cli } = await enterAccount('aurora');
  const before = cli.world.calls.length;
  const runs = [
    await setUp(['--yes'], []),
    await setUp([]),
    await setUp(['--config', 'mustre.yaml'], []),
    await setUp(['--config=muster.yaml'], []),
  ];
  for (const run of runs)
    expect(run).toEqual({ status: 2, questions: [], said: expect.stringContaining('there is no') });
  expect(cli.world.calls.slice(before)).toEqual([]);
});

test('setup asks for the regions that it may not read', async () => {
  const { setUp, cli, home, standby } = await enterAccount('aurora');
  cli.deny = ({ action }) => action === 'DescribeGlobalClusters';
  const { questions } = await setUp([], ['nowhere', home, standby]);
  expect(questions).toEqual(['Home region', 'Home region', 'Standby region:', 'E-mail address']);
});

test('--home overrules the writer, may be repeated, and changes no file', { timeout: 120_000 }, async () => {
  const { setUp, home, standby } = await enterAccount('aurora');
  expect(await setUp(['--home', 'us-esat-1'], [])).toMatchObject({ status: 2, questions: [] });

  const { said } = await setUp(['--home', standby, '--mode', 'drill'], ['ops@example.com', '']);
  expect(said).toContain(`: ${standby} and ${home}.`);

  const text = readFileSync(join(EXAMPLES, 'aurora.yaml'), 'utf8');
  writeFileSync('muster.yaml', text);
  expect(await setUp(['--home', standby], [])).toMatchObject({
    status: 2,
    said: expect.stringContaining('has other regions'),
  });
  expect((await setUp(['--home', home, '--no-deploy'])).said).toContain('Muster is not deployed');
  expect(readFileSync('muster.yaml', 'utf8')).toBe(text);
});

test.each([
  [['--mode', 'drill'], 'drill'],
  [['--mode', 'move'], 'drill'],
  [['--mode', 'drill', 'blog'], 'observe'],
])('with %j, the draft has the mode %s, and the plan raises it', { timeout: 120_000 }, async (args, mode) => {
  const { setUp } = await enterAccount('aurora');
  const { said } = await setUp(args, ['ops@example.com']);
  expect(readFileSync('muster.yaml', 'utf8').match(/^ {4}mode: \w+/gm), said).toEqual([`    mode: ${mode}`]);
});

test('discover --out - takes the regions from muster.yaml, and drafts no mode move', { timeout: 120_000 }, async () => {
  const { home, standby, lines } = await enterAccount('aurora');
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  expect(await discoverCommand(['--out', '-'])).toBe(2);

  const text = readFileSync(join(EXAMPLES, 'aurora.yaml'), 'utf8').replace(/^ {4}home:/m, '    mode: move\n$&');
  writeFileSync('muster.yaml', text);
  expect(await discoverCommand(['--out', '-']), lines.join('\n')).toBe(1);
  const draft = write.mock.calls.join('');
  for (const line of [`home: ${home}`, `standby: ${standby}`, 'mode: drill']) expect(draft).toContain(`\n    ${line}`);
  expect(readFileSync('muster.yaml', 'utf8')).toBe(text);

  writeFileSync('muster.yaml', readFileSync(join(ROOT, 'muster.yaml')));
  expect(await discoverCommand(['--out', '-'])).toBe(2);
  expect(lines.join('\n')).toContain('add --home us-east-1 or us-east-2');
});

test('--mode drill adds an application of the account to the file', { timeout: 120_000 }, async () => {
  const { setUp } = await enterAccount('aurora');
  const text = readFileSync(join(EXAMPLES, 'aurora.yaml'), 'utf8');
  writeFileSync(
    'muster.yaml',
    text.replace(/^applications:.*/ms, (section) => section.replace(/store|prod/g, 'blog')),
  );
  const { status, said } = await setUp(['--mode', 'drill', 'store', '--no-deploy'], ['y']);
  expect({ status, said }).toEqual({ status: 3, said: expect.stringMatching(/Draft of store.*Commit muster\.yaml/s) });
  expect(parse(readFileSync('muster.yaml', 'utf8')).applications).toMatchObject({
    blog: {},
    store: { mode: 'drill', traffic: { record: 'store.example.com' } },
  });
});
