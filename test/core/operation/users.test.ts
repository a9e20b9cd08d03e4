import { expect, test } from 'vitest';
import { listUserImpactTimes } from '../../../core/operation/users.ts';
import { NONCE, requestedPromote } from '../messages-world.ts';

test('a planned fence does not count as interrupting users once the move becomes a forced one', () => {
  const forced = requestedPromote().approve().pass(5).start('fence', 'us-east-1');
  const planned = requestedPromote({ verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } })
    .approve()
    .pass(5)
    .start('fence', 'us-east-1');
  expect(listUserImpactTimes(forced.operation())).toEqual([forced.now]);
  const { plan, planHash, facts } = forced.operation();
  planned
    .pass(60)
    .op('approval-asked', { round: 2, plan, planHash, facts, deadline: '2027', why: 'home is lost', nonce: NONCE })
    .vote('bo', 'approve')
    .op('approval-decided', { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } });
  expect(planned.operation().plan.forced).toBe(true);
  expect(listUserImpactTimes(planned.operation())).toEqual([]);
});
