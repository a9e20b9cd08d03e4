import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type Document, parseDocument } from 'yaml';
import { linkCdk } from '../../cli/archive.ts';
import { OWN_FOLDER, README_COMMANDS, TEAM_FILES } from '../../cli/readme.ts';
import { narrate } from '../support.ts';
import type { Person } from './person.ts';

/** The team's repository, in the scenario's folder. */
const REPOSITORY = 'team';
export const FOLDER = join(REPOSITORY, OWN_FOLDER);
const BIN = resolve(FOLDER, 'node_modules/.bin');
const LOG = 'terminal.log';

const ENVIRONMENT: NodeJS.ProcessEnv = {
  ...process.env,
  PATH: [BIN, dirname(process.execPath), process.env['PATH']].join(delimiter),
  AWS_ENDPOINT_URL: 'https://127.0.0.1',
  // A terminal without colours.
  TERM: 'dumb',
  CDK_DISABLE_CLI_TELEMETRY: 'true',
  CDK_DISABLE_VERSION_CHECK: '1',
  CDK_NOTICES: 'false',
  // Validation takes most of each synthesis, and test/infra validates the templates.
  CDK_VALIDATION: 'false',
  NODE_COMPILE_CACHE: resolve('scratch/compile-cache'),
  npm_config_offline: 'true',
  npm_config_update_notifier: 'false',
};

/** This network has no registry. So the clone's archive is packed already, and the real npm leaves CDK to `linkCdk`. */
const renderNpm = (archive: string): string => `#!/bin/sh
case $1 in
  ci) ;;
  pack) cp '${archive}' . ;;
  *) PATH=\${PATH#*:} exec npm $(echo "$@" | sed -E 's/ (aws-cdk|aws-cdk-lib|constructs)@[0-9.]+//g') --legacy-peer-deps --no-audit --no-fund ;;
esac
`;

/** Creates a repository with the team's own CDK app, and installs Muster in it by the README. */
export async function createRepository(archive: string): Promise<void> {
  for (const folder of ['muster', 'scratch/npm', join(REPOSITORY, 'node_modules/.bin')])
    mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(TEAM_FILES)) writeFileSync(join(REPOSITORY, name), text);
  writeFileSync(join(REPOSITORY, 'node_modules/.bin/cdk'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  writeFileSync('scratch/npm/npm', renderNpm(archive), { mode: 0o755 });

  const environment = { PATH: [resolve('scratch/npm'), ENVIRONMENT['PATH']].join(delimiter) };
  await runCommand(`${README_COMMANDS.createFolder}\n${README_COMMANDS.install}`, { cwd: REPOSITORY, environment });
  await linkCdk(FOLDER);
}

/** Throws if anything of the repository has changed outside Muster's folder. */
export function checkTeamFilesKept(): void {
  const names = [...Object.keys(TEAM_FILES), OWN_FOLDER, 'node_modules'];
  assert.deepEqual(readdirSync(REPOSITORY).sort(), names.sort());
  assert.deepEqual(readdirSync(join(REPOSITORY, 'node_modules')), ['.bin']);
  for (const [name, text] of Object.entries(TEAM_FILES))
    assert.equal(readFileSync(join(REPOSITORY, name), 'utf8'), text);
}

export const readTeamFile = (name: string): string => readFileSync(join(FOLDER, name), 'utf8');

interface CommandOptions {
  readonly cwd?: string;
  readonly environment?: NodeJS.ProcessEnv;
  /** The expected exit status. 0 if left out. */
  readonly status?: number;
  /** With it, the command runs in a terminal. */
  readonly person?: Person;
}

/** Runs a line of shell in Muster's folder, and returns its output. Throws unless it ends with the expected status. */
export async function runCommand(
  line: string,
  { cwd = FOLDER, environment, status = 0, person }: CommandOptions = {},
): Promise<string> {
  narrate(`The team runs ${line}`);
  appendFileSync(LOG, `\n$ ${line}\n`);
  const [program, ...args] =
    person === undefined
      ? ['sh', '-c', line]
      : ['script', '--quiet', '--return', '--flush', '--command', `stty cols 200 rows 50; ${line}`, '/dev/null'];
  // Its own session has its own share of the CPU, so that CDK does not starve the application.
  const child = spawn(program, args, { cwd, env: { ...ENVIRONMENT, ...environment }, detached: true });
  if (person === undefined) child.stdin.end();

  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (raw: string) => {
      const text = stripVTControlCharacters(raw).replaceAll('\r', '');
      output += text;
      appendFileSync(LOG, text);
      person?.read(text, child.stdin);
    });

  const [code, signal] = await once(child, 'close');
  assert.ok(
    code === status,
    `${line} has ended with ${code ?? signal}, not ${status} (see ${LOG}):\n${output.slice(-1500)}`,
  );
  person?.checkAllAsked();
  return output;
}

function editConfig(edit: (config: Document) => void): void {
  const config = parseDocument(readTeamFile('muster.yaml'));
  edit(config);
  writeFileSync(join(FOLDER, 'muster.yaml'), String(config));
}

/** Sets keys of the application in muster.yaml, such as `traffic.strategy`. */
export function editShop(values: Readonly<Record<string, unknown>>): void {
  editConfig((config) => {
    for (const [key, value] of Object.entries(values)) config.setIn(['applications', 'shop', ...key.split('.')], value);
  });
}
