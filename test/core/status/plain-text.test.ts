import { expect, test } from 'vitest';
import type { ApplicationStatus } from '../../../core/status/data.ts';
import { withPlainText } from '../../../core/status/plain-text.ts';
import { endedPromote, runningPromote } from '../messages-world.ts';
import { buildShopStatus } from '../status-world.ts';

const HOME = buildShopStatus({ scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } } });
const AWAY = buildShopStatus({
  scene: { writer: 'standby', traffic: 'standby' },
  recent: [endedPromote().operation()],
});

const withUsers = (change: Partial<ApplicationStatus['users']>): ApplicationStatus => ({
  ...HOME,
  users: { ...HOME.users, ...change },
});

const withFence = (change: object): ApplicationStatus => ({
  ...AWAY,
  followUps: AWAY.followUps.map((entry) => (entry.kind === 'fence' ? { ...entry, ...change } : entry)),
});

test.each<[string, ApplicationStatus, string]>([
  ['a fence that is not confirmed', AWAY, 'do not use us-east-1'],
  ['a fence without a to-do', { ...AWAY, followUps: [] }, 'us-east-1 is not confirmed to be stopped'],
  ['a stop that is left to people', withFence({ isLeftToPeople: true }), 'stop whatever writes in us-east-1'],
  ['the deadline for lost rows', AWAY, 'By 2026-11-21 23:15:33 UTC: to list lost rows'],
  ['two writers', { ...HOME, twoWriters: 'Both take writes.' }, 'shop has two writers. Both take writes.'],
  ['an unread ledger', { ...HOME, unread: 'timed out' }, 'could not read its ledger (timed out)'],
  ['untried writes', withUsers({ areWritesUntried: true }), 'shop passes its health check in us-east-1'],
  ['an open alert', withUsers({ canWrite: 'unknown', alertSince: HOME.at }), 'open alert since 23:14 UTC'],
  ['a failing entrance', withUsers({ canWrite: 'unknown', entranceFailure: 'api fails' }), 'shop: api fails.'],
  ['a name without an address', { ...HOME, traffic: { ...HOME.traffic, unresolved: ['a.example'] } }, 'no address'],
  ['an idle standby', { ...HOME, idleStandby: 'Too few tasks run.' }, 'Too few tasks run.'],
])('`says` reports %s', (_, status, words) => {
  const { says } = withPlainText(status);

  expect(says).toContain(words);
  expect(says).not.toMatch(/[*`<\n]|&\w+;|undefined/);
});

test('`says` has no link to the running operation, whose URL stays in the data', () => {
  const url = 'https://example.slack.com/archives/C1/p1';
  const { says, operation } = buildShopStatus({ recent: [runningPromote().operation()], url });

  expect(says).toContain('A promote is under way');
  expect(says).not.toContain(url);
  expect(operation?.url).toBe(url);
});
