import { describe, expect, test } from 'vitest';
import { checkDeletionQuorum } from '../../../core/approvals/deletion-quorum.ts';
import { createVotingContext, evaluateQuorum } from '../../../core/approvals/quorum.ts';
import { listEligibleApprovers } from '../../../core/approvals/voters.ts';
import { evaluateVote } from '../../../core/approvals/votes.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import {
  checkOwnApprovers,
  findOwnApproverWarnings,
  findOwnRequesterWarnings,
} from '../../../core/config/approvers.ts';
import type { VoteChoice } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { createTerms } from '../../../core/plan/terms.ts';
import { stepActing } from '../../lambdas/steps/fixture.ts';
import { FAILOVER } from '../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  getShop,
  listRequestEvents,
  NONCE,
  timeAt,
} from '../fixture.ts';

const withList = (approvers: string[]): Config => {
  const base = buildTestConfig();
  return { ...base, applications: { ...base.applications, shop: { ...getShop(), approvers } } };
};
const OWN = withList(['ana', 'chen']);
const terms = createTerms(OWN, 'promote', 'shop');
const { plan, facts } = buildPlanAndFacts('lost', { terms });
const request = (requester = 'ana', votes: Parameters<typeof foldEvents>[1] = []): Operation =>
  foldEvents(listRequestEvents(plan, facts, requester, terms), votes);

function judge(slackUser: string, choice: VoteChoice, today = OWN) {
  const press = { slackUser, choice, round: 1, nonce: NONCE, step: undefined, reason: 'why' };
  const verdict = evaluateVote(createVotingContext(today, request()), press, timeAt(60));
  return verdict.accepted ? 'accepted' : verdict.refusal;
}

const listQuorums = (operation: Operation) =>
  operation.rounds.map((round) => evaluateQuorum(createVotingContext(OWN, operation), round, timeAt(60)));

describe('an approver of another team', () => {
  test.each(['approve', 'approve-alone', 'retry', 'skip', 'extend'] as const)(
    'another team’s approver cannot %s, and is told who can',
    (choice) => {
      expect(judge('U0BO', choice)).toMatchObject({ code: 'other-team', next: expect.stringMatching(/Ana.*, Chen/) });
    },
  );

  test.each(['decline', 'abort'] as const)('another team’s approver can %s', (choice) =>
    expect(judge('U0BO', choice)).toBe('accepted'),
  );

  test('another team’s approver cannot skip a step after the point of no return', () => {
    const pause = { step: 'verify', why: 'HTTP 503', deadline: timeAt(900), nonce: NONCE } as const;
    const events = [
      stepActing('promote-database', FAILOVER, 100, undefined, true),
      eventAt({ type: 'step-paused', by: 'step:verify', data: pause }, 200),
    ];
    const operation = approvedOperation(events, { plan, facts }, terms);
    const press = { choice: 'skip', round: 1, nonce: NONCE, step: 'verify', reason: 'why' } as const;
    const skipAs = (slackUser: string) =>
      evaluateVote(createVotingContext(OWN, operation), { ...press, slackUser }, timeAt(210));
    expect(skipAs('U0CHEN').accepted).toBe(true);
    expect(skipAs('U0BO')).toMatchObject({ accepted: false, refusal: { code: 'other-team' } });
    expect(listEligibleApprovers(OWN, operation).map(({ id }) => id)).toEqual(['ana', 'chen']);
  });

  test('a vote or request by another team’s approver does not count towards the quorum', () => {
    expect(listQuorums(request('ana', [castVote('bo', 'approve', 50, plan)]))).toMatchObject([{ missingCount: 1 }]);
    expect(listQuorums(request('bo'))).toMatchObject([{ missingCount: 2 }]);
  });

  test('a safe unfence still needs approval when another team’s approver requests it', () => {
    const unfence = { ...plan, kind: 'unfence', maxLoss_s: 0 } as const;
    const requestAs = (person: string) =>
      listQuorums(foldEvents(listRequestEvents(unfence, facts, person, createTerms(OWN, 'unfence', 'shop')), []));
    expect(requestAs('bo')).toMatchObject([{ state: 'pending', missingCount: 1 }]);
    expect(requestAs('ana')).toMatchObject([{ state: 'approved', by: ['ana'] }]);
  });

  test('another team’s approver does not count towards a deletion’s quorum', () => {
    const deleting = {
      ...plan,
      database: { ...plan.database, rebuild: { stale: { arn: 'arn', id: 'id' } } },
    } as typeof plan;
    const check = (from: Config) => checkDeletionQuorum(deleting, createTerms(from, 'failback', 'shop'), 'ana')?.code;
    expect([check(buildTestConfig()), check(OWN)]).toEqual([undefined, 'deletion-lacks-approvers']);
  });
});

test.each(['U0DEE', 'U0NOBODY'])(
  'the refusal for the non-approver %s names only the application’s approvers',
  (user) => {
    expect(judge(user, 'approve')).toMatchObject({ next: expect.not.stringContaining('Bo') });
  },
);

test('an operation keeps the list of approvers that it began with', () => {
  const today = withList(['ana', 'bo']);
  expect(listEligibleApprovers(today, request()).map(({ id }) => id)).toEqual(['ana', 'chen']);
  expect([judge('U0CHEN', 'approve', today), judge('U0BO', 'approve', today)]).toMatchObject([
    'accepted',
    { code: 'other-team' },
  ]);
});

test.each([
  [['ana', 'bob'], ['approvers', 1], /no such name: write one of ana, bo, chen/],
  [['ana', 'constructor'], ['approvers', 1], /no such name/],
  [['ana', 'dee'], ['approvers', 1], /`approver: true` under people\.dee/],
  [['ana', 'ana'], ['approvers', 1], /twice/],
  [['ana'], ['approvers'], /needs 2 approvals .* name 1 more approver$/],
])('the approvers %j are refused, and the error names the key', (approvers, path, fix) => {
  expect(checkOwnApprovers({ ...getShop(), approvers }, buildTestConfig())).toMatchObject([
    { path, fix: expect.stringMatching(fix) },
  ]);
});

test.each([
  [['ana', 'bo'], { people: 2, requesterCounts: false }, /only a person outside this list/],
  [['ana', 'bo'], { people: 3, requesterCounts: true }, /Muster refuses a failback/],
  [['ana', 'bo'], { people: 2, requesterCounts: true }, /^$/],
  [['ana', 'bo', 'chen'], { people: 2, requesterCounts: false }, /^$/],
])('the approvers %j get a warning only if they are too few for the deletion rule %j', (approvers, rule, warning) => {
  const { approvals, ...rest } = buildTestConfig();
  const changed = { ...rest, approvals: { ...approvals, delete: { ...approvals.delete, ...rule } } };
  expect(findOwnApproverWarnings({ ...getShop(), approvers }, changed)[0]?.fix ?? '').toMatch(warning);
});

test.each([
  [['ana', 'bo'], false, /too few can approve a request by a person in this list/],
  [['ana', 'bo'], true, /^$/],
  [['ana', 'bo', 'chen'], false, /^$/],
])(
  'the approvers %j get a warning only if they are too few for a promote with requesterCounts: %s',
  (approvers, requesterCounts, warning) => {
    const { approvals, ...rest } = buildTestConfig();
    const changed = { ...rest, approvals: { ...approvals, promote: { ...approvals.promote, requesterCounts } } };
    expect(findOwnRequesterWarnings({ ...getShop(), approvers }, changed)[0]?.fix ?? '').toMatch(warning);
  },
);
