import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../contract/sources.ts';

const README = readFileSync(join(ROOT, 'README.md'), 'utf8');
const SECTION = /^## Use it for your application\n(.*?)^## /ms.exec(README)?.[1] ?? '';

/** The README's way from an empty account to `move`, and its part about the audit. */
export const [PATH = '', AUDIT = ''] = SECTION.split(/^### .*/m);

/** Returns a section's commands in their order: the lines of its shell blocks, and the steps in Slack. */
export const listCommands = (text: string): readonly string[] =>
  [...text.matchAll(/^```sh\n(.*?)\n```|^\d\. `(\/.+?)`/gms)]
    .flatMap(([, block, inSlack]) => inSlack ?? block?.split('\n') ?? [])
    .map((line) => line.replace(/\s+#.*$/, ''));

const [createFolder = '', install = '', drill = '', move = ''] = listCommands(PATH).filter((line) => line[0] !== '/');
export const README_COMMANDS = { createFolder, install, drill, move };

/** The folder that the README creates in a team's repository. */
export const OWN_FOLDER = 'dr';

/** A repository with its own CDK app, whose packages are older than Muster needs. */
export const TEAM_FILES: Readonly<Record<string, string>> = {
  'package.json': JSON.stringify({
    type: 'module',
    devDependencies: { 'aws-cdk': '2.1000.0', 'aws-cdk-lib': '2.180.0', constructs: '10.3.0' },
  }),
  'package-lock.json': '{ "lockfileVersion": 3, "packages": {} }',
  'cdk.json': '{ "app": "node app.js" }',
  'app.js': "throw new Error('This is the app of the team, without Muster.');",
};

/** Returns the line of an example workflow that runs `setup`. */
export const findSetupStep = (example: string): string =>
  /run: (.* muster setup [^#\n]*)/.exec(readFileSync(join(ROOT, 'examples', example), 'utf8'))?.[1]?.trim() ?? '';
