import { expect, test } from 'vitest';
import { areOtherClientsAccepted } from '../../../../core/steps/promote-database/loss-doubt.ts';
import { runningPromote } from '../../messages-world.ts';

test('skipping a pause about a failing standby does not accept losing other clients’ writes', () => {
  const step = 'promote-database';
  const streams = runningPromote();
  const skip = (why: string) =>
    streams
      .op('step-paused', { step, why, deadline: streams.now, nonce: why, canSkip: true, isGate: true })
      .pass(10)
      .op('step-resumed', { step, choice: 'skip', by: 'ana' });
  streams.op('step-noted', { step, note: { kind: 'gate-closed', says: 'The standby fails' } });
  skip('The standby fails').op('step-noted', { step, note: { kind: 'gate-opened' } });
  expect(areOtherClientsAccepted(streams.operation())).toBe(false);
  expect(areOtherClientsAccepted(skip('Other clients may still write').operation())).toBe(true);
});
