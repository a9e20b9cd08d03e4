import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { refuse } from '../../../../core/base/refusals.ts';
import { type NewEvent, toEvents } from '../../../../core/events/events.ts';
import { withDeletion } from '../../../../core/steps/delete-stale/stale.ts';
import type { IncomingVote } from '../../../../lambdas/slack/approve/incoming.ts';
import { checkRequiredInputs, recordVote, type VerifyVoter } from '../../../../lambdas/slack/approve/vote.ts';
import { END_OPERATION } from '../../../core/acts.ts';
import {
  buildTestConfig,
  HOME,
  listRequestEvents,
  NONCE,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { decide, FACTS, PLAN } from '../../../core/operation/rounds-fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../../memory-ledger.ts';
import { planFailback } from '../../steps/stale-fixture.ts';

const APPROVAL: IncomingVote = {
  operation: OPERATION_ID,
  slackUser: 'U0BO',
  choice: 'approve',
  round: 1,
  nonce: NONCE,
  step: undefined,
  reason: undefined,
  typedConfirmation: STANDBY,
  click: 'first',
};

let ledger: MemoryLedger;
/** An event that a step records while the vote is being written. */
let racingEvent: NewEvent | undefined;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(timeAt(60)) });
  racingEvent = undefined;
  ledger = createMemoryLedger({
    now: () => new Date().toISOString(),
    at: (point) => {
      if (point === 'append' && racingEvent) ledger.put(ledger.op(OPERATION_ID), racingEvent);
    },
  });
  for (const { event } of listRequestEvents(PLAN, FACTS)) ledger.put(ledger.op(OPERATION_ID), event);
});
afterEach(() => void vi.useRealTimers());

/** Returns the refusal's code, or undefined if the vote counts. */
async function castVote(
  change: Partial<IncomingVote> = {},
  verifyVoter: VerifyVoter = async () => undefined,
): Promise<string | undefined> {
  const context = { config: buildTestConfig(), environment: ENVIRONMENT, ledger, slack: {} as never };
  return (await recordVote(context, { ...APPROVAL, ...change }, verifyVoter))?.code;
}

const readData = async (kind: 'vote' | 'abort'): Promise<readonly unknown[]> =>
  toEvents(await ledger.read(ledger[kind](OPERATION_ID))).map(({ data }) => data);

test.each<[string, Partial<IncomingVote>, string]>([
  ['an approval of a failover with the wrong region', { typedConfirmation: HOME }, 'typed-mismatch'],
  ['an approval of a failover without a region', { typedConfirmation: undefined }, 'typed-mismatch'],
  ['a decline with an empty reason', { choice: 'decline', reason: '' }, 'reason-missing'],
])('%s is refused', async (_, change, code) => {
  expect(await castVote(change)).toBe(code);
  expect(await readData('vote')).toEqual([]);
});

test('an approver must give a reason to delete a database that has clients', () => {
  const plan = withDeletion(planFailback(), { snapshot: 'kept', despiteClients: true });
  const approval = { ...APPROVAL, typedConfirmation: 'shop-use1' };

  expect(checkRequiredInputs(plan, approval)?.code).toBe('reason-missing');
  expect(checkRequiredInputs(plan, { ...approval, reason: 'it is only a monitor' })).toBeUndefined();
});

test('an approval does not count unless Slack confirms the voter', async () => {
  expect(await castVote({}, async () => refuse('not-listed', { approvers: 'Ana' }))).toBe('not-listed');
  expect(await readData('vote')).toMatchObject([{ accepted: false }]);
});

test.each([{ click: 'second' }, { slackUser: 'U0CHEN' }])(
  'a decline with %j is not dropped as a second delivery',
  async (change) => {
    await castVote({ choice: 'extend' });
    await castVote({ choice: 'decline', ...change });
    expect(await readData('vote')).toMatchObject([{ choice: 'extend' }, { choice: 'decline', accepted: true }]);
  },
);

test.each([
  ['not-needed', 'request-not-needed'],
  ['expired', 'request-expired'],
] as const)('an approver learns that the round closed as %s while the vote was written', async (outcome, code) => {
  racingEvent = decide(1, outcome, 60).event;
  expect(await castVote()).toBe(code);
});

test('a Retry names its pause, so that it cannot end a later one', async () => {
  const step = 'scale-out';
  ledger.put(ledger.op(OPERATION_ID), {
    type: 'step-paused',
    by: 'muster',
    data: { step, why: '', deadline: timeAt(900), nonce: NONCE },
  });
  vi.setSystemTime(timeAt(90));

  await castVote({ choice: 'retry', step });
  expect(await readData('vote')).toMatchObject([{ accepted: true, pausedAt: timeAt(60) }]);
});

test('a listed person who is no approver cannot abort another’s request', async () => {
  expect(await castVote({ choice: 'abort', slackUser: 'U0DEE' })).toBe('not-an-approver');
  expect(await readData('abort')).toEqual([]);
});

test('a second abort is accepted, and the first one stands', async () => {
  await castVote({ choice: 'abort' });
  expect(await castVote({ choice: 'abort', slackUser: 'U0CHEN' })).toBeUndefined();
  expect(await readData('abort')).toMatchObject([{ identity: 'bo' }]);
});

test('an abort is refused once the operation is ending', async () => {
  ledger.put(ledger.abort(OPERATION_ID), {
    type: 'no-return',
    by: 'step:close',
    data: { step: 'close', act: END_OPERATION, how: 'ended' },
  });
  expect(await castVote({ choice: 'abort' })).toBe('operation-over');
});
