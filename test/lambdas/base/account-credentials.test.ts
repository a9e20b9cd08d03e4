import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { clientError, type FakeAwsAnswer, fakeAws, serverError, timeoutError } from '../aws.ts';

const ACCOUNT = { id: '222233334444', externalId: 'secret-id' };
const CALLER = { functionName: 'muster-step-verify', region: 'us-west-2', partition: 'aws' };
const START_MS = Date.parse('2026-11-20T23:14:00.000Z');
const MINUTE_MS = 60_000;

beforeEach(() => {
  vi.resetModules();
  vi.useFakeTimers({ now: START_MS, toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  for (const [name, value] of Object.entries({
    AWS_REGION: 'us-west-2',
    AWS_ACCESS_KEY_ID: 'own',
    AWS_SECRET_ACCESS_KEY: 'own',
    AWS_LAMBDA_FUNCTION_NAME: 'muster-step-verify',
    MUSTER_TABLE: 't',
    MUSTER_MAC_KEY_ID: 'k',
    MUSTER_SIGNING_SECRET_ID: 's',
    MUSTER_BOT_TOKEN_ID: 'b',
    MUSTER_SELF_TEST_KEY_ID: 'e',
    MUSTER_MACHINES: 'arn:aws:states:us-west-2:1:stateMachine:muster',
  })) {
    vi.stubEnv(name, value);
  }
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const gives =
  (key: string, minutes = 60): FakeAwsAnswer =>
  () => ({
    Credentials: {
      AccessKeyId: key,
      SecretAccessKey: 's',
      SessionToken: 't',
      Expiration: new Date(Date.now() + minutes * MINUTE_MS),
    },
  });
/** Credentials as a function asks for them, in an environment that has just started. */
async function fresh() {
  const { getOrRenewCredentials, findAssumeRoleRefusal } = await import('../../../lambdas/base/account-credentials.ts');
  const ask = (wait_ms = 1_000) =>
    getOrRenewCredentials(ACCOUNT, CALLER, {}, wait_ms).then(
      ({ accessKeyId }) => accessKeyId,
      (error: Error) => `${error.name}: ${error.message}`,
    );
  return { ask, refused: () => findAssumeRoleRefusal(ACCOUNT), refusedAccess: findAssumeRoleRefusal };
}
const pass = (minutes: number): void => void vi.setSystemTime(Date.now() + minutes * MINUTE_MS);
const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
};

describe('cross-account credentials', () => {
  test('assumes the cross-account role through the standby region’s STS with the external id', async () => {
    const calls = fakeAws({ AssumeRole: gives('one') });
    expect(await (await fresh()).ask()).toBe('one');
    expect(calls).toMatchObject([
      {
        name: 'AssumeRole',
        region: 'us-west-2',
        input: {
          RoleArn: 'arn:aws:iam::222233334444:role/muster-step-verify-us-west-2',
          RoleSessionName: 'muster-step-verify',
          ExternalId: 'secret-id',
        },
      },
    ]);
  });
  test('cross-account credentials are requested once and cached', async () => {
    const calls = fakeAws({ AssumeRole: gives('one') });
    const { ask } = await fresh();
    expect(await Promise.all([ask(), ask(), ask()])).toEqual(['one', 'one', 'one']);
    pass(53);
    expect(await ask()).toBe('one');
    expect(calls).toHaveLength(1);
  });
  test('credentials are refreshed in the background six minutes before they expire', async () => {
    fakeAws({ AssumeRole: gives('one') });
    const { ask } = await fresh();
    await ask();
    pass(54.1);
    const calls = fakeAws({ AssumeRole: gives('two') });
    expect(await ask()).toBe('one');
    await settled();
    expect([calls.length, await ask()]).toEqual([1, 'two']);
  });
  test('credentials that are about to expire are replaced before use', async () => {
    fakeAws({ AssumeRole: gives('one') });
    const { ask } = await fresh();
    await ask();
    pass(59.6);
    fakeAws({ AssumeRole: gives('two') });
    expect(await ask()).toBe('two');
  });
  test('a failed refresh keeps the old credentials and is retried after 30 s', async () => {
    fakeAws({ AssumeRole: gives('one') });
    const { ask, refused } = await fresh();
    await ask();
    pass(55);
    const calls = fakeAws({ AssumeRole: clientError('AccessDenied') });
    expect(await ask()).toBe('one');
    await settled();
    expect(refused()).toBeUndefined();
    expect(await ask()).toBe('one');
    expect(calls).toHaveLength(1);
    pass(0.6);
    await ask();
    await settled();
    expect(calls).toHaveLength(2);
  });

  test('an account is reported as inaccessible until STS stops denying AssumeRole', async () => {
    fakeAws({ AssumeRole: clientError('AccessDenied') });
    const { ask, refused, refusedAccess } = await fresh();
    expect(await ask()).toMatch(/^NoAccess: .*222233334444/);
    expect(refused()).toEqual(expect.any(String));
    expect(refusedAccess(undefined)).toBeUndefined();
    expect(refusedAccess({ ...ACCOUNT, id: '444455556666' })).toBeUndefined();
    pass(1);
    fakeAws({ AssumeRole: gives('one') });
    expect([await ask(), refused()]).toEqual(['one', undefined]);
  });
  test.each([timeoutError(), serverError(), clientError('RegionDisabledException')])(
    'an unavailable STS (%s) is not reported as denied access',
    async (error) => {
      fakeAws({ AssumeRole: error });
      const { ask, refused } = await fresh();
      expect(await ask()).toContain(error.name);
      expect(refused()).toBeUndefined();
    },
  );
  test('waiting for credentials respects the caller’s timeout', async () => {
    fakeAws({ AssumeRole: () => new Promise<object>(() => undefined) });
    const { ask } = await fresh();
    const late = ask(3_000);
    await settled();
    await vi.advanceTimersByTimeAsync(3_000);
    expect(await late).toMatch(/^TimeoutError: /);
  });
});

describe('the environment of a function', () => {
  test('readEnvironment reads its settings from the expected variables', async () => {
    const { readEnvironment } = await import('../../../lambdas/base/environment.ts');
    expect(readEnvironment()).toEqual({
      region: 'us-west-2',
      ledgerTableName: 't',
      macKeyId: 'k',
      secretIds: { signing: 's', botToken: 'b', selfTest: 'e' },
      stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster',
      experimentTemplateIds: {},
    });
  });
  test.each(['MUSTER_TABLE', 'MUSTER_MAC_KEY_ID', 'MUSTER_SIGNING_SECRET_ID', 'MUSTER_MACHINES'])(
    'readEnvironment throws an error that names the missing variable %s',
    async (name) => {
      vi.stubEnv(name, '');
      const { readEnvironment } = await import('../../../lambdas/base/environment.ts');
      expect(() => readEnvironment()).toThrow(name);
    },
  );
});
