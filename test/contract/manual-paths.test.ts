import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeDraftConfigFile } from '../../cli/discover/write/write-draft.ts';
import { withLocalManual } from '../../client/local-manual.ts';
import { MANUAL_FILES, withInstalledManual } from '../../core/base/manual-path.ts';
import { renderDocument } from '../../core/report/document.ts';
import { html } from '../../core/report/markup.ts';
import { isTest, listSources, ROOT, stripComments } from './sources.ts';

/** These write the manual, and print nothing for a team. */
const GENERATORS = ['cli/docs.ts', 'cli/constraints.ts'];

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-manual-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test('each path of the manual in Muster’s texts is one of MANUAL_FILES, and each of those exists', () => {
  const named = listSources()
    .filter(({ path }) => /^(core|lambdas|infra|cli|client|sandbox)\//.test(path))
    .filter(({ path }) => !isTest(path) && !GENERATORS.includes(path))
    .flatMap(({ text }) => stripComments(text).match(/(?<![\w/.-])(docs|examples)\/[\w/-]+\.\w+/g) ?? []);

  expect(named.length).toBeGreaterThan(100);
  expect(named.filter((path) => !MANUAL_FILES.includes(path))).toEqual([]);
  expect(MANUAL_FILES.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test('each path gets its folder once, whatever follows it', () => {
  for (const file of MANUAL_FILES)
    for (const ending of ['', '.', ')', '#a-heading', ', section "A heading"']) {
      const text = withInstalledManual(`see (${file}${ending}`);
      expect([text, withInstalledManual(text)]).toEqual(Array(2).fill(`see (node_modules/muster/${file}${ending}`));
    }
});

test.each([
  // These are joined, because links.test.ts would look for such a page.
  ['docs', 'guides', 'our-runbook.md'].join('/'),
  ['docs', 'README.md, section "Ours"'].join('/'),
  'docs/start/try.mdx',
  'wiki/docs/operate.md',
  'https://example.com/docs/operate.md',
])('the team’s own %s stays as it is', (text) => {
  expect([withInstalledManual(text), withLocalManual(text, tmpdir())]).toEqual([text, text]);
});

test('on this machine, a path leads to its page from the clone, a team’s repository and any other folder', () => {
  const [repository, elsewhere] = [createFolder(), createFolder()];
  mkdirSync(join(repository, 'node_modules/muster/docs'), { recursive: true });

  for (const text of ['docs/start/try.md', 'node_modules/muster/docs/start/try.md']) {
    expect(withLocalManual(text, ROOT)).toBe('docs/start/try.md');
    expect(withLocalManual(text, repository)).toBe('node_modules/muster/docs/start/try.md');

    const path = withLocalManual(text, elsewhere);
    expect(join(elsewhere, path)).toBe(join(ROOT, 'docs/start/try.md'));
    expect(withLocalManual(path, elsewhere)).toBe(path);
  }
});

test('a drafted muster.yaml names the manual from its own folder', async () => {
  const folder = createFolder();
  await writeDraftConfigFile(join(folder, 'muster.yaml'), '# docs/start/try.md', false);
  expect(existsSync(join(folder, readFileSync(join(folder, 'muster.yaml'), 'utf8').slice(2)))).toBe(true);
});

test('an HTML document names the installed manual', () => {
  expect(renderDocument('A report', '', html`<p>docs/guides/lost-rows.md</p>`)).toContain(
    '<p>node_modules/muster/docs/guides/lost-rows.md</p>',
  );
});
