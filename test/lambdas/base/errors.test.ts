import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { toCallFailure, tryCall } from '../../../lambdas/base/errors.ts';
import { clientError, serverError, timeoutError } from '../aws.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

test('a timeout error says how long Muster waited', async () => {
  const late = new Promise<never>((_, reject) => {
    setTimeout(() => reject(timeoutError('Request did not complete within 1200 ms')), 1_200);
  });
  const asked = tryCall(late);
  await vi.advanceTimersByTimeAsync(1_200);
  expect(await asked).toEqual({ ok: false, failure: { kind: 'silent', text: 'no answer in 1.2 s' } });
});

test.each([
  ['a broken connection', Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }), 'silent', 'no answer'],
  [
    'an answer that an adapter cannot use',
    new Error('ECS service a/b is missing'),
    'failing',
    'ECS service a/b is missing',
  ],
  ['a failure of the service', serverError('Down'), 'failing', 'Down: AWS says Down'],
  ['a refusal', clientError('AccessDenied'), 'refused', 'AccessDenied: AWS says AccessDenied'],
])('a failed call is classified by kind and text: %s', (_, error, kind, text) => {
  expect(toCallFailure(error)).toMatchObject({ kind, text });
});
