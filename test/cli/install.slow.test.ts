import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, sep } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { writeCdkFileIfMissing } from '../../cli/cdk-file.ts';
import { buildPackage } from '../../scripts/build-cli.ts';
import { ROOT } from '../contract/sources.ts';
import { packArchive } from './archive.ts';
import { OWN_FOLDER, README_COMMANDS, TEAM_FILES } from './readme.ts';
import { QUIET_CDK } from './team.ts';

/** The machine's npm configuration stays, for its registry. AWS's settings and all that points to this checkout go. */
const ENVIRONMENT = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(AWS_|NODE_(PATH|OPTIONS)$|npm_config_local_prefix$)/.test(name)),
  ),
  ...QUIET_CDK,
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
};
const MACHINE_PATH = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((path) => !path.includes(`node_modules${sep}`));

test('the README’s install command gives a CDK that synthesises beside a team’s own, on Node 20 and 24', async () => {
  await buildPackage();
  const folder = await mkdtemp(join(tmpdir(), 'muster-install-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const repository = join(folder, OWN_FOLDER);
  await mkdir(repository);
  for (const [name, text] of Object.entries(TEAM_FILES)) await writeFile(join(folder, name), text);
  const type = async (command: string, nodeFolder = join(folder, 'node20/node_modules/.bin')): Promise<string> => {
    const env = { ...ENVIRONMENT, CDK_HOME: join(folder, 'cdk'), PATH: [nodeFolder, ...MACHINE_PATH].join(delimiter) };
    return (await promisify(execFile)('bash', ['-c', command], { cwd: repository, env, maxBuffer: 1e8 })).stdout;
  };

  // npm chooses versions by the Node that runs it.
  if (!(await type('node --version || true')).startsWith('v20.')) {
    await mkdir(join(folder, 'node20'));
    await writeFile(join(folder, 'node20/package.json'), '{ "allowScripts": { "node": true } }');
    await type('cd ../node20 && npm install node@20.20.2', dirname(process.execPath));
  }
  expect(await type('node --version')).toMatch(/^v20\./);

  await packArchive(repository, process.env);
  await writeFile(join(repository, 'package.json'), '{}');
  await type(README_COMMANDS.install);
  for (const [name, text] of Object.entries(TEAM_FILES)) expect(readFileSync(join(folder, name), 'utf8')).toBe(text);
  await copyFile(join(ROOT, 'muster.yaml'), join(repository, 'muster.yaml'));
  await writeCdkFileIfMissing(join(repository, 'muster.yaml'));

  await type('node_modules/.bin/cdk synth --quiet');
  expect(existsSync(join(repository, 'cdk.out/Muster.template.json'))).toBe(true);
  expect(await type('node --version && node_modules/.bin/cdk list', dirname(process.execPath))).toMatch(
    /^v24\..*^Muster\b/ms,
  );

  // With a range, a later install without the lock file would choose anew.
  const { muster: _, ...saved } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')).devDependencies;
  const exact = expect.stringMatching(/^\d+\.\d+\.\d+$/);
  expect(saved).toEqual({ 'aws-cdk': exact, 'aws-cdk-lib': exact, constructs: exact });
});
