import { afterEach, expect, test, vi } from 'vitest';
import { checkReceiverRoute } from '../../../cli/doctor/receiver-route.ts';
import { createReceiverHandler } from '../../../lambdas/slack/receiver/handler.ts';

type Request = { readonly method: string; readonly headers: Record<string, string>; readonly body: string };

function checkWith(answer: (request: Request) => Promise<Response>): ReturnType<typeof checkReceiverRoute> {
  vi.stubGlobal('fetch', (_: string, request: Request) => answer(request));
  return checkReceiverRoute('https://receiver.test/', { region: 'us-west-2', homeRegions: [] });
}
afterEach(() => vi.unstubAllGlobals());

test('doctor passes the API Gateway route if Muster’s Slack receiver rejects the test request', async () => {
  const receive = createReceiverHandler({ variables: {}, getNow_ms: Date.now });
  const finding = await checkWith(async ({ method, headers, body }) => {
    const answer = await receive({ requestContext: { http: { method } }, headers, body }, {});
    return new Response(answer.body, { status: answer.statusCode });
  });
  expect(finding.status).toBe('ok');
});

test.each([401, 404, 429, 500])('doctor fails if API Gateway itself answers %i', async (status) => {
  expect(await checkWith(async () => Response.json({ message: 'no' }, { status }))).toMatchObject({
    status: 'bad',
    what: expect.stringContaining(`answers ${status}`),
  });
});

test('doctor skips the API Gateway route check if the caller’s network blocks it', async () => {
  expect((await checkWith(() => Promise.reject(new Error('timeout')))).status).toBe('skipped');
  expect((await checkWith(async () => new Response('', { status: 403 }))).status).toBe('skipped');
});
