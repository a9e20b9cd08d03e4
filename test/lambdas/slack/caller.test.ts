import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { SignedRequest } from '../../../core/slack/inbound.ts';
import { signAsCaller, verifyCaller } from '../../../lambdas/slack/caller.ts';
import { type Keys, playNetwork } from '../ways-in.ts';

const REGION = 'us-west-2';
const AT_S = 1_795_000_000;
const KEYS: Keys = {
  AKIAANA: { accessKeyId: 'AKIAANA', secretAccessKey: 'of ana', arn: 'arn:aws:iam::111122223333:user/ana' },
  ASIABO: { accessKeyId: 'ASIABO', secretAccessKey: 'of bo', sessionToken: 'bo’s session', arn: 'arn:bo' },
};

let network: ReturnType<typeof playNetwork>;
beforeEach(() => {
  network = playNetwork(KEYS);
});
afterEach(() => vi.restoreAllMocks());

const signed = (id: string, body = 'approve', at_s = AT_S): Promise<SignedRequest> => {
  const { arn: _, ...credentials } = KEYS[id] ?? { arn: '', accessKeyId: id, secretAccessKey: 'guessed' };
  return signAsCaller(body, REGION, credentials, at_s);
};

test.each(Object.entries(KEYS))('STS identifies the caller from the keys %s', async (id, { arn }) => {
  expect(await verifyCaller(await signed(id), REGION, AT_S + 2)).toBe(arn);
});

test.each<[string, (of: SignedRequest) => SignedRequest | Promise<SignedRequest>]>([
  ['for another request', (of) => ({ ...of, body: 'abort' })],
  ['at another time', (of) => ({ ...of, timestamp: String(AT_S + 60) })],
  ['under the name of another person’s key', (of) => ({ ...of, signature: of.signature.replace('AKIAANA', 'ASIABO') })],
  ['with another’s session', (of) => ({ ...of, sessionToken: 'bo’s session' })],
  ['with a key that AWS does not know', () => signed('AKIANOBODY')],
])('rejects a caller’s signature that was made %s', async (_, forge) => {
  await expect(verifyCaller(await forge(await signed('AKIAANA')), REGION, AT_S + 2)).rejects.toThrow();
});

test('rejects a signature that is not bound to the request, without calling STS', async () => {
  const { signature, ...rest } = await signed('AKIAANA');
  const overheard = { ...rest, signature: signature.replace(';x-muster-request', '') };
  await expect(verifyCaller(overheard, REGION, AT_S)).rejects.toThrow();
  expect(network).not.toHaveBeenCalled();
});

test('rejects a signature older than five minutes, without calling STS', async () => {
  const request = await signed('AKIAANA');
  expect(await verifyCaller(request, REGION, AT_S + 300)).toContain('user/ana');
  network.mockClear();
  await expect(verifyCaller(request, REGION, AT_S + 301)).rejects.toThrow();
  expect(network).not.toHaveBeenCalled();
});

test('the call to STS is retried once after a failure, and not after a refusal', async () => {
  network.mockResolvedValueOnce(new Response('', { status: 503 }));
  expect(await verifyCaller(await signed('AKIAANA'), REGION, AT_S)).toContain('user/ana');
  expect(network).toHaveBeenCalledTimes(2);
  network.mockClear();
  await expect(verifyCaller(await signed('AKIANOBODY'), REGION, AT_S)).rejects.toThrow();
  expect(network).toHaveBeenCalledTimes(1);
});

const throttled = async () =>
  new Response('<ErrorResponse><Error><Code>Throttling</Code></Error></ErrorResponse>', { status: 400 });

test('a throttled STS call is retried', async () => {
  network.mockImplementationOnce(throttled);
  expect(await verifyCaller(await signed('AKIAANA'), REGION, AT_S)).toContain('user/ana');
});

test.each([
  ['too many requests', throttled],
  ['status 503', async () => new Response('', { status: 503 })],
])('a failure of STS is not blamed on the credentials: %s', async (cause, answer) => {
  network.mockImplementation(answer);
  await expect(verifyCaller(await signed('AKIAANA'), REGION, AT_S)).rejects.toThrow(
    `STS in us-west-2 could not check your credentials, ${cause}: nothing was done`,
  );
});

test('a timeout of STS is not blamed on the credentials', async () => {
  const request = await signed('AKIAANA');
  network.mockImplementation(
    (_, init) => new Promise((_resolve, reject) => init?.signal?.addEventListener('abort', reject)),
  );
  vi.useFakeTimers();
  try {
    const refused = expect(verifyCaller(request, REGION, AT_S)).rejects.toThrow('no answer in 3 s: nothing was done');
    await vi.advanceTimersByTimeAsync(6_000);
    await refused;
  } finally {
    vi.useRealTimers();
  }
});
