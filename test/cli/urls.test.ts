import { afterEach, expect, test, vi } from 'vitest';
import { readCallerIdentity } from '../../cli/aws-account.ts';
import { createSlackCaller } from '../../cli/doctor/slack-api.ts';
import { remoteCommand } from '../../cli/remote.ts';
import { UsageError } from '../../cli/usage.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test.each(['abc.lambda-url.us-west-2.on.aws', 'localhost:4567', 'https://', ''])(
  "muster status rejects --url '%s' as a usage error",
  async (url) => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIAEXAMPLE');
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'made up');
    const fetched = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('', { status: 403 }));
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    expect(await remoteCommand('status', ['--url', url])).toBe(2);
    expect(printed).toHaveBeenCalledWith(
      expect.stringContaining(`--url '${url}' is not a URL: write it like https://`),
    );
    expect(fetched).not.toHaveBeenCalled();
  },
);

test('a SLACK_API_URL without a scheme causes a usage error', () => {
  vi.stubEnv('SLACK_API_URL', '127.0.0.1:4567/api/');
  expect(() => createSlackCaller('xoxb-test')).toThrow(UsageError);
});

test('an empty SLACK_API_URL counts as not set', async () => {
  vi.stubEnv('SLACK_API_URL', '');
  const fetched = vi.spyOn(globalThis, 'fetch').mockResolvedValue(Response.json({ ok: true }));
  await createSlackCaller('xoxb-test')('auth.test');
  expect(String(fetched.mock.calls[0]?.[0])).toBe('https://slack.com/api/auth.test');
});

test('an AWS_ENDPOINT_URL without a scheme causes a usage error', async () => {
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIAEXAMPLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'made up');
  vi.stubEnv('AWS_ENDPOINT_URL', '127.0.0.1:4566');
  await expect(readCallerIdentity('us-west-2')).rejects.toMatchObject({
    name: 'UsageError',
    message: "the endpoint '127.0.0.1:4566' is not a URL",
  });
});
