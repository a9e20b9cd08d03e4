import { expect, test } from 'vitest';
import { parseFindingId } from '../../core/checks/finding-ids.ts';
import { listSources, stripComments } from './sources.ts';

const ID = String.raw`\b(?:id|findingId)\b`;
const READS_TEXT_PATTERN = new RegExp(
  [
    String.raw`${ID}\??\.(?:startsWith|endsWith|includes|indexOf|split|slice|substring|search|match\w*|replace\w*)\(`,
    String.raw`\.(?:test|exec)\([\w.?]*${ID}`,
    String.raw`${ID} [=!]== (?:['"\x60][\w$]|[A-Z_]{2})`,
    String.raw`switch \([\w.?]*${ID}\)`,
  ].join('|'),
);

/** Code that reads the id of something other than a finding, such as an image, a zone or a step. */
const OTHER_IDS = [
  "id?.startsWith('ami-')",
  "id.replace('/hostedzone/'",
  "?.id.split('/')",
  "id === 'traffic'",
  "id === 'no-subscriber'",
  "id === 'check-database'",
];

const files = listSources()
  .filter(({ path }) => /^(core|lambdas|cli|client)\//.test(path) && path !== 'core/checks/finding-ids.ts')
  .map(({ path, text }) => ({ path, code: stripComments(text) }))
  .filter(({ code }) => /\/check\.ts'|[fF]inding|[rR]eadiness/.test(code));

test.each([
  "finding.id.startsWith('silent ')",
  'id.includes(home)',
  '/^denied /.test(error.id)',
  "finding?.id === 'away'",
  'id !== AWAY_ID',
])('the rule against reading an id as text finds `%s`', (code) => {
  expect(code).toMatch(READS_TEXT_PATTERN);
});

test('only core/checks/finding-ids.ts reads the text of a finding’s id', () => {
  expect(files.map(({ path }) => path)).toContain('core/watch/armed/holding-findings.ts');
  const wrong = files.flatMap(({ path, code }) =>
    code
      .split('\n')
      .filter((line) => READS_TEXT_PATTERN.test(line) && !OTHER_IDS.some((other) => line.includes(other)))
      .map((line) => `${path}: ${line.trim()}`),
  );
  expect(wrong).toEqual([]);
});

test('no check writes as plain text an id that has a meaning for code', () => {
  const ids = files.flatMap(({ path, code }) =>
    [...code.matchAll(/(?:\b(?:fail|warn|warnOfHome|skip)\)?\(|\bid =|\bverdict.*,\s+id:)\s*(['`])(.*?)\1/g)].map(
      ([, , text = '']) => ({ path, id: parseFindingId(text.replace(/\$\{.*?\}/g, 'name')) }),
    ),
  );
  expect(ids.length).toBeGreaterThan(100);
  // A check may report a missing or misplaced resource by its name, as a failed read of that resource does.
  const wrong = ids.filter(({ id }) =>
    id.kind === 'failed-read'
      ? id.read.kind !== 'other' || !['absent', 'elsewhere'].includes(id.why)
      : id.kind !== 'other',
  );
  expect(wrong).toEqual([]);
});
