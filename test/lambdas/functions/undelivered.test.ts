import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import './handler-world.ts';
import { handler } from '../../../lambdas/functions/undelivered.ts';
import { headersOf } from '../../../simulator/slack/signature.ts';
import { buildTestConfig } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';

const SECRET = 'signing-secret';
const SENT_S = Date.parse('2026-11-20T23:14:05Z') / 1000;
const posted: string[] = [];
let answer = { ok: true, channel: 'C0', ts: '1.0' } as object;

beforeEach(() => {
  posted.length = 0;
  answer = { ok: true, channel: 'C0', ts: '1.0' };
  fakeAws({
    GetSecretValue: ({ SecretId }: { SecretId: string }) => ({
      SecretString: SecretId === 'SIGNING_SECRET_ID' ? SECRET : 'xoxb-1',
    }),
  });
  vi.stubGlobal('fetch', async (_: string, { body }: RequestInit) => {
    posted.push(String(body));
    return Response.json(answer);
  });
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

/** What Lambda hands over after it gave up on `/dr status`. */
function givenUp({ app = buildTestConfig().slack.app_id, secret = SECRET, after_s = 180 } = {}) {
  const form = {
    command: '/dr',
    text: 'status',
    user_id: 'U0ANA',
    team_id: buildTestConfig().slack.team_id,
    api_app_id: app,
  };
  const body = new URLSearchParams({ ...form, channel_id: 'C0', trigger_id: '1.2' }).toString();
  const headers = headersOf({ body, secret, timestamp_s: SENT_S });
  return {
    timestamp: new Date((SENT_S + after_s) * 1000).toISOString(),
    requestContext: { condition: 'RetriesExhausted', approximateInvokeCount: 3 },
    requestPayload: {
      kind: 'command',
      signed: { body, timestamp: String(SENT_S), signature: headers['x-slack-signature'] ?? '' },
    },
  } as Parameters<typeof handler>[0];
}

test('a command that exhausted Lambda’s retries is reported in the channel', async () => {
  await handler(givenUp());
  expect(posted).toEqual([expect.stringContaining('U0ANA')]);
});

test.each([
  ['with another secret', { secret: 'a guess' }],
  ['for another app', { app: 'A0OTHER' }],
  ['long before', { after_s: 601 }],
])('an undelivered request that was signed %s is not reported', async (_, change) => {
  await handler(givenUp(change));
  expect(posted).toEqual([]);
});

test('the report of an undelivered command is retried by Lambda if Slack did not accept it', async () => {
  answer = { ok: false, error: 'is_archived' };
  await expect(handler(givenUp())).rejects.toThrow(/is_archived/);
});
