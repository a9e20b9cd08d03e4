import { expect, test } from 'vitest';
import { createStreamNames, type Stream } from '../../../core/base/streams.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import { formatCrash, handleCrash } from '../../../lambdas/runner/after-crash.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  chainEvents,
  eventAt,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { stepDone } from '../steps/fixture.ts';

const from = buildPlanAndFacts();
const HOUR_S = 3_600;

/** What `crashed` answers about `verify`, so many seconds after the draft; and what it wrote. */
async function crashed(
  more: readonly ReturnType<typeof eventAt>[],
  seconds: number,
  step: 'verify' | 'report' = 'verify',
) {
  const yes = { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } } as const;
  const streams: Record<string, readonly ReturnType<typeof eventAt>[]> = {
    op: [
      ...listRequestEvents(from.plan, from.facts),
      eventAt({ type: 'approval-decided', by: 'muster', data: yes }, 60),
      ...more,
    ],
    vote: [castVote('bo', 'approve', 59, from.plan)],
  };
  const written: string[] = [];
  const read = async (stream: Stream) => chainEvents(stream, streams[stream.split('#')[0] ?? ''] ?? []);
  const ledger: Ledger = {
    ...createStreamNames('us-west-2'),
    read,
    readAll: (all) => Promise.all(all.map(read)),
    readNewest: async () => [],
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    append: async (stream, decide) => {
      const event = await decide(await ledger.read(stream));
      if (event !== undefined) written.push(event.type);
      return { records: [], appended: undefined };
    },
  };
  const getNow_ms = (): number => Date.parse(timeAt(seconds));
  const world = {
    config: buildTestConfig(),
    ledger,
    getNow_ms,
    createNonce: () => 'n0nce',
  } as unknown as StepDependencies;
  const error = { Error: 'Runtime.ExitError', Cause: 'signal: killed' };
  return { answer: await handleCrash({ operation: OPERATION_ID, step, error }, world), written };
}
const paused = eventAt(
  {
    type: 'step-paused',
    by: 'step:verify',
    data: { step: 'verify', why: 'it died', deadline: timeAt(100_000), nonce: 'n' },
  },
  100,
);

test('a crashed step pauses its operation, and is called again soon', async () => {
  expect(await crashed([], 100)).toEqual({ answer: { status: 'again', wait_s: 2 }, written: ['step-paused'] });
});

test.each([
  [200, 60],
  [60 + HOUR_S, 240],
  [60 + 4 * HOUR_S, 600],
])('a paused step that crashes again at second %i is retried after %i s', async (seconds, wait_s) => {
  expect(await crashed([paused], seconds)).toEqual({ answer: { status: 'again', wait_s }, written: [] });
});

test.each([
  [200, 60],
  [60 + 4 * HOUR_S, 600],
])('a report step that crashes at second %i is retried after %i s without pausing', async (seconds, wait_s) => {
  expect(await crashed([], seconds, 'report')).toEqual({ answer: { status: 'again', wait_s }, written: [] });
});

test('a step that crashes after finishing is retried immediately, then once a minute', async () => {
  expect((await crashed([stepDone('verify', 100)], 130)).answer).toEqual({ status: 'again', wait_s: 1 });
  expect((await crashed([stepDone('verify', 100)], 161)).answer).toEqual({ status: 'again', wait_s: 60 });
});

test.each([
  [
    {
      Error: 'Sandbox.Timedout',
      Cause:
        '{"errorType":"Sandbox.Timedout","errorMessage":"RequestId: 86e8 Error: Task timed out after 110.00 seconds"}',
    },
    'Sandbox.Timedout: Task timed out after 110.00 seconds',
  ],
  [
    { Error: 'TypeError', Cause: '{"errorType":"TypeError","errorMessage":"no \\"x\\" here","trace":["at a"]}' },
    'TypeError: no "x" here',
  ],
  [
    { Error: 'Lambda.TooManyRequestsException', Cause: 'Rate Exceeded.' },
    'Lambda.TooManyRequestsException: Rate Exceeded.',
  ],
  [{ Error: 'Unknown', Cause: '' }, 'Unknown: it gave no reason'],
])('the pause explains why the step’s function crashed: %j', (error, words) => {
  expect(formatCrash(error)).toBe(words);
});
