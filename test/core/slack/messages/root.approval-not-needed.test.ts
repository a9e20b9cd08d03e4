import { expect, test } from 'vitest';
import { evaluateGate } from '../../../../core/approvals/gate.ts';
import { createVotingContext } from '../../../../core/approvals/quorum.ts';
import { evaluateVote } from '../../../../core/approvals/votes.ts';
import { getCurrentRound } from '../../../../core/operation/operation.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { buildThreadUpdate } from '../../../../core/slack/messages/thread.ts';
import { buttonsOf } from '../../messages-text.ts';
import { choicesOf, NONCE, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

/** The failover was stuck, so people are asked about the detach. Then it ends by itself. */
function endedByItself() {
  const streams = runningPromote().pass(700);
  const [choice] = choicesOf();
  if (choice === undefined) throw new Error('no plan');
  const { plan, facts } = choice;
  const detach = { ...plan, database: { ...plan.database, method: 'detach' } } as typeof plan;
  const deadline = new Date(Date.parse(streams.now) + 15 * 60_000).toISOString();
  const asked = { round: 2, planHash: 'detach', deadline, why: 'it is stuck', nonce: NONCE, plan: detach, facts };
  return streams
    .op('approval-asked', asked, 'step:promote-database')
    .pass(20)
    .done('promote-database', 'the writer is in us-west-2, by failover')
    .start('switch-traffic')
    .pass(5);
}

const voteOf = (choice: 'approve' | 'extend') => ({
  slackUser: 'U0BO',
  choice,
  round: 2,
  nonce: NONCE,
  step: undefined,
  reason: undefined,
});

test('an approval request about a step closes when the step ends', () => {
  const streams = endedByItself();
  const operation = streams.operation();
  expect(getCurrentRound(operation)?.decision?.outcome).toBe('not-needed');
  expect(buttonsOf(renderRootMessage(operation, TEAM_CONFIG, streams.now)).map((one) => one.action_id)).not.toContain(
    'approve',
  );
  const history = { events: streams.events(), votes: streams.votes(), headMac: '' };
  const { lines } = buildThreadUpdate(operation, history, { opSeq: 0, voteSeq: 0 }, TEAM_CONFIG);
  expect(lines.filter((one) => one.includes('No approval is needed any more'))).toHaveLength(1);
  expect(evaluateGate(TEAM_CONFIG, operation, 'switch-traffic', streams.now)).toEqual({ do: 'run' });
});

test.each(['approve', 'extend'] as const)(
  'a vote to %s is refused with its reason once approval is no longer needed',
  (choice) => {
    const streams = endedByItself();
    const judged = evaluateVote(createVotingContext(TEAM_CONFIG, streams.operation()), voteOf(choice), streams.now);
    expect(judged).toMatchObject({ accepted: false, refusal: { code: 'request-not-needed' } });
  },
);

test('an approval recorded after its step has ended does not change the plan', () => {
  const streams = endedByItself();
  const before = streams.operation();
  const late = streams
    .op('approval-decided', { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } })
    .operation();
  expect(late.plan.database.method).toBe('failover');
  expect(late.planHash).toBe(before.planHash);
});
