import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatLogCommand, formatOverrideCommand } from '../../core/base/printed-commands.ts';
import { blocksOf } from './markdown.ts';
import { isTest, listSources, ROOT, stripComments } from './sources.ts';

const PAGES = globSync(['README.md', 'muster.{yaml,schema.json}', 'docs/**/*.md', 'examples/**/*.{md,yaml}'], {
  cwd: ROOT,
}).map((path) => readFileSync(`${ROOT}${path}`, 'utf8').replace(/\\\n\s*/g, ''));
const findInManual = (pattern: RegExp): readonly string[] => PAGES.flatMap((page) => page.match(pattern) ?? []);

const STACK = String.raw`(Muster|Stop|STACK|(Home|Eks|Stop|Access)-[\w<>-]+)`;
const RUNNABLE_CDK_PATTERN = new RegExp(
  `^npx cdk ((deploy|destroy|diff|synth)( ${STACK})+( -c \\w+=\\S+)?|synth --quiet|bootstrap aws://\\d{12}/[\\w-]+) *$`,
);

/** Returns the arguments that a program gets when a shell runs `command`. */
const runInShell = (program: string, command: string): readonly string[] =>
  execFileSync('sh', ['-c', `${program}() { printf '%s\\n' "$@"; }; ${command}`], { encoding: 'utf8' })
    .trim()
    .split('\n');

test('only one file of the product spells a command of CDK or of CloudWatch Logs', () => {
  const pattern = /npx cdk|\bcdk (deploy|bootstrap|destroy)|-c deployDuringOperation|aws logs /;
  const spelling = listSources().filter(({ path, text }) => !isTest(path) && pattern.test(stripComments(text)));
  expect(spelling.map(({ path }) => path)).toEqual(['core/base/printed-commands.ts']);
});

test('each CDK command of the manual begins with npx, and names its stack', () => {
  const commands = [
    // Without npx and without arguments, prose only names the command.
    ...findInManual(/(npx cdk |\bcdk (deploy|destroy|bootstrap) )[^`'#\n]*/g),
    ...PAGES.flatMap((page) => blocksOf(page, 'sh').flatMap((block) => block.match(/^ *cdk .*/gm) ?? [])),
  ];
  expect(commands.length).toBeGreaterThan(15);
  expect(commands.filter((command) => !RUNNABLE_CDK_PATTERN.test(command))).toEqual([]);
});

// Where Muster is not installed, npx would download the registry's package of that name, which is not this project.
// In a pipeline, it would not even ask. The packages cdk and vitest belong to the makers of these commands.
test('no text advises an npx command that can download a stranger’s package', () => {
  const paths = globSync(
    ['*.{md,json,yaml}', '{docs,examples,infra,sandbox,simulator,.github}/**/*.{md,yaml,yml,tf,html,sh}'],
    { cwd: ROOT },
  );
  const files = [
    ...paths.map((path) => ({ path, text: readFileSync(`${ROOT}${path}`, 'utf8') })),
    ...listSources().filter(({ path }) => !isTest(path)),
  ];
  const pattern = /\bnpx\s+(?!--no-install |cdk\b|vitest )[\w$@-]\S*/g;
  expect(paths).toContain('examples/deploy-application.yaml');
  expect(files.flatMap(({ path, text }) => (text.match(pattern) ?? []).map((found) => `${path}: ${found}`))).toEqual(
    [],
  );
});

// FilterLogEvents begins with the oldest events, and --limit stops after one page, which may be empty (API reference).
test('each search of a log shows recent lines, on macOS and on Linux', () => {
  const commands = findInManual(/aws logs (filter-log-events|tail) [^`|\n]*/g);
  expect(commands.length).toBeGreaterThan(3);
  for (const command of [...commands, formatLogCommand('us-west-2', '/aws/lambda/muster-slack')]) {
    expect(command).not.toMatch(/--limit|date -/);
    const args = runInShell('aws', command);
    const age_h = (Date.now() - Number(args[args.indexOf('--start-time') + 1])) / 3_600_000;
    expect(age_h, command).toBeGreaterThanOrEqual(1);
    expect(age_h, command).toBeLessThan(7 * 24);
  }
});

test('a shell passes the overrides and the app to CDK unchanged', () => {
  const app = "muster app --config 'my file.yaml'";
  const command = formatOverrideCommand(['a', 'forget:a', 'a', 'a $typo'], ['--app', app]);
  expect(runInShell('npx', command)).toEqual([
    'cdk',
    'deploy',
    'Muster',
    '--app',
    app,
    '-c',
    'deployDuringOperation=a,forget:a,a $typo',
  ]);
});
