import { expect, test } from 'vitest';
import { findRenewalBeforeMove } from '../../../core/approvals/renewal.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { stepDone } from '../../lambdas/steps/fixture.ts';
import { approvedOperation, timeAt } from '../fixture.ts';

const APPROVED_AT_S = 60;
const METHODS = {
  forced: { forced: true, database: { kind: 'aurora-global', method: 'failover' } },
  aurora: { forced: false, database: { kind: 'aurora-global', method: 'switchover' } },
  replica: { forced: false, database: { kind: 'rds-replica', method: 'switchover' } },
};

function buildMove(method: keyof typeof METHODS, valid_minutes: number, move = approvedOperation()): Operation {
  const { plan, request } = move;
  const terms = { ...request.terms, rule: { ...request.terms.rule, valid_minutes } };
  return { ...move, plan: { ...plan, ...METHODS[method] }, request: { ...request, terms } } as Operation;
}

const findReason = (move: Operation, age_s: number) =>
  findRenewalBeforeMove(move, Date.parse(timeAt(APPROVED_AT_S + age_s)));

test.each([
  ['forced', 30, 29],
  ['aurora', 30, 24],
  ['replica', 30, 22],
  ['replica', 60, 48],
  ['aurora', 10, 7],
  ['replica', 5, 3],
] as const)('a %s move with valid_minutes %i begins within %i minutes', (method, valid_minutes, usable_min) => {
  const move = buildMove(method, valid_minutes);

  expect(findReason(move, usable_min * 60 - 1)).toBeUndefined();
  expect(findReason(move, usable_min * 60)).toContain('could expire during the move');
  expect(findReason(move, valid_minutes * 60)).toContain('has expired');
});

test('after preflight, the age of the facts counts too, but a fresh approval lasts until it expires', () => {
  const move = buildMove('replica', 5, approvedOperation([stepDone('preflight', 1)]));
  const withOldFacts = { ...move, facts: { ...move.facts, observedAt: timeAt(-120) }, steps: new Map(move.steps) };
  for (const [id, state] of move.steps) withOldFacts.steps.set(id, { ...state, endedAt: timeAt(-120) });

  expect(findReason(withOldFacts, 119)).toBeUndefined();
  expect(findReason(withOldFacts, 120)).toContain('has expired');
});

test.each([
  ['replica', 'could expire during the move'],
  ['forced', undefined],
] as const)('a late answer to a renewal leaves too little time for a %s move: %s', (method, reason) => {
  const move = buildMove(method, 15, approvedOperation([stepDone('preflight', 1)]));
  const askedAt = timeAt(APPROVED_AT_S - 870);
  const steps = new Map([...move.steps].map(([id, state]) => [id, { ...state, endedAt: askedAt }]));

  const found = findReason({ ...move, facts: { ...move.facts, observedAt: askedAt }, steps }, 1);
  expect(found).toEqual(reason && expect.stringContaining(reason));
});

test('a move that has passed its point of no return needs no new approval', () => {
  expect(findReason({ ...buildMove('aurora', 30), noReturn: {} } as Operation, 3600)).toBeUndefined();
});
