import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';

function muster(args: readonly string[], input = '', cwd = '.') {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, NODE_COMPILE_CACHE, HOME: '/nonexistent', AWS_EC2_METADATA_DISABLED: 'true' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [resolve('cli/muster.ts'), ...args], {
    cwd,
    env,
    input,
    encoding: 'utf8',
  });
  return { status, out: stdout, said: stderr.trim().split('\n') };
}

test.each([
  [['prmote'], /there is no command 'prmote'; did you mean 'promote'\?$/],
  [['failover'], /there is no command 'failover'; did you mean 'promote'\?$/],
  [['deploy'], /did you mean 'setup'\?$/],
  [['validate', 'my.yaml'], /Unexpected argument 'my\.yaml'; did you mean '--config my\.yaml'\?$/],
  [['rehearse', 'shop'], /did you mean '--app shop'\?$/],
  [['unmute', 'shop', '--json'], /did you mean 'mute shop off'\?$/],
  [['doctor', '--region', 'us-west-2'], /--region needs --break-glass or --page/],
  [['promote', 'shop', '--dry-run'], /there is no --dry-run$/],
  [['doctor', '--confg', 'x'], /Unknown option '--confg'; did you mean '--config'\?$/],
  [['doctor', '--config', 'none.yaml'], /^muster doctor: there is no none\.yaml$/],
  [['doctor', '--config', '.'], /^muster doctor: what you named is a folder, not a file$/],
  [['status', '--config', ''], /^muster: --config is empty/],
  [['runbook', '--out', 'package.json'], /package\.json\/shop is not there: a file is where its folder should be$/],
  [['manifest', '--url'], /argument missing$/],
  [['rehearse', 'promote', '--scenario', 'plannd'], /did you mean 'planned'\?/],
  [['status', '--profile'], /^muster: --profile needs the name of a profile/],
])('muster %j exits with 2, one error line and at most one line of advice', (args, wrong) => {
  const { status, out, said } = muster(args);
  expect([status, out]).toEqual([2, '']);
  expect(said[0]).toMatch(wrong);
  expect(said.length).toBeLessThanOrEqual(2);
  expect(said.join('\n')).not.toMatch(/ENOENT|EISDIR|ENOTDIR|\n\s+at /);
});

test('a rehearsal says so if it plays the example, and keeps that out of its JSON', () => {
  const { status, out, said } = muster(['rehearse', 'drill', '--json'], '', 'docs');

  expect([status, typeof JSON.parse(out)]).toEqual([0, 'object']);
  expect(said).toEqual([expect.stringContaining('no muster.yaml, so Muster plays its example')]);
});

test('muster prints its version, a command’s help and a valid shell completion script', () => {
  expect(muster(['version'])).toEqual(muster(['--version']));
  expect(muster(['help', 'status']).out).toMatch(/^usage: muster status/);
  expect(muster(['abort', 'shop', 'help']).out).toMatch(/^usage: muster abort/);
  const { out } = muster(['completion']);
  expect(spawnSync('bash', ['-n'], { input: out }).status).toBe(0);
  const typed = `${out}\nCOMP_WORDS=(muster pro); COMP_CWORD=1; _muster; echo "\${COMPREPLY[@]}"`;
  expect(spawnSync('bash', [], { input: typed, encoding: 'utf8' }).stdout.trim()).toBe('promote');
});
