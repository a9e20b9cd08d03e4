import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import type { VoteChoice } from '../../../../core/events/events.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import type { StepDependencies } from '../../../../lambdas/runner/dependencies.ts';
import { recordRoundIfDecided } from '../../../../lambdas/runner/round.ts';
import { requireOperation } from '../../../../lambdas/runner/step-events.ts';
import { recordVote } from '../../../../lambdas/slack/approve/vote.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  listRequestEvents,
  NONCE,
  OPERATION_ID,
  timeAt,
} from '../../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';

const CONFIG = buildTestConfig();

vi.useFakeTimers({ toFake: ['Date'] });
beforeEach(() => void vi.setSystemTime(timeAt(0)));
afterAll(() => void vi.useRealTimers());

/** Bo presses 899 s after the draft; the deadline is second 900. What takes time takes it until `until`. */
async function pressed(choice: VoteChoice, slow: 'look-up' | 'writing', until: number, isSettledFirst = false) {
  vi.setSystemTime(timeAt(899));
  const ledger = createMemoryLedger({
    now: () => new Date().toISOString(),
    at: (point) => {
      if (point === 'append' && slow === 'writing') vi.setSystemTime(timeAt(until));
    },
  });
  const terms = createTerms(CONFIG, 'promote', 'shop');
  const { plan, facts } = buildPlanAndFacts('lost', { terms });
  for (const { event } of listRequestEvents(plan, facts, 'ana', terms)) ledger.put(ledger.op(OPERATION_ID), event);
  const world: StepDependencies = {
    config: CONFIG,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: Date.now,
    createNonce: () => 'n',
  };
  const settle = async () => recordRoundIfDecided(world, await requireOperation(world, OPERATION_ID));
  const incoming = {
    operation: OPERATION_ID,
    slackUser: 'U0BO',
    choice,
    round: 1,
    nonce: NONCE,
    step: undefined,
    reason: 'because',
    typedConfirmation: 'us-west-2',
    click: 'click',
  };
  const context = { config: CONFIG, environment: ENVIRONMENT, ledger, slack: {} as never };
  const refusal = await recordVote(context, incoming, async () => {
    if (slow === 'look-up') vi.setSystemTime(timeAt(until));
    if (isSettledFirst) await settle();
    return undefined;
  });
  vi.setSystemTime(timeAt(until + 1));
  return [refusal?.code, (await settle()).rounds[0]?.decision?.outcome];
}

test('an approval is rejected as expired if the Slack account lookup finishes after the deadline', async () => {
  expect(await pressed('approve', 'look-up', 899)).toEqual([undefined, 'approved']);
  expect(await pressed('approve', 'look-up', 907)).toEqual(['request-expired', 'expired']);
  expect(await pressed('approve', 'look-up', 907, true)).toEqual(['request-expired', 'expired']);
});

test('an approval or an extension that was written after the deadline does not count', async () => {
  expect(await pressed('approve', 'writing', 907)).toEqual(['request-expired', 'expired']);
  expect(await pressed('extend', 'writing', 907)).toEqual(['request-expired', 'expired']);
});

test('a Decline that was pressed in time counts, however late it was written', async () => {
  expect(await pressed('decline', 'writing', 907)).toEqual([undefined, 'declined']);
});
