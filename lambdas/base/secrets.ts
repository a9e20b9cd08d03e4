import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { isBareSecret, WEBHOOK_SECRET_NAME } from '../../core/base/secrets.ts';
import { createClientConfig, STANDARD_RETRY } from './clients.ts';
import type { Environment } from './environment.ts';
import { createSecretCache, type SecretCache } from './secret-cache.ts';

const caches = new Map<string, SecretCache>();

export const readSigningSecret = ({ region, secretIds }: Environment): Promise<string> =>
  readCachedSecret(region, secretIds.signing);
export const readBotToken = ({ region, secretIds }: Environment, maxAge_ms: number): Promise<string> =>
  readCachedSecret(region, secretIds.botToken, isBareSecret, maxAge_ms);
export const readSelfTestKey = ({ region, secretIds }: Environment): Promise<string> =>
  readCachedSecret(region, secretIds.selfTest);

/** Every tool that calls the webhook has a secret of its own. */
export async function readWebhookSecrets({ region }: Environment): Promise<readonly string[]> {
  const areBareSecrets = (text: string): boolean => text.split(/\s+/).every(isBareSecret);
  return (await readCachedSecret(region, WEBHOOK_SECRET_NAME, areBareSecrets)).split(/\s+/);
}

export function readCachedSecret(
  region: string,
  id: string,
  isValid = isBareSecret,
  maxAge_ms?: number,
): Promise<string> {
  const cache = caches.get(id) ?? createSecretCache(id, () => Date.now(), isValid);
  caches.set(id, cache);
  return cache(() => readSecret(region, id), maxAge_ms);
}

export async function readSecret(region: string, id: string): Promise<string> {
  const client = new SecretsManagerClient(createClientConfig(region, STANDARD_RETRY));
  return (await client.send(new GetSecretValueCommand({ SecretId: id }))).SecretString ?? '';
}
