import { expect, test } from 'vitest';
import { findStaleApprovalReason } from '../../../core/approvals/freshness.ts';
import { findPauseDecision } from '../../../core/approvals/pause-decision.ts';
import { createVotingContext } from '../../../core/approvals/quorum.ts';
import { canRequestCount } from '../../../core/approvals/voters.ts';
import { evaluateVote } from '../../../core/approvals/votes.ts';
import {
  approvedOperation,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  listRequestEvents,
  NONCE,
  timeAt,
} from '../fixture.ts';
import { FACTS, PLAN } from '../operation/rounds-fixture.ts';

const REQUESTED = foldEvents(listRequestEvents(PLAN, FACTS));

/** Returns the configuration after a deploy that has given people these Slack accounts. */
const assignAccounts = (accounts: Readonly<Record<string, string>>): ReturnType<typeof buildTestConfig> =>
  buildTestConfig((raw) => {
    for (const [id, person] of Object.entries(raw['people'] as Record<string, object>))
      if (id in accounts) Object.assign(person, { slack: [accounts[id]] });
  });

test('a request no longer counts once a deploy has removed the account that made it', () => {
  expect(canRequestCount(assignAccounts({ ana: 'U0ANA' }), REQUESTED)).toBe(true);
  expect(canRequestCount(assignAccounts({ ana: 'U0ANA2' }), REQUESTED)).toBe(false);
});

test('an approver’s request starts no work if it was not counted', () => {
  const request = { ...REQUESTED.request, notCountedReason: 'Slack did not confirm the account' };
  expect(canRequestCount(buildTestConfig(), { ...REQUESTED, request })).toBe(false);
});

test('a deploy cannot turn the requester’s second account into a second person', () => {
  const ballot = createVotingContext(assignAccounts({ ana: 'U0ANA', bo: 'U0ANA2' }), REQUESTED);
  const request = {
    slackUser: 'U0ANA2',
    choice: 'approve',
    round: 1,
    nonce: NONCE,
    step: undefined,
    reason: undefined,
  } as const;
  expect(evaluateVote(ballot, request, timeAt(60))).toMatchObject({ refusal: { code: 'approver-since' } });
});

test.each([
  [99, undefined],
  [101, 'skip'],
])('a vote of second %i that names the pause of second 100 decides: %s', (at_s, expected) => {
  const step = 'scale-out';
  const pause = eventAt(
    { type: 'step-paused', by: 'muster', data: { step, why: '', deadline: timeAt(900), nonce: 'n' } },
    100,
  );
  const reference = { step, pausedAt: pause.at } as const;
  const operation = foldEvents(
    [...listRequestEvents(PLAN, FACTS), pause],
    [castVote('bo', 'skip', at_s, PLAN, reference)],
  );

  expect(
    [...operation.steps.values()].map((state) => findPauseDecision(buildTestConfig(), operation, state)?.choice),
  ).toEqual([expected]);
});

test('an approval ends if a lost home answers while the standby’s instance starts', () => {
  const addInstance = { id: 'shop-usw2-1', cluster: 'shop-usw2', class: 'db.r6g.large', when: 'before-move' } as const;
  const approved = approvedOperation([], {
    plan: { ...PLAN, database: { ...PLAN.database, addInstance } } as typeof PLAN,
    facts: FACTS,
  });
  const answered = { ...approved, home: { ...approved.home, answeredAt: timeAt(200) } };

  expect(findStaleApprovalReason(approved, 30, Date.parse(timeAt(300)))).toBeUndefined();
  expect(findStaleApprovalReason(answered, 30, Date.parse(timeAt(300)))).toContain('us-east-1 has answered');
});
