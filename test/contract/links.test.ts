import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ALARM_DOC_HEADINGS } from '../../infra/constructs/alarms.ts';
import { anchorsOf, headingsOf } from './markdown.ts';
import { isTest, ROOT } from './sources.ts';

/**
 * What people read in a message, an alarm, an error or a comment, and follow: `docs/page.md`, `docs/page.md#anchor` or
 * `docs/page.md, section "Heading"`. Links between pages are in docs.test.ts.
 */
const LINK = /(?<![\w/])docs\/([\w/-]+\.md)(?:#([\p{L}\p{N}_-]+)|,? (?:section )?\\?"([^"\\$]+)\\?")?/gu;

interface Link {
  readonly page: string;
  readonly anchor: string | undefined;
  readonly heading: string | undefined;
}

/** A comment may go on in the next line. */
const linksIn = (text: string): Link[] =>
  [...text.replace(/\n\s*(?:\*|\/\/|#) /g, ' ').matchAll(LINK)].map(([, page = '', anchor, heading]) => ({
    page: `docs/${page}`,
    anchor,
    heading,
  }));

function fault({ page, anchor, heading }: Link): string | undefined {
  if (!existsSync(join(ROOT, page))) return `there is no ${page}`;
  const text = readFileSync(join(ROOT, page), 'utf8');
  if (anchor !== undefined && !anchorsOf(text).includes(anchor)) return `${page} has no #${anchor}`;
  if (heading !== undefined && !headingsOf(text).includes(heading)) return `${page} has no section "${heading}"`;
  return undefined;
}

const files = globSync(
  [
    '{core,lambdas,infra,examples,statemachines,client,cli,sandbox,simulator,scripts,test,bench}/**/*.{ts,json,tf,sh,yaml,mjs,py}',
    '.github/**/*.yaml',
    'examples/shop/run',
    '*.{yaml,json}',
  ],
  { cwd: ROOT, exclude: ['package-lock.json', 'test/contract/links.test.ts'] },
);

describe('a link to docs/ in code, messages and errors', () => {
  test('every docs link in the code points to an existing page and section', () => {
    const found = files.flatMap((file) =>
      linksIn(readFileSync(join(ROOT, file), 'utf8')).map((link) => ({ file, wrong: fault(link) })),
    );
    expect(found.length).toBeGreaterThan(30);
    expect(found.filter(({ wrong }) => wrong !== undefined)).toEqual([]);
  });

  test.each([
    ['a page that is gone', 'see docs/gone.md', 'there is no docs/gone.md'],
    ['an anchor that is gone', 'docs/reference/security.md#gone', 'docs/reference/security.md has no #gone'],
    [
      'a section that is gone',
      'docs/reference/security.md, section "Gone"',
      'docs/reference/security.md has no section "Gone"',
    ],
    [
      'a section in the next line',
      ' * (docs/reference/security.md,\n * "Gone")',
      'docs/reference/security.md has no section "Gone"',
    ],
    ['nothing in a link that is right', 'docs/reference/ledger.md#the-ledger', undefined],
  ])('the link check detects %s', (_, text, wrong) => {
    expect(linksIn(text).map(fault)).toEqual([wrong]);
  });
});

/** Returns the files that comments name, without patterns such as `core/steps/<id>/step.ts`. */
const filesIn = (text: string): readonly string[] =>
  [...text.matchAll(/^\s*(?:\/\/|\/?\*\*?) .*$/gm)].flatMap(([line]) =>
    [...line.matchAll(/(?<![\w./<>*$-])(?:[\w-]+\/)*[\w-]+\.ts\b/g)].map(([name]) => name),
  );

test('every file path in a comment exists, relative to its folder or the repository root', () => {
  const code = files.filter((file) => file.endsWith('.ts') && !isTest(file));
  const named = code.flatMap((file) => filesIn(readFileSync(join(ROOT, file), 'utf8')).map((name) => ({ file, name })));
  expect(named.length).toBeGreaterThan(100);
  expect(
    named.filter(({ file, name }) => !existsSync(join(ROOT, name)) && !existsSync(join(ROOT, dirname(file), name))),
  ).toEqual([]);
});

test('every kind of alarm has its section in the runbook', () => {
  const headings = headingsOf(readFileSync(join(ROOT, 'docs/operate.md'), 'utf8'));
  expect(Object.values(ALARM_DOC_HEADINGS).filter((heading) => !headings.includes(heading))).toEqual([]);
});
