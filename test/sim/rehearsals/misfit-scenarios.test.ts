import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { rehearseCommand } from '../../../cli/rehearse/rehearse.ts';

async function rehearseChanged(source: string, args: string, change: (file: ReturnType<typeof parse>) => unknown) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-misfit-'));
  const printed: string[] = [];
  for (const stream of ['log', 'error'] as const)
    vi.spyOn(console, stream).mockImplementation((line) => printed.push(line));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  const file = parse(readFileSync(source, 'utf8'));
  change(file);
  writeFileSync(join(folder, 'muster.yaml'), stringify(file));
  const status = await rehearseCommand([...args.split(' '), '--config', join(folder, 'muster.yaml')]);
  return { status, text: printed.join('\n') };
}

test('a reprotect after a failback names the missing replaceStandby', async () => {
  const run = await rehearseChanged('examples/configs/replica.yaml', 'reprotect --scenario after-failback', (file) => {
    delete file.applications.app.database.replaceStandby;
  });
  expect(run).toEqual({ status: 1, text: expect.stringContaining('applications.app.database.replaceStandby: ') });
});

test('a scenario of the example names the keys in which a copy differs', async () => {
  const run = await rehearseChanged('muster.yaml', 'promote --scenario planned', (file) => {
    file.people.bo.approver = false;
  });
  expect(run).toEqual({ status: 2, text: expect.stringContaining('differs from the example in people.bo.approver.') });
});

test('one of the application’s own approvers declines an armed promote', async () => {
  const run = await rehearseChanged('muster.yaml', 'promote --app shop --scenario armed-declined --json', (file) => {
    file.applications.shop.approvers = ['bo', 'chen'];
  });
  expect(run.text).toContain('"outcome":"declined"');
});
