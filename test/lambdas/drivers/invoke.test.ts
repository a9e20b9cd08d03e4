import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { toCallFailure } from '../../../lambdas/base/errors.ts';
import { observeCountDriver, setDriver } from '../../../lambdas/drivers/invoke.ts';

const SERVICE = { application: 'shop', name: 'web', region: 'us-west-2' };
const reach = (attempts: number) => ({
  functions: { observe: 'look', set: 'change' },
  region: 'us-west-2',
  clientOptions: { ...STANDARD_RETRY, attempts, account: undefined },
});

/** Plays Lambda with these answers, of which the last one repeats. Returns the growing list of invocations. */
async function answerWith(...answers: readonly object[]) {
  const invocations: { name: string | undefined; event: { notAfter?: string } }[] = [];
  const server = createServer(async (request, response) => {
    const event = JSON.parse(Buffer.concat(await request.toArray()).toString());
    response.end(JSON.stringify(answers[invocations.length] ?? answers.at(-1)));
    invocations.push({ name: request.url?.split('/')[3], event });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIDEXAMPLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'secret');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  return invocations;
}

test.each(['silent', 'throttled', 'failing', 'refused'])('a driver’s %s arrives as that', async (kind) => {
  const invocations = await answerWith({ error: { kind, detail: 'why' } });
  const failure = await observeCountDriver(reach(2), SERVICE).catch(toCallFailure);
  expect(failure).toMatchObject({ kind, text: expect.stringMatching(/^look .*: why$/) });
  expect(invocations.map(({ name }) => name)).toEqual(kind === 'refused' ? ['look'] : ['look', 'look']);
});

test('each try of a set has a deadline of its own', async () => {
  const invocations = await answerWith({ error: { kind: 'throttled' } }, {});
  await setDriver(reach(4), { ...SERVICE, desired: 0 });
  const event = { version: 1, do: 'set', ...SERVICE, desired: 0, notAfter: expect.any(String) };
  expect(invocations).toEqual([event, event].map((one) => ({ name: 'change', event: one })));
  const [first = 0, second = 0] = invocations.map((one) => Date.parse(one.event.notAfter ?? ''));
  expect(second).toBeGreaterThan(first);
  expect(second).toBeLessThanOrEqual(Date.now() + STANDARD_RETRY.timeout_ms);
});
