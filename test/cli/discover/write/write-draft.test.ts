import { existsSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { formatSchemaLink, writeDraftConfigFile } from '../../../../cli/discover/write/write-draft.ts';

test('a generated muster.yaml links to an existing schema file from any folder', async () => {
  const file = join(await mkdtemp(join(tmpdir(), 'muster-')), 'muster.yaml');
  await writeDraftConfigFile(file, '# yaml-language-server: $schema=./muster.schema.json\n', false);
  const [, link = ''] = /\$schema=(\S+)/.exec(await readFile(file, 'utf8')) ?? [];
  expect(existsSync(new URL(link, pathToFileURL(file)))).toBe(true);
});

test.each([
  ['/My Projects/muster.yaml', './muster/schema.json'],
  ['/shop/muster.yaml', 'file:///My%20Projects/muster/schema.json'],
])('the schema link of %s has no space', (file, link) => {
  expect(formatSchemaLink(file, '/My Projects/muster/schema.json')).toBe(link);
});
