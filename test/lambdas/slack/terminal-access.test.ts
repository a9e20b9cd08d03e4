import { afterEach, expect, test, vi } from 'vitest';
import { listIdentities } from '../../../core/base/people.ts';
import { err } from '../../../core/base/result.ts';
import { READINESS_RUNS_KEY } from '../../../core/base/streams.ts';
import { canStillVote, type RecordedVoters } from '../../../core/base/voters.ts';
import { observeVoters } from '../../../lambdas/readiness/voters.ts';
import { checkTerminalAccounts, listTerminalMembers } from '../../../lambdas/slack/terminal-access.ts';
import { buildTestConfig, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { createDirectory, type DirectoryChanges } from '../readiness/directory.ts';

const GROUP = 'S0APPROVERS';
const config = buildTestConfig((raw) => void Object.assign(raw['slack'] as object, { approverGroup: GROUP }));
const ana = listIdentities(config).find(({ id }) => id === 'ana') ?? expect.unreachable();
const principal = ana.aws?.[0] ?? expect.unreachable();

const GONE = { deleted: true };
const members = ['U0ANA', 'U0BO'];
const DEACTIVATED = { users: { U0ANA: GONE, U0ANA2: GONE }, members };
const fail = async () => err({ kind: 'slack-down', why: 'HTTP 503' } as const);
const DOWN: ReturnType<typeof createDirectory> = { readAccount: fail, listUserGroupMembers: fail };

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Records one run of readiness a day, with these answers of Slack. */
async function record(days: readonly DirectoryChanges[]) {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  let voters: RecordedVoters | undefined;
  for (const [day, changes] of days.entries()) {
    voters = await observeVoters(config, async () => createDirectory(changes), timeAt(day * 86_400), voters);
    ledger.put(ledger.ready(READINESS_RUNS_KEY), { type: 'readiness-looked', by: 'muster', data: { voters } } as never);
  }
  return { ledger, voters: voters ?? { accounts: {} } };
}

async function judge(context: Parameters<typeof checkTerminalAccounts>[0], groupId = GROUP): Promise<string> {
  const refusal = await checkTerminalAccounts(context, principal);
  const group = await listTerminalMembers(context, groupId, principal);
  return refusal?.code ?? (group.ok && group.value.includes(principal) ? 'counts' : 'outside');
}

test.each<[string, readonly DirectoryChanges[], string]>([
  ['nothing is recorded', [], 'counts'],
  ['all was well', [{ members }], 'counts'],
  ['both accounts were deactivated', [DEACTIVATED], 'guest-or-bot'],
  ['one of two was deactivated', [{ users: { U0ANA2: GONE }, members }], 'counts'],
  ['the other was a guest', [{ users: { U0ANA: { is_restricted: true }, U0ANA2: GONE }, members }], 'guest-or-bot'],
  ['the other was unknown', [{ users: { U0ANA: null, U0ANA2: GONE }, members }], 'guest-or-bot'],
  ['both were unknown', [{ users: { U0ANA: null, U0ANA2: null }, members }], 'counts'],
  ['they were deactivated, then unknown', [DEACTIVATED, { users: { U0ANA: null, U0ANA2: null } }], 'guest-or-bot'],
  ['they were active again', [DEACTIVATED, { members }], 'counts'],
  ['the person was outside the group', [{ members: ['U0BO'] }], 'outside'],
  ['the person was outside a group that is now deleted', [{ members: ['U0BO'] }, {}], 'outside'],
  ['the person was in a group that is now deleted', [{ members }, {}], 'counts'],
])('while Slack is down, readiness and a terminal agree if %s', async (_, days, expected) => {
  const { ledger, voters } = await record(days);

  expect(await judge({ config, ledger, slack: DOWN })).toBe(expected);
  expect(canStillVote(ana, voters)).toBe(expected === 'counts');
});

test('an answer of Slack overrules the recorded one', async () => {
  const { ledger } = await record([{ ...DEACTIVATED, members: [] }]);
  expect(await judge({ config, ledger, slack: createDirectory({ members }) })).toBe('counts');
});

test('the recorded answer stands in only for the lookup that fails', async () => {
  const { ledger } = await record([{ users: { U0ANA2: GONE }, members }]);
  const slack = createDirectory({ users: { U0ANA: GONE, U0ANA2: null }, members });
  expect(await judge({ config, ledger, slack })).toBe('guest-or-bot');
});

test('the record of another group refuses no one', async () => {
  const { ledger } = await record([{ members: [] }]);
  expect(await judge({ config, ledger, slack: DOWN }, 'S0NEW')).toBe('counts');
});

test('a person without a Slack account is in no group, also while Slack is down', async () => {
  const { ledger } = await record([]);
  const people = { ana: { name: 'Pipeline', slack: [], aws: [principal], approver: true } };
  expect(await judge({ config: { ...config, people }, ledger, slack: DOWN })).toBe('outside');
});

test.each([
  ['fails', () => Promise.reject(new Error('throttled'))],
  ['hangs', () => new Promise<never>(() => undefined)],
])('if Slack is down and the ledger %s, the person is admitted', async (_, readNewest) => {
  const { ledger } = await record([DEACTIVATED]);
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  vi.useFakeTimers();

  const verdict = judge({ config, ledger: { ...ledger, readNewest }, slack: DOWN });
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await verdict).toBe('counts');
});
