import { describe, expect, test } from 'vitest';
import type { StepId } from '../../../../core/base/step-rules.ts';
import { castVote, eventAt, foldEvents, listRequestEvents, NONCE, timeAt } from '../../fixture.ts';
import { ask, decide, FACTS, failPage, PLAN, PLAN_HASH, page, type Timed } from '../rounds-fixture.ts';

const OPENING = listRequestEvents(PLAN, FACTS);
const OTHER_PLAN = { ...PLAN, maxLoss_s: 900 };
const listRounds = (events: readonly Timed[], votes: readonly Timed[] = []) =>
  foldEvents([...OPENING, ...events], votes).rounds;

describe('an approval round', () => {
  test('a new approval round is undecided and refers to the current plan', () => {
    expect(listRounds([])).toEqual([
      {
        round: 1,
        planHash: PLAN_HASH,
        plan: PLAN,
        facts: FACTS,
        askedAt: timeAt(6),
        askedBy: 'step:request-approval',
        deadline: timeAt(900),
        why: null,
        isRenewal: false,
        nonce: NONCE,
        lastPageStage: 0,
        votes: [],
      },
    ]);
  });
  test('a later approval round has its own plan and inherits no votes', () => {
    const facts = { ...FACTS, observedAt: timeAt(70) };
    const own = { plan: OTHER_PLAN, planHash: 'other', facts, isRenewal: true, lostRegion: 'us-east-1' } as const;
    const [, second] = listRounds([ask(2, 70, own)], [castVote('bo', 'approve', 50, PLAN)]);
    expect(second).toMatchObject({ ...own, votes: [] });
  });
  test('an approval round keeps its first decision', () => {
    const rounds = listRounds([ask(2, 20), decide(1, 'declined', 30, ['bo']), decide(1, 'approved', 40, ['ana'])]);
    expect(rounds.map(({ decision }) => decision)).toEqual([
      { outcome: 'declined', by: ['bo'], at: timeAt(30) },
      undefined,
    ]);
  });
  test.each<[StepId, string | undefined]>([
    ['promote-database', 'not-needed'],
    ['fence', undefined],
  ])('an open round becomes `not-needed` only when the step that opened it finishes: %s', (step, outcome) => {
    const done = eventAt({ type: 'step-done', by: `step:${step}`, data: { step, outcome: 'done', detail: '' } }, 90);
    const rounds = listRounds([ask(2, 20), decide(2, 'declined', 30), ask(3, 40), done]);
    expect(rounds.map(({ decision }) => decision?.outcome)).toEqual([undefined, 'declined', outcome]);
  });
  test('an approval round keeps its newest task token', () => {
    const wait = (token: string) => eventAt({ type: 'approval-waiting', by: 'muster', data: { round: 2, token } }, 30);
    expect(listRounds([ask(2, 20), wait('old'), wait('new')]).map(({ taskToken: token }) => token)).toEqual([
      undefined,
      'new',
    ]);
  });
  test.each([
    ['both were sent', [page(2, 1, 30), page(2, 2, 40)], [1, 2], undefined],
    ['the second failed', [page(2, 1, 30), page(2, 2, 40), failPage(2, 2, 41)], [1], timeAt(41)],
    ['the first failed', [page(2, 1, 30), failPage(2, 1, 31), page(2, 2, 40)], [2], undefined],
  ])('an approval round records which pager notifications were sent: %s', (_, pages, sentPageStages, pageFailedAt) => {
    const [, second] = listRounds([page(1, 3, 10), ask(2, 20), ...pages]);
    expect(second).toMatchObject({ lastPageStage: 2, sentPageStages, pageFailedAt });
  });
});

describe('a vote', () => {
  const countVotes = (cast: Timed) => listRounds([], [cast])[0]?.votes.length;

  test.each([
    ['approve', 0, 0],
    ['approve-alone', 0, 0],
    ['armed', 0, 0],
    ['decline', 0, 1],
    ['extend', 1, 0],
    ['retry', 1, 1],
    ['skip', 1, 1],
  ] as const)(
    'a vote to %s counts %i times for another plan, and %i times after the deadline',
    (choice, other, late) => {
      expect(countVotes(castVote('bo', choice, 900, PLAN))).toBe(1);
      expect(countVotes(castVote('bo', choice, 50, OTHER_PLAN))).toBe(other);
      expect(countVotes(castVote('bo', choice, 901, PLAN))).toBe(late);
    },
  );
  test('a vote counts only in its own round, and only if it was accepted', () => {
    const votes = [
      castVote('ana', 'approve', 30, PLAN, { round: 3 }),
      castVote('bo', 'approve', 31, PLAN, { round: 2 }),
      castVote('chen', 'approve', 32, PLAN, { round: 2, accepted: false }),
    ];
    expect(
      listRounds([ask(2, 20)], votes).map((round) => [round.votes.map((v) => v.identity), round.armedHold]),
    ).toEqual([
      [[], undefined],
      [['bo'], undefined],
    ]);
  });
  test('only a vote to extend moves the deadline', () => {
    const votes = [castVote('bo', 'approve', 50, PLAN), castVote('chen', 'extend', 51, PLAN)];
    expect(listRounds([], votes)[0]?.deadline).toBe(timeAt(900 + 15 * 60));
  });
  test('a withheld automatic vote records its reason and does not count as an approval', () => {
    const [held] = listRounds([], [castVote('Muster', 'armed', 70, PLAN, { accepted: false, reason: 'home answers' })]);
    expect(held).toMatchObject({ votes: [], armedHold: { says: 'home answers', at: timeAt(70) } });
  });
});
