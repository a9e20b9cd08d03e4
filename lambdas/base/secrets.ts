import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { getWebhookSecretName, isBareSecret } from '../../core/base/secrets.ts';
import { createClientConfig, STANDARD_RETRY } from './clients.ts';
import type { Environment } from './environment.ts';
import { logError } from './log.ts';

/** A rotated secret is picked up this soon, as in the receiver. */
const CACHE_TTL_MS = 5 * 60_000;
const cache = new Map<string, { readonly value: string; readonly expiresAt_ms: number }>();

export const readSigningSecret = ({ region, secretIds }: Environment): Promise<string> =>
  readCachedSecret(region, secretIds.signing);
export const readBotToken = ({ region, secretIds }: Environment): Promise<string> =>
  readCachedSecret(region, secretIds.botToken);
export const readSelfTestKey = ({ region, secretIds }: Environment): Promise<string> =>
  readCachedSecret(region, secretIds.selfTest);

/** Every tool that calls the webhook has a secret of its own. */
export async function readWebhookSecrets({ region, prefix }: Environment): Promise<readonly string[]> {
  const areBareSecrets = (text: string): boolean => text.split(/\s+/).every(isBareSecret);
  return (await readCachedSecret(region, getWebhookSecretName(prefix), areBareSecrets)).split(/\s+/);
}

/** Returns the secret. If Secrets Manager fails, it returns the last value, so that a short failure refuses no vote. */
async function readCachedSecret(region: string, id: string, isValid = isBareSecret): Promise<string> {
  const now_ms = Date.now();
  const cached = cache.get(id);
  if (cached !== undefined && now_ms < cached.expiresAt_ms) return cached.value;
  try {
    const answer = await new SecretsManagerClient(createClientConfig(region, STANDARD_RETRY)).send(
      new GetSecretValueCommand({ SecretId: id }),
    );
    const value = (answer.SecretString ?? '').trim();
    // The error does not quote the value, because it may contain the secret.
    if (!isValid(value)) throw new Error(`the secret ${id} is not one bare word: run \`muster doctor\``);
    cache.set(id, { value, expiresAt_ms: now_ms + CACHE_TTL_MS });
    return value;
  } catch (error) {
    if (cached === undefined) throw error;
    logError(`the secret ${id} could not be read again, the last one is used: ${String(error)}`);
    return cached.value;
  }
}
