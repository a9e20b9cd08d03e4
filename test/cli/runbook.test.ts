import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { runbookCommand } from '../../cli/runbook.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { config as example, shop } from './runbook-answers.ts';

const folder = mkdtempSync(join(tmpdir(), 'muster-runbook-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('muster runbook writes a document and three executable scripts for each application, or for the named one', async () => {
  const said = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  expect(await runbookCommand(['--out', join(folder, 'all')])).toBe(0);
  expect(await runbookCommand(['blog', '--out', join(folder, 'one')])).toBe(0);
  expect(said).toHaveBeenCalledWith(`Nothing was moved. To move blog now: bash ${folder}/one/blog/promote-dr.sh`);
  said.mockRestore();
  expect(readdirSync(join(folder, 'all')).sort()).toEqual(['blog', 'shop']);
  expect(readdirSync(join(folder, 'one'))).toEqual(['blog']);
  const files = join(folder, 'one', 'blog');
  expect(readdirSync(files).sort()).toEqual(['failback.sh', 'force-home.sh', 'promote-dr.sh', 'runbook.md']);
  expect(statSync(join(files, 'failback.sh')).mode & 0o111).not.toBe(0);
  expect(readFileSync(join(files, 'runbook.md'), 'utf8')).toMatch(/^# blog: /);
});

test('muster runbook rejects an unknown application and suggests the nearest name', async () => {
  const said = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  expect(await runbookCommand(['shp'])).toBe(2);
  expect(said.mock.calls.join('\n')).toContain("muster.yaml has no application 'shp'; did you mean 'shop'?");
  said.mockRestore();
});

test('the runbook escapes markup in the title of a custom step', async () => {
  const config = join(folder, 'odd.yaml');
  const steps = '    steps: { ready: { title: "<b>x</b> `y` *z*", ask: Ready? } }\n';
  writeFileSync(config, readFileSync('muster.yaml', 'utf8') + steps);
  const said = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  expect(await runbookCommand(['blog', '--config', config, '--out', folder])).toBe(0);
  said.mockRestore();
  expect(readFileSync(join(folder, 'blog/runbook.md'), 'utf8')).toContain('\\<b\\>x\\</b\\> \\`y\\` \\*z\\***');
});

test.each([
  ['us-east-1', 'us-west-2'],
  ['us-west-2', 'us-east-1'],
])('the runbook says to delete a stale cluster in the console of its home, %s', (home, standby) => {
  const files = renderRunbook({ ...example, applications: { shop: { ...shop, home, standby } } }, 'shop');

  expect(files.find(({ name }) => name === 'runbook.md')?.text).toContain(
    `delete it in the console of ${home}, never of ${standby}:`,
  );
});
