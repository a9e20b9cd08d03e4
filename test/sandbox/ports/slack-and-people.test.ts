import { createHmac } from 'node:crypto';
import { WebClient } from '@slack/web-api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { addresses } from './dns-client.ts';
import { type RunningSandbox, startSandbox } from './sandbox-process.ts';

const ANA = 'U0ANA';
const BO = 'U0BO';
const CHANNEL = 'C0INCIDENT';
const TOKEN = 'xoxb-sandbox-muster';
const SIGNING_SECRET = '8f742231b10e8888abcd99yyyzzz85a5';

let sandbox: RunningSandbox;
beforeAll(async () => {
  // Speed also shortens the functions' timeouts. At 10, a busy machine misses them.
  sandbox = await startSandbox(4);
});
afterAll(() => sandbox.stop());

const screen = async (user: string) => String((await sandbox.control(`/people/${user}`)).body);

/** Long enough for a busy machine; and for what is never answered, no longer than the test needs. */
const [ANSWERED_MS, SILENT_MS] = [30_000, 1_500];

/** One action of a person, and what the person saw; an action that was not possible fails the test. */
async function act(user: string, body: object): Promise<{ kind: string; text: string }> {
  const answer = await sandbox.control(`/people/${user}`, body);
  if (answer.status !== 200) throw new Error(`${JSON.stringify(body)}: ${JSON.stringify(answer.body)}`);
  return answer.body as { kind: string; text: string };
}

interface Signed {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

async function signedCommand(text: string): Promise<Signed> {
  return (await sandbox.control('/signed-command', { user: ANA, text })).body as Signed;
}

async function send({ headers, body }: Signed): Promise<{ status: number; text: string }> {
  const { 'content-length': _, ...rest } = headers;
  const url = `http://127.0.0.1:${sandbox.ports.requestUrl}/`;
  const response = await fetch(url, { method: 'POST', headers: rest, body, signal: AbortSignal.timeout(20_000) });
  return { status: response.status, text: await response.text() };
}

describe('the request URL', () => {
  test('a signed /dr status gets a response that only its sender sees', async () => {
    expect((await send(await signedCommand('status shop'))).status).toBe(200);
    await expect.poll(() => screen(ANA), { timeout: 30_000, interval: 250 }).toContain('*us-east-1* (home):');
    expect(await screen(ANA)).toContain('only visible to you');
    // On a busy machine, a status misses its own time limits, and advises to try again.
    const askAgain = async () => send(await signedCommand('status shop')).then(() => screen(ANA));
    await expect.poll(askAgain, { timeout: 120_000, interval: 5_000 }).toContain('shop is ready to promote');
    expect(await screen(BO)).not.toContain('*us-east-1* (home):');
  });

  test('the request URL accepts a signature computed from the signing secret and the sandbox’s time', async () => {
    const { headers, body } = await signedCommand('help');
    const timestamp = headers['x-slack-request-timestamp'] ?? '';
    const mine = createHmac('sha256', SIGNING_SECRET).update(`v0:${timestamp}:${body}`).digest('hex');
    expect(headers['x-slack-signature']).toBe(`v0=${mine}`);
    expect((await send({ headers: { ...headers, 'x-slack-signature': `v0=${mine}` }, body })).status).toBe(200);
  });

  test('the request URL rejects tampered and unsigned requests', async () => {
    const { headers, body } = await signedCommand('status');
    expect((await send({ headers, body: body.replace('U0ANA', 'U0BO') })).status).toBe(401);
    const { 'x-slack-signature': _, ...unsigned } = headers;
    expect((await send({ headers: unsigned, body })).status).toBe(401);
  });
});

describe("Slack's own client", () => {
  const client = (token = TOKEN) =>
    new WebClient(token, {
      slackApiUrl: `http://127.0.0.1:${sandbox.ports.slack}/api/`,
      retryConfig: { retries: 0 },
      allowAbsoluteUrls: false,
    });

  test('a message posted with Slack’s WebClient is visible to simulated users', async () => {
    const { ok, ts } = await client().chat.postMessage({ channel: CHANNEL, text: 'hello from outside' });
    expect([ok, ts]).toEqual([true, expect.stringMatching(/^\d+\.\d{6}$/)]);
    expect(await screen(BO)).toContain('hello from outside');
  });

  test('the simulated Slack API rejects a wrong token and unsupported methods', async () => {
    await expect(client('xoxb-wrong').chat.postMessage({ channel: CHANNEL, text: 'x' })).rejects.toMatchObject({
      data: { error: 'invalid_auth' },
    });
    await expect(client().apiCall('admin.users.list')).rejects.toMatchObject({ statusCode: 501 });
  });

  test('file upload URLs point to the sandbox instead of the real Slack', async () => {
    const { upload_url } = await client().files.getUploadURLExternal({ filename: 'a.txt', length: 5 });
    expect(upload_url).toContain(`http://127.0.0.1:${sandbox.ports.slack}/upload/`);
    const stored = await fetch(upload_url ?? '', { method: 'POST', body: 'hello' });
    expect(stored.status).toBe(200);
  });

  test('the simulated Slack API does not respond until the fault `hang` is cleared', async () => {
    const api = `http://127.0.0.1:${sandbox.ports.slack}/api/auth.test`;
    const headers = { authorization: `Bearer ${TOKEN}` };
    const ask = (ms: number) => fetch(api, { method: 'POST', headers, signal: AbortSignal.timeout(ms) });
    await sandbox.control('/faults', { slack: 'hang' });
    await expect(ask(SILENT_MS)).rejects.toMatchObject({ name: 'TimeoutError' });
    expect((await act(ANA, { type: '/dr help' })).text).toContain('Slack is having trouble');
    await sandbox.control('/faults', { slack: null });
    expect((await ask(ANSWERED_MS)).status).toBe(200);
  });
});

test('two users promote after a regional outage, and DNS and writes move to the standby', async () => {
  const { home, standby } = sandbox.ports.applications['shop'] ?? { home: 0, standby: 0 };
  const write = async (port: number, ms = ANSWERED_MS) => {
    const url = `http://127.0.0.1:${port}/muster/check-write`;
    return (await fetch(url, { method: 'POST', signal: AbortSignal.timeout(ms) })).json();
  };
  expect(await write(home)).toMatchObject({ region: 'us-east-1', writer: 'us-east-1' });
  await sandbox.control('/faults', { lose: 'us-east-1', durations_s: { 'rds.failover': 20, 'ecs.task-start': 10 } });
  await expect(write(home, SILENT_MS)).rejects.toMatchObject({ name: 'TimeoutError' });

  await act(ANA, { type: '/dr promote shop' });
  await act(ANA, { waitForDialog: 'us-west-2' });
  await act(ANA, { fill: { region: 'us-west-2', reason: 'us-east-1 does not answer' } });
  // A forced move is asked for only after the second look at home, which a slow machine may still be at.
  await expect.poll(async () => (await act(ANA, { submit: true })).kind, { timeout: 60_000 }).toBe('closed');
  await act(BO, { waitForMessage: 'Approve', timeout_s: 120 });
  await act(BO, { click: 'approve' });
  await act(BO, { waitForDialog: 'Your approval counts' });
  await act(BO, { fill: { region: 'us-west-2' } });
  await act(BO, { submit: true });

  const outcome = async () => {
    const { body } = await sandbox.control('/operations');
    return (body as { id: string; outcome: string }[]).find(({ id }) => id.startsWith('promote-'))?.outcome;
  };
  await expect.poll(outcome, { timeout: 125_000, interval: 500 }).toBe('succeeded');
  expect(await addresses(sandbox.ports.dns, 'shop.example.com')).toEqual(['203.0.113.10']);
  expect(await write(standby)).toMatchObject({ region: 'us-west-2', writer: 'us-west-2' });
  const operations = JSON.stringify((await sandbox.control('/operations')).body);
  expect(operations).toContain('"type":"operation-ended"');
  expect(operations).not.toContain('"token"');
}, 300_000);
