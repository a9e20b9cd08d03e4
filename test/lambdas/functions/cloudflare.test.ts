import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { SwitchEvent } from '../../../core/drivers/protocol.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { clientError, fakeAws } from '../aws.ts';

const TOKEN = 'cfat_0123456789-the_token';
const config = buildShape(['ecs', 'cloudflare'], ['ecs', 'cloudflare', 'drill']);
vi.stubGlobal('MUSTER_CONFIG', config);
const { handler } = await import('../../../lambdas/functions/cloudflare.ts');

const BASE = { version: 1, application: 'shop.example.com', name: 'traffic' } as const;
const CHECK: SwitchEvent = { ...BASE, do: 'observe', regions: ['us-east-2', 'us-west-2'], isCheck: true };
const SET: SwitchEvent = { ...BASE, do: 'set', from: 'us-east-2', to: 'us-west-2' };
const RECORD = {
  id: '1',
  name: BASE.application,
  content: 'shop-a77.us-east-2.elb.amazonaws.com',
  ttl: 60,
  modified_on: '2020-01-01T00:00:00.12345Z',
};
const SOUND = { leadsTo: ['us-east-2'], settle_s: 0, problems: [], warnings: [] };

const list = (record: object = RECORD): Response => Response.json({ success: true, result: [record] });
const quote = (status: number): Response => Response.json({ success: false, errors: [{ message: TOKEN }] }, { status });

function setUp(respond: (init: RequestInit) => Response = () => list(), secret = TOKEN) {
  fakeAws({ GetSecretValue: () => ({ SecretString: secret }) });
  return vi.spyOn(globalThis, 'fetch').mockImplementation(async (_, init = {}) => respond(init));
}

beforeEach(() => void vi.stubEnv('MUSTER_DRIVER_VERB', 'set'));
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

test.each([`${TOKEN}\n`, ` ${TOKEN}\r\n`, `{"token":"${TOKEN}"}`, `{\n  "CLOUDFLARE_API_TOKEN": "${TOKEN} "\n}\n`])(
  'the secret %j works',
  async (secret) => {
    const fetched = setUp(undefined, secret);
    expect(await handler(CHECK)).toEqual(SOUND);
    expect(fetched.mock.calls[0]?.[1]?.headers).toMatchObject({ authorization: `Bearer ${TOKEN}` });
  },
);

test.each(['', `"${TOKEN}"`, `Bearer ${TOKEN}`, `{"token":"${TOKEN}","zone":"a"}`, `{"${TOKEN}":""}`, `${TOKEN}€`])(
  'the secret %j is refused with its cause, and is not sent',
  async (secret) => {
    const fetched = setUp(undefined, secret);
    const answer = await handler(CHECK);
    expect(answer).toEqual({
      error: { kind: 'refused', detail: expect.stringContaining('must contain only the token') },
    });
    expect([JSON.stringify(answer).includes(TOKEN), fetched.mock.calls]).toEqual([false, []]);
  },
);

test('a check notices a deleted secret that the cache still has', async () => {
  setUp();
  await handler(SET);
  vi.restoreAllMocks();
  fakeAws({ GetSecretValue: () => Promise.reject(clientError('ResourceNotFoundException')) });
  expect(await handler(CHECK)).toEqual({
    error: { kind: 'refused', detail: expect.stringContaining('cannot be read (ResourceNotFoundException)') },
  });
});

const FAILURES: readonly (readonly [kind: string, what: string, respond: () => Response])[] = [
  ['throttled', '429', () => quote(429)],
  ['failing', '502', () => quote(502)],
  ['failing', '200 without success', () => quote(200)],
  ['failing', 'HTML', () => new Response(`<html>${TOKEN}`)],
  ['silent', 'an error of fetch', () => expect.unreachable(`invalid header: Bearer ${TOKEN}`)],
];

test.each(FAILURES)('the answer is %s after %s, for a read, a trial and a change', async (kind, _, respond) => {
  const logs = (['log', 'warn', 'error'] as const).map((level) => vi.spyOn(console, level));
  const fetched = setUp(respond);
  const answers = [await handler(CHECK), await handler(SET)];
  fetched.mockImplementation(async (_url, init) => (init?.method === 'POST' ? respond() : list()));
  answers.push(await handler(CHECK), await handler(SET));

  expect(answers).toEqual(Array(4).fill({ error: { kind, detail: expect.not.stringContaining(TOKEN) } }));
  expect(logs.flatMap(({ mock }) => mock.calls)).toEqual([]);
});

test.each([
  [400, 0],
  [401, 1],
  [403, 1],
])('an empty batch that gets %i gives %i problems', async (status, count) => {
  setUp(({ method }) => (method === 'POST' ? quote(status) : list()));
  expect(await handler(CHECK)).toEqual({ ...SOUND, problems: Array(count).fill(expect.stringContaining('DNS Write')) });
});

test('without a table, a long TTL only warns', async () => {
  setUp(() => list({ ...RECORD, ttl: 1 }));
  expect(await handler(CHECK)).toEqual({ ...SOUND, warnings: [expect.stringContaining('a TTL of 300 s')] });
});

test.each([
  ['the observing function', SET, 'observe', RECORD],
  ['a late call', { ...SET, notAfter: new Date(0).toISOString() }, 'set', RECORD],
  ['a third region', { ...SET, to: 'eu-west-1' }, 'set', RECORD],
  ['an unknown name', { ...SET, application: 'mail.example.com' }, 'set', RECORD],
  ['a third target', SET, 'set', { ...RECORD, content: 'status.example.net' }],
  [
    'the mode drill',
    { ...SET, application: 'blog.example.com' },
    'set',
    { ...RECORD, name: 'blog.example.com', content: RECORD.content.replace('shop', 'blog') },
  ],
])('nothing changes for %s', async (_, event, verb, record) => {
  vi.stubEnv('MUSTER_DRIVER_VERB', verb);
  const fetched = setUp(() => list(record));
  expect(await handler(event)).toHaveProperty('error');
  expect(fetched.mock.calls.filter(([, init]) => init?.method === 'POST')).toEqual([]);
});
