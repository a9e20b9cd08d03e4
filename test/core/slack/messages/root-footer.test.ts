import { expect, test } from 'vitest';
import { formatPlanIds } from '../../../../core/slack/messages/root-footer.ts';
import { NONCE, runningPromote } from '../../messages-world.ts';

const SECOND_HASH = 'b'.repeat(64);

test('a footer’s plan is that of the round beside it', () => {
  const streams = runningPromote();
  const first = `plan \`${streams.operation().planHash.slice(0, 12)}\``;
  const second = `plan \`${SECOND_HASH.slice(0, 12)}\`, round 2`;
  const readPlan = () => formatPlanIds(streams.operation()).split(' · ')[1];

  streams.op('approval-asked', { round: 2, planHash: SECOND_HASH, deadline: streams.now, why: null, nonce: NONCE });
  expect(readPlan()).toBe(second);
  streams.op('approval-decided', { round: 2, decision: 'declined', by: ['bo'], votes: { seq: 0, mac: '' } });
  expect(readPlan(), 'the move goes on with its approved plan').toBe(first);
  streams.op('operation-ended', { outcome: 'declined', why: 'not today' });
  expect(readPlan()).toBe(second);
});
