import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../contract/sources.ts';

test('the packed package.json has no script prepare, and the original returns even after an interrupted pack', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-pack-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const original = readFileSync(`${ROOT}package.json`, 'utf8');
  writeFileSync(join(cwd, 'package.json'), original);
  const toggle = (state: 'on' | 'off'): string => {
    execFileSync(process.execPath, [`${ROOT}scripts/toggle-prepare.ts`, state], { cwd });
    return readFileSync(join(cwd, 'package.json'), 'utf8');
  };
  toggle('off');
  expect(JSON.parse(toggle('off')).scripts).not.toHaveProperty('prepare');
  expect(toggle('on')).toBe(original);
});
