import { expect, test } from 'vitest';
import { ResponseCache } from '../../../lambdas/runner/response-cache.ts';
import { clientError, serverError, timeoutError } from '../aws.ts';

const throttled = Object.assign(new Error('Rate exceeded'), { name: 'Throttling', $metadata: { httpStatusCode: 400 } });
const asked = (error?: Error) => (): Promise<string> => (error ? Promise.reject(error) : Promise.resolve('writer'));

test.each([throttled, timeoutError(), serverError()])(
  'the last cached response is used while AWS is unavailable (%s)',
  async (error) => {
    const answers = new ResponseCache(() => 0);
    await expect(answers.callOrUseLast('a', asked(error))).rejects.toBe(error);
    expect(await answers.callOrUseLast('a', asked())).toBe('writer');
    expect(await answers.callOrUseLast('a', asked(error))).toBe('writer');
    await expect(answers.callOrUseLast('b', asked(error))).rejects.toBe(error);
  },
);

test('a not-found error from AWS is thrown instead of returning the cached response', async () => {
  const answers = new ResponseCache(() => 0);
  await answers.callOrUseLast('a', asked());
  await expect(answers.callOrUseLast('a', asked(clientError('DBClusterNotFoundFault')))).rejects.toThrow();
});

test('a cached response expires after a minute', async () => {
  let now_ms = 0;
  const answers = new ResponseCache(() => now_ms);
  await answers.callOrUseLast('a', asked());
  now_ms = 60_000;
  expect(await answers.callOrUseLast('a', asked(throttled))).toBe('writer');
  now_ms = 60_001;
  await expect(answers.callOrUseLast('a', asked(throttled))).rejects.toBe(throttled);
});
