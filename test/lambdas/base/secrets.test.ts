import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Environment } from '../../../lambdas/base/environment.ts';
import { buildTestConfig } from '../../core/fixture.ts';

const environment = { region: 'us-west-2', secretIds: { signing: 's', botToken: 'b', selfTest: 't' } } as Environment;

/** What Secrets Manager answers next. */
let answer: () => Promise<unknown>;
beforeEach(() => {
  vi.resetModules();
  vi.useFakeTimers({ now: Date.parse('2026-11-20T03:00:00Z'), toFake: ['Date'] });
  vi.spyOn(SecretsManagerClient.prototype, 'send').mockImplementation(() => answer());
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const read = async () => (await import('../../../lambdas/base/secrets.ts')).readSigningSecret(environment);
const later = (minutes: number): void => {
  vi.setSystemTime(Date.now() + minutes * 60_000);
};

test('the last value of a secret is used while Secrets Manager fails, until it answers again', async () => {
  answer = async () => ({ SecretString: 'first' });
  expect(await read()).toBe('first');
  later(6);
  answer = () => Promise.reject(new Error('ServiceUnavailable'));
  expect(await read()).toBe('first');
  later(0.25);
  answer = async () => ({ SecretString: '{"pasted": "wrongly"}' });
  expect(await read()).toBe('first');
  later(0.25);
  answer = async () => ({ SecretString: 'second' });
  expect(await read()).toBe('second');
});

test('a failed read of a secret throws if no value is cached', async () => {
  answer = () => Promise.reject(new Error('ServiceUnavailable'));
  await expect(read()).rejects.toThrow('ServiceUnavailable');
});

test('the cached secret is used after a single Secrets Manager call times out', async () => {
  answer = async () => ({ SecretString: 'first' });
  await read();
  later(1);
  answer = vi.fn(() => new Promise(() => undefined));
  expect([await read(), await read()]).toEqual(['first', 'first']);
  expect(answer).toHaveBeenCalledTimes(1);
});

test('an unreadable secret is retried at most once per second', async () => {
  answer = vi.fn(() => Promise.reject(new Error('AccessDenied')));
  for (let nth = 0; nth < 5; nth++) await expect(read()).rejects.toThrow('AccessDenied');
  expect(answer).toHaveBeenCalledTimes(1);
  later(1 / 60);
  answer = async () => ({ SecretString: 'first' });
  expect(await read()).toBe('first');
});

test('the Slack client reloads a revoked bot token immediately and then every 15 s', async () => {
  vi.spyOn(globalThis, 'fetch').mockImplementation(async (_, init) =>
    Response.json(
      new Headers(init?.headers).get('authorization') === 'Bearer xoxb-new'
        ? { ok: true }
        : { ok: false, error: 'token_revoked' },
    ),
  );
  answer = vi.fn(async () => ({ SecretString: 'xoxb-old' }));
  const slack = await (await import('../../../lambdas/slack/connect.ts')).connectSlack(environment, buildTestConfig());
  const post = async (): Promise<boolean> => (await slack.postEphemeral('C1', 'U1', 'text')).ok;
  expect([await post(), await post(), await post()]).toEqual([false, false, false]);
  expect(answer).toHaveBeenCalledTimes(2);
  answer = async () => ({ SecretString: 'xoxb-new' });
  later(0.25);
  expect(await post()).toBe(true);
});
