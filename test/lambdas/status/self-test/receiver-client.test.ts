import { createHmac } from 'node:crypto';
import { afterEach, describe, expect, test, vi } from 'vitest';
import {
  type ReceiverEndpoint,
  sendSelfTestCommand,
  submitSelfTestApproval,
} from '../../../../lambdas/status/self-test/receiver-client.ts';
import { buildTestConfig, OPERATION_ID } from '../../../core/fixture.ts';

afterEach(() => vi.unstubAllGlobals());

describe('the self-test at the receiver', () => {
  const entrance: ReceiverEndpoint = {
    url: 'https://receiver.example',
    signingKey: 'key',
    slack: buildTestConfig().slack,
  };
  const asked = async (answer: () => Promise<Response>) => {
    const sent = vi.fn((_url: string, _init: RequestInit) => answer());
    vi.stubGlobal('fetch', sent);
    return { says: await sendSelfTestCommand(entrance, 1_000, 'trigger'), sent };
  };
  test('the self-test signs its request like Slack and adds a self-test header', async () => {
    const { says, sent } = await asked(async () => new Response(''));
    expect(says).toBeUndefined();
    const [url, init] = sent.mock.calls[0] ?? [];
    const signature = `v0=${createHmac('sha256', 'key').update(`v0:1000:${init?.body}`).digest('hex')}`;
    expect([url, init?.method, init?.headers]).toMatchObject([
      'https://receiver.example',
      'POST',
      { 'x-slack-signature': signature, 'x-slack-request-timestamp': '1000', 'x-muster-self-test': 'yes' },
    ]);
    expect(Object.fromEntries(new URLSearchParams(String(init?.body)))).toMatchObject({
      command: '/dr',
      text: 'self-test',
      user_id: 'self-test',
      team_id: 'T0MUSTER1',
      api_app_id: 'A0MUSTER1',
      trigger_id: 'trigger',
    });
  });
  test.each<[string, () => Promise<Response>, RegExp]>([
    ['refuses in words, with status 200', async () => new Response('not today'), /answered 200: not today/],
    ['fails', async () => new Response('', { status: 500 }), /answered 500/],
    ['cannot be reached', () => Promise.reject(new Error('ECONNREFUSED')), /cannot be reached: Error: ECONNREFUSED/],
  ])('the self-test reports an error when the receiver %s', async (_, answer, why) => {
    expect((await asked(answer)).says).toMatch(why);
  });
  test('the self-test’s approval carries the current round and nonce', async () => {
    const sent = vi.fn(async (_url: string, _init: RequestInit) => new Response(''));
    vi.stubGlobal('fetch', sent);
    await submitSelfTestApproval(entrance, 1_000, { operation: OPERATION_ID, round: 2, nonce: 'n', viewId: 'v' });
    const payload = JSON.parse(new URLSearchParams(String(sent.mock.calls[0]?.[1].body)).get('payload') ?? '') as {
      view: { private_metadata: string };
    };
    expect(payload).toMatchObject({ type: 'view_submission', user: { id: 'self-test' }, view: { id: 'v' } });
    expect(JSON.parse(payload.view.private_metadata)).toEqual({
      operation: OPERATION_ID,
      kind: 'approve',
      round: 2,
      nonce: 'n',
    });
  });
});
