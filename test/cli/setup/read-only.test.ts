import { constants } from 'node:fs/promises';
import { expect, test, vi } from 'vitest';
import { writeWholeFile } from '../../../cli/files.ts';
import { EXAMPLE, openAccount, type Run } from './account.ts';

// A folder's own mode would not stop a test that runs as root.
vi.mock('node:fs/promises', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs/promises')>();
  const access: typeof fs.access = (path, mode) =>
    mode === constants.W_OK ? Promise.reject(new Error('EROFS')) : fs.access(path, mode);
  return { ...fs, access };
});

const REFUSAL = /^\S+muster\.yaml cannot be changed: you may not write in /;

test.each<[string, string, Run]>([
  ['a lower mode', EXAMPLE, { mode: ['drill', 'blog'] }],
  ['the questions of --mode move', EXAMPLE, { mode: ['move', 'blog'] }],
  ['a discovery', EXAMPLE, { mode: ['drill', 'api'], flags: { home: 'us-east-1' } }],
  ['a new health check', EXAMPLE.replace(/healthCheckId: \S+/, 'healthCheckId: pending-shop'), {}],
])('in a read-only folder, setup ends before %s', async (_, file, run) => {
  const account = openAccount(file, EXAMPLE);
  if (file !== EXAMPLE) account.setStack('Stop');
  const said = expect.stringMatching(REFUSAL);
  expect(await account.setUp({ ...run, answer: 'y' })).toMatchObject({ status: 2, runs: [], said });
});

test('a read-only folder allows a plan, and a deployment that edits nothing', async () => {
  const account = openAccount(EXAMPLE.replace('every_days: 90', 'every_days: 30'), EXAMPLE);
  expect(await account.setUp({ mode: ['drill', 'blog'], flags: { plan: true } })).toMatchObject({ status: 3 });
  expect(await account.setUp({ answer: 'y' })).toMatchObject({ status: 0, runs: ['deploy Muster'] });
});

test('any other write names the file too, and not its temporary copy', async () => {
  await expect(writeWholeFile(`${openAccount(EXAMPLE).folder}/muster.yaml`, '', true)).rejects.toThrow(REFUSAL);
});
