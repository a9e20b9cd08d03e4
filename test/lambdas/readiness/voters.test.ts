import { afterEach, expect, test, vi } from 'vitest';
import { err } from '../../../core/base/result.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { observeVoters } from '../../../lambdas/readiness/voters.ts';
import type { SlackFailure } from '../../../lambdas/slack/slack.ts';
import { EXAMPLE_YAML } from '../../core/fixture.ts';
import { createDirectory } from './directory.ts';

const parsed = parseConfig(EXAMPLE_YAML.replace('\nslack:\n', '$&  approverGroup: S0APPROVERS\n'));
const config = parsed.ok ? parsed.value.config : expect.unreachable();
const atHour = (hour: number): string => new Date(Date.UTC(2026, 10, 1, hour)).toISOString();
const members = ['U0ANA', 'U0BO', 'U0CHEN'];
const observeWithoutBo = () =>
  observeVoters(config, async () => createDirectory({ users: { U0BO: { deleted: true } }, members }), atHour(0));
const failWith = (failure: SlackFailure) => async () => ({
  readAccount: async () => err(failure),
  listUserGroupMembers: async () => err(failure),
});
afterEach(() => vi.useRealTimers());

test('readiness looks up a sound account once a day, and one with a problem in every run', async () => {
  const directory = createDirectory({ members });
  const readAccount = vi.spyOn(directory, 'readAccount');
  let voters = await observeWithoutBo();
  for (const [hour, ids] of [
    [1, ['U0BO']],
    [22, []],
    [23, ['U0ANA', 'U0ANA2', 'U0CHEN']],
  ] as const) {
    readAccount.mockClear();
    voters = await observeVoters(config, async () => directory, atHour(hour), voters);
    expect(readAccount.mock.calls.flat()).toEqual(ids);
  }
});

test.each<[string, Parameters<typeof observeVoters>[1]]>([
  ['a 429', failWith({ kind: 'rate-limited', retry_s: 30 })],
  ['an outage', failWith({ kind: 'slack-down', why: '503' })],
  ['a revoked token', failWith({ kind: 'rejected', code: 'token_revoked', why: '' })],
  ['a missing token', () => Promise.reject(new Error('no token'))],
  ['a call that never ends', () => new Promise(() => undefined)],
])('the last answers about the approvers stand after %s', async (_, connect) => {
  const previous = await observeWithoutBo();
  vi.useFakeTimers();
  const voters = observeVoters(config, connect, atHour(24), previous);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(await voters).toEqual(previous);
});
