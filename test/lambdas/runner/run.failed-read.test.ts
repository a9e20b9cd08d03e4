import { Readable } from 'node:stream';
import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { expect, onTestFinished, test, vi } from 'vitest';
import { formatPlainSummary } from '../../../core/slack/messages/root.ts';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { createBestEffortRetry, createClientConfig } from '../../../lambdas/base/clients.ts';
import { tryCall } from '../../../lambdas/base/errors.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Decision, Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER } from '../../core/acts.ts';
import { eventAt, OPERATION_ID, STANDBY, timeAt } from '../../core/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

const step = 'scale-out';
const START_S = 70;
const REASON = 'because no identity-based policy allows the kms:DescribeKey action';
const DENIAL = `User: arn:aws:sts::111122223333:assumed-role/r/s is not authorized to perform: kms:DescribeKey on resource: arn:aws:kms:us-east-1:111122223333:key/k ${REASON}`;

/** Returns a read through the real SDK, which gets this error without a network. */
const failWith =
  (code: string, message: string, statusCode = 400) =>
  () =>
    new KMSClient({
      ...createClientConfig(STANDBY, createBestEffortRetry(1_000)),
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
      requestHandler: {
        handle: async () => ({
          response: {
            statusCode,
            headers: {},
            body: Readable.from([Buffer.from(JSON.stringify({ __type: code, message }))]),
          },
        }),
      },
    }).send(new DescribeKeyCommand({ KeyId: 'k' }));

const THROWS = { observe: failWith('AccessDeniedException', DENIAL) };
const THROTTLED = { observe: failWith('ThrottlingException', 'Rate exceeded') };
const swallow = (decision: Decision): Partial<Step> => ({
  observe: () => tryCall(THROWS.observe()),
  decide: () => decision,
});

/** Returns a function that makes one attempt at each of the given seconds since the step's start. */
function startStep(base: Partial<Step> = {}) {
  const events = [eventAt({ type: 'step-started', by: 'step:scale-out', data: { step, region: STANDBY } }, START_S)];
  const plain: Step = {
    definition,
    getTimeLimit_s: () => 900,
    atLimit: 'pause',
    observe: async () => null,
    decide: () => ({ do: 'wait', why: 'tasks start' }),
    perform: async () => undefined,
  };
  return async (more: Partial<Step>, ...times_s: number[]) => {
    for (const time_s of times_s) {
      const { world } = setUpLedger(events, START_S + time_s);
      const read = () => world.ledger.read(world.ledger.op(OPERATION_ID));
      const { length } = await read();
      const environment = { ...world.environment, region: STANDBY };
      await runStep({ ...plain, ...base, ...more }, { operation: OPERATION_ID, step }, { ...world, environment });
      for (const { event } of (await read()).slice(length)) {
        const { type, by, data } = event;
        events.push(eventAt({ type, by, data } as Parameters<typeof eventAt>[0], START_S + time_s));
      }
    }
    const { world } = setUpLedger(events, 0);
    const operation = await requireOperation(world, OPERATION_ID);
    const summary = formatPlainSummary(operation, world.config, timeAt(START_S + Math.max(...times_s)));
    return { ...operation.steps.get(step), summary, eventCount: events.length - 1 };
  };
}

test.each([
  ['throws', THROWS],
  ['quotes', swallow({ do: 'wait', why: `it cannot be seen (${DENIAL})` })],
  ['waits for', swallow({ do: 'wait', why: 'it settles', lacksRead: true })],
])('a denial that the step %s shows after 30 s, and stalls after two minutes', async (_, denied) => {
  const poll = startStep();
  const summary = expect.stringContaining(`AWS denied kms:DescribeKey ${REASON}`);
  expect(await poll(denied, 1, 30)).toMatchObject({ status: 'running', summary });
  expect(await poll(denied, 119)).toMatchObject({ status: 'running' });
  expect(await poll(denied, 120, 500, 1_000)).toMatchObject({ pause: { cause: 'stalled' }, summary, eventCount: 3 });
});

test('when the read works again, the step leaves its pause before it acts, and its time limit restarts', async () => {
  const perform = vi.fn(async () => undefined);
  const poll = startStep({ perform });
  await poll(THROWS, 30, 120);
  expect(await poll(THROTTLED, 1_000)).toMatchObject({ pause: { cause: 'stalled' } });
  await poll({ decide: () => ({ do: 'change', changes: [{ action: null, act: FAILOVER }] }) }, 2_000);
  expect(perform).not.toHaveBeenCalled();
  expect(await poll({}, 2_001)).toMatchObject({ status: 'running', summary: expect.not.stringContaining('denied') });
});

test('a step that stops waiting for a denied read keeps its elapsed time', async () => {
  const poll = startStep();
  await poll(THROWS, 30, 120);
  const state = await poll(swallow({ do: 'wait', why: 'tasks start' }), 200);
  expect([state.status, state.unblockedAt]).toEqual(['running', undefined]);
});

test.each([
  ['AccessDeniedException', DENIAL, 400, /Allow it for the role muster-step-scale-out-us-west-2 on arn:aws:kms/],
  ['AccessDeniedException', DENIAL.replace(REASON, 'with an explicit deny'), 400, /deny\. Exempt the role /],
  ['KMSAccessDeniedException', 'The key is closed', 400, /closed\. Allow it/],
  ['InvalidClientTokenId', 'The token is invalid', 403, /DescribeKey: The token is invalid$/],
])('the advice fits the denial %s (%#)', async (code, message, status, advice) => {
  const { progress } = await startStep()({ observe: failWith(code, message, status) }, 30);
  expect(progress?.failedRead?.says).toMatch(advice);
});

test('a late denial gets its own two minutes', async () => {
  expect(await startStep()(THROWS, 600, 680)).toMatchObject({ status: 'running' });
});

test.each([
  ['throttling', THROTTLED, 'KMS DescribeKey failed: ThrottlingException: Rate exceeded'],
  ['a denial that the step can do without', swallow({ do: 'wait', why: 'tasks start' }), 'AWS denied kms:DescribeKey'],
  ['the denial of a shortcut', { ...THROWS, isShortcut: true as const }, 'AWS denied kms:DescribeKey'],
])('%s shows at the usual pace, and pauses nothing', async (_, failing, text) => {
  const state = await startStep()(failing, 1, 30, 31, 32, 300, 301);
  expect(state).toMatchObject({ status: 'running', summary: expect.stringContaining(text), eventCount: 2 });
});

test.each([
  ['AccessDeniedException', 'AWS denied KMS DescribeKey: no'],
  ['NotFoundException', 'KMS DescribeKey was refused: NotFoundException: no'],
])('the stall for %s names the call although AWS does not', async (code, why) => {
  const { pause } = await startStep()({ observe: failWith(code, 'no') }, 30, 120);
  expect(pause).toMatchObject({ cause: 'stalled', why: expect.stringContaining(why) });
});

test('a pause for a denial is a stall, unless a cancelled call needs a decision too', async () => {
  expect((await startStep()(swallow({ do: 'pause', why: DENIAL }), 1)).pause?.cause).toBe('stalled');
  const { pause } = await startStep()(swallow({ do: 'pause', why: DENIAL, cancelled: FAILOVER }), 1);
  expect(pause).toMatchObject({ why: DENIAL, cause: undefined });
});

test.each([15, 300])('a best-effort step with a denied read still ends at its limit of %i s', async (limit_s) => {
  const poll = startStep({ atLimit: 'go-on', getTimeLimit_s: () => limit_s });
  const state = await poll(THROWS, limit_s / 5, limit_s - 1, limit_s);
  expect(state).toMatchObject({ outcome: 'unconfirmed', detail: expect.stringContaining('kms:DescribeKey') });
});

test('the log has AWS’s whole message once a minute', async () => {
  const log = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => log.mockRestore());
  await startStep()(THROWS, 5_000, 5_001, 5_060);
  expect(log.mock.calls.map(([{ why }]) => why)).toEqual(Array(2).fill(`AccessDeniedException: ${DENIAL}`));
});
