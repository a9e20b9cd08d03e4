import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Environment } from '../../../lambdas/base/environment.ts';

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

test('a hiccup of Secrets Manager serves the last value, however old, and the next answer counts again', async () => {
  answer = async () => ({ SecretString: 'first' });
  expect(await read()).toBe('first');
  later(6);
  answer = () => Promise.reject(new Error('ServiceUnavailable'));
  expect(await read()).toBe('first');
  answer = async () => ({ SecretString: '{"pasted": "wrongly"}' });
  expect(await read()).toBe('first');
  answer = async () => ({ SecretString: 'second' });
  expect(await read()).toBe('second');
});

test('without an earlier value the failure is thrown', async () => {
  answer = () => Promise.reject(new Error('ServiceUnavailable'));
  await expect(read()).rejects.toThrow('ServiceUnavailable');
});
