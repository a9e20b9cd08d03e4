import { expect, test } from 'vitest';
import { findHomeRecovery } from '../../../core/operation/home-recovery.ts';
import type { UsersObserved } from '../../../core/plan/placement/users.ts';
import { requestedPromote } from '../messages-world.ts';
import { HOME, STANDBY } from '../placements.ts';

const SERVED = { canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;

/** Returns a request about a lost home, after the reconciler has made these observations. */
function observe(changes: readonly Partial<UsersObserved>[]) {
  const streams = requestedPromote();
  for (const change of changes) streams.pass(60).op('users-observed', { ...SERVED, at: streams.now, ...change });
  return streams.operation();
}

test('a recovery begins with the first observation of served users', () => {
  const operation = observe([{ canWrite: 'some' }, {}, {}]);
  expect(findHomeRecovery(operation)).toEqual({ since: operation.users[1]?.at, hasRelapsed: false, isLocated: true });
});

test.each<[string, readonly Partial<UsersObserved>[]]>([
  ['some users fail again', [{}, { canWrite: 'some' }]],
  ['the newest check is inconclusive', [{}, { canWrite: 'unknown' }]],
  ['test writes have failed', [{ writeWarning: 'HTTP 500' }, {}]],
  ['the users’ address is closed to Muster', [{ isNameClosed: true }]],
  ['the standby serves the users', [{ regions: [STANDBY] }]],
  ['the writer has left', [{ writer: STANDBY }]],
])('home has not recovered if %s', (_, changes) => {
  expect(findHomeRecovery(observe(changes))).toBeUndefined();
});

test('served users behind a proxy count as a recovery, unless home was lost', () => {
  const operation = observe([{ regions: [] }]);
  const impaired = { ...operation, facts: { ...operation.facts, verdict: 'impaired' } } as const;
  expect([operation, impaired].map((one) => findHomeRecovery(one)?.isLocated)).toEqual([undefined, false]);
});
