import { expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { applyDoubts, listAssumptions } from '../../../cli/audit/assumptions.ts';

const DRAFT = 'applications:\n  shop:\n    database:\n      writesThrough: cluster # CHECK: a guess\n';

test.each([
  ['no-forwarding shop-usw2', 'users cannot write', 'unknown'],
  ['absent shop-usw2', 'it is gone, whatever writesThrough says', 'fail'],
])('with a guessed `writesThrough`, the failure `%s` is judged by its id', (id, what, verdict) => {
  const doubts = listAssumptions(DRAFT, parseDocument(DRAFT), 'shop', false);
  const finding = { check: 'both-regions', verdict: 'fail', what, fix: '', part: null, side: null } as const;
  expect(applyDoubts(finding, doubts, id).verdict).toBe(verdict);
});
