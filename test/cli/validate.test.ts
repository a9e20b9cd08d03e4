import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { validateCommand } from '../../cli/validate.ts';

const FOLDER = mkdtempSync(join(tmpdir(), 'muster-validate-'));
afterAll(() => rmSync(FOLDER, { recursive: true }));

async function validate(file: string) {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const status = await validateCommand(['--config', file, '--json']);
  const output = JSON.parse(log.mock.calls.join());
  log.mockRestore();
  return { status, ...output };
}

test.each(['aurora', 'both', 'cloudfront', 'dns-account', 'eks', 'replica', 'serverless'])(
  'validate reports no error or warning for the `%s` example',
  async (name) =>
    expect(await validate(`examples/configs/${name}.yaml`)).toMatchObject({ status: 0, errors: [], warnings: [] }),
);

test('validate lists warnings for both valid and invalid files', async () => {
  const file = join(FOLDER, 'muster.yaml');
  const text = readFileSync('examples/configs/replica.yaml', 'utf8').replace(/ {2}zoe.*/, '');
  const warnings = [{ key: 'approvals.delete.people' }];
  writeFileSync(file, text);
  expect(await validate(file)).toMatchObject({ status: 0, valid: true, warnings });
  writeFileSync(file, `${text}colour: red`);
  expect(await validate(file)).toMatchObject({ status: 2, valid: false, errors: [{ key: 'colour' }], warnings });
});

test.each([
  ['a folder', FOLDER],
  ['a missing file', join(FOLDER, 'none')],
])('validate reports %s as an error in its JSON output', async (_, file) =>
  expect(await validate(file)).toMatchObject({ status: 2, errors: [{ key: '(the file)' }] }),
);

test('validate says what a file without a mode allows', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await validateCommand([]);
  expect(log.mock.calls.join()).toContain(
    'shop: mode move (the default). Muster may fail it over. It may also delete a stale copy of the database, after a snapshot and a separate approval.',
  );
  log.mockRestore();
});

test('validate names an application that lacks a test write, and still accepts the file', async () => {
  const file = join(FOLDER, 'untried.yaml');
  writeFileSync(file, readFileSync('examples/configs/aurora.yaml', 'utf8').replace(/ +writeUrl.*\n/, ''));
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);

  expect(await validateCommand(['--config', file])).toBe(0);
  expect(log.mock.calls.join()).toMatch(/store will not be known to be ready: .*Add verify\.writeUrl/s);
  log.mockRestore();
});
