import { expect, test } from 'vitest';
import { fitDecisionLines } from '../../../../core/slack/messages/decision.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { NONCE, requestedPromote, TEAM_CONFIG } from '../../messages-world.ts';

test.each([
  [2, true],
  [3, false],
])(
  'the warning that a plan would now be refused appears only in the affected round: round %i',
  (lastRound, isShown) => {
    const streams = requestedPromote();
    const { plan, planHash, facts } = streams.operation();
    for (let round = 2; round <= lastRound; round++) {
      const deadline = new Date(Date.parse(streams.now) + 900_000).toISOString();
      const why = 'the earlier request expired, and this is the final try';
      streams.op('approval-asked', {
        round,
        planHash,
        deadline,
        why,
        nonce: NONCE,
        plan,
        facts: { ...facts, refusedInRound: 2 },
      });
    }
    const message = JSON.stringify(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now));
    expect(message.includes('Muster would refuse this plan now')).toBe(isShown);
  },
);

test('a request that is repeated unchanged says so only if the screen has room', () => {
  const operation = requestedPromote()
    .op('approval-decided', { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } })
    .ask('the earlier request expired')
    .operation();
  expect(fitDecisionLines(operation, TEAM_CONFIG, 100).join()).toContain('What changed');
  expect(fitDecisionLines(operation, TEAM_CONFIG, 1).join()).not.toContain('What changed');
});
