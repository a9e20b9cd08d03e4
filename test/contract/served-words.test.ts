import { expect, test } from 'vitest';
import { listSources, stripComments } from './sources.ts';

const GOOD_NEWS = /serves? (its |all )?users|served users|users (are|were) served|served from|serving users|'Served /gi;

/** The words in front of a phrase that make it a question, a condition, a purpose or its opposite. */
const NO_CLAIM =
  /\b(whether|if|once|when|until|without a check|not|cannot|no|may|could|to|what|that|who|only workers)\b[^.:;'`\n]*$/i;

/** The folders of the product whose texts report on an application. Those about muster.yaml only explain it. */
const VIEWS = /^(cli|client|core|lambdas)\/(?!base\/config\/|config\/|discover\/|adopt-record\/|doctor\/rate-limit)/;

const WORDS_FILE = 'core/plan/untried-writes.ts';

/** How many such phrases a file may have. */
const EXCEPTIONS: Readonly<Record<string, number>> = {
  // These ask `areWritesUntried`, and say something else if so.
  'core/report/criteria.ts': 2,
  'core/status/headline.ts': 1,
  'core/plan/assessment/served-by-target.ts': 1,
  // The scripts say it after a write of their own.
  'core/data/aurora-global/bash-prepare-move.ts': 1,
  'core/runbook/bash/traffic.ts': 1,
  // The hashes of stored reports cover these words.
  'core/report/released/figures.ts': 2,
  // These explain a rule, or say which part has the users. They report no check.
  'core/data/database-state.ts': 1,
  'core/data/none/rules.ts': 1,
  'core/data/none/runbook.ts': 1,
  'core/wording/notes.ts': 3,
  'core/runbook/commands.ts': 1,
  'core/runbook/instructions.ts': 1,
  'core/flows/promote.ts': 1,
  'core/plan/assessment/assess-move.ts': 1,
  'core/plan/write-forwarding.ts': 1,
  'core/steps/early-traffic/definition.ts': 1,
  'core/steps/guard.ts': 1,
};

const countClaims = (text: string): number =>
  [...text.matchAll(GOOD_NEWS)].filter(
    ({ index }) => !NO_CLAIM.test(text.slice(Math.max(0, index - 80), index).replace(/\$\{[^}]*\}/g, 'X')),
  ).length;

test('good news about users takes its words from getAvailabilityWording', () => {
  const counts = listSources()
    .filter(({ path }) => VIEWS.test(path) && path !== WORDS_FILE)
    .map(({ path, text }) => [path, countClaims(stripComments(text))] as const)
    .filter(([, count]) => count > 0);

  expect(Object.fromEntries(counts), `use ${WORDS_FILE}`).toEqual(EXCEPTIONS);
});

test.each([
  ["'shop serves users.'", 1],
  ["'If it fails, abort. Users are served again'", 1],
  ["'shop does not serve users'", 0],
  ["'Check whether users are served'", 0],
])('%s has %i claims', (text, count) => {
  expect(countClaims(text)).toBe(count);
});
