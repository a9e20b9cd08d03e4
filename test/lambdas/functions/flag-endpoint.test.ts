import { afterEach, expect, test, vi } from 'vitest';
import { handler } from '../../../lambdas/functions/flag-endpoint.ts';
import { fakeAws } from '../aws.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const status = (httpStatusCode: number, name = 'X') =>
  Object.assign(new Error('no'), { name, $metadata: { httpStatusCode } });

test('during S3 errors, the flag endpoint keeps returning 200 until its requests pause', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  vi.stubEnv('AWS_REGION', 'us-west-2');
  vi.stubEnv('FLAG_BUCKET', 'flags');
  vi.stubEnv('FLAG_KEY', 'flag');
  const codes: number[] = [];
  const [there, fails, gone] = [{}, status(500), status(404, 'NotFound')];
  for (const [HeadObject, after_s] of [
    [there, 0],
    [fails, 100],
    [fails, 100],
    [fails, 121],
    [there, 1],
    [gone, 1],
    [fails, 1],
  ] as const) {
    vi.setSystemTime(Date.now() + after_s * 1000);
    fakeAws({ HeadObject });
    codes.push((await handler({ rawPath: '/flag' })).statusCode);
  }
  expect(codes).toEqual([200, 200, 200, 503, 200, 404, 503]);
});
