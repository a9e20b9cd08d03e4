import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeWholeFile } from '../../cli/files.ts';
import { ROOT } from '../contract/sources.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-files-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** Writes 9,000 characters where a file may have 512 or 1,024 bytes, as on a disk that is full. */
function writeTooMuch(file: string): void {
  const code = `import { writeWholeFile } from '${join(ROOT, 'cli/files.ts')}'; await writeWholeFile('${file}', 'x'.repeat(9000), true);`;
  const command = `trap '' XFSZ; ulimit -f 1; exec "$0" --input-type=module -e "$1"`;
  expect(() => execFileSync('bash', ['-c', command, process.execPath, code], { stdio: 'pipe' })).toThrow(/EFBIG/);
}

test('writeWholeFile keeps the old file intact if the disk is full', async () => {
  const old = join(folder, 'muster.yaml');
  await writeFile(old, 'version: 1\n');
  writeTooMuch(old);
  writeTooMuch(join(folder, 'new.yaml'));
  expect(await readdir(folder)).toEqual(['muster.yaml']);
  expect(await readFile(old, 'utf8')).toBe('version: 1\n');
});

test('writeWholeFile replaces a symlink’s target only if overwriting is allowed', async () => {
  const [file, link] = [join(folder, 'shared.yaml'), join(folder, 'muster.yaml')];
  await writeFile(file, 'old');
  await symlink(file, link);
  await expect(writeWholeFile(link, 'new', false)).rejects.toThrow('EEXIST');
  await writeWholeFile(link, 'new', true);
  expect(await readFile(file, 'utf8')).toBe('new');
  expect(await readdir(folder)).toEqual(['muster.yaml', 'shared.yaml']);
});
