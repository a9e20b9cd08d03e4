import { expect, test } from 'vitest';
import { isApprovalProven } from '../../../core/approvals/evidence.ts';
import {
  approvedOperation,
  buildTestConfig,
  castVote,
  chainEvents,
  listRequestEvents,
  OPERATION_ID,
} from '../fixture.ts';
import { ask, decide, FACTS, PLAN } from '../operation/rounds-fixture.ts';

const EVIDENCE = {
  opRecords: chainEvents(`op#us-west-2#${OPERATION_ID}`, [
    ...listRequestEvents(PLAN, FACTS),
    decide(1, 'approved', 60, ['ana', 'bo']),
  ]),
  voteRecords: chainEvents(`vote#us-west-2#${OPERATION_ID}`, [castVote('bo', 'approve', 59, PLAN)]),
};

test('a signed decision proves an approval only together with its votes', () => {
  expect(isApprovalProven(buildTestConfig(), approvedOperation(), EVIDENCE)).toBe(true);
  expect(isApprovalProven(buildTestConfig(), approvedOperation(), { ...EVIDENCE, voteRecords: [] })).toBe(false);
});

test.each([
  ['another application', { ...approvedOperation(), application: 'blog' }],
  [
    'a later round about the same plan',
    approvedOperation([ask(2, 2_000), decide(2, 'approved', 2_060, ['ana', 'bo'])]),
  ],
])('signed votes prove nothing for %s', (_, operation) => {
  expect(isApprovalProven(buildTestConfig(), operation, EVIDENCE)).toBe(false);
});
