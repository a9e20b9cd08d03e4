import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { formatUnusableSecret, parseSecretHeaders, type SecretHeaders } from '../../core/aws/secret-headers.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { err, type Result } from '../../core/base/result.ts';
import { getClientOptions } from '../base/client-options.ts';
import { createBestEffortRetry, createClientConfig, type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import { isDeployedFunction, readEnvironment } from '../base/environment.ts';
import { toFailureCause, tryCall } from '../base/errors.ts';

const CACHE_TTL_MS = 60_000;
/** A failed read is cached for less time, because the test write fails as long as the headers are missing. */
const FAILURE_TTL_MS = 10_000;
/** The timeout is short, because a probe of the health endpoint waits for the secret. */
const READ_RETRY: RetryPolicy = { ...createBestEffortRetry(1_000), throttledAttempts: 2 };

type HeadersResult = Result<SecretHeaders, string>;

/** Caches promises, so that concurrent requests share one read of the secret. */
const cache = new Map<string, { readonly result: Promise<HeadersResult>; expiresAt_ms: number }>();

/**
 * Returns the headers that a secret holds. If the secret is unreadable or invalid, returns the last good value, or the
 * reason if there is none. Never rejects.
 */
export function readSecretHeaders(app: ApplicationConfig, secretName: string): Promise<HeadersResult> {
  const key = `${app.account?.id ?? 'own'} ${secretName}`;
  const cached = cache.get(key);
  if (cached !== undefined && Date.now() < cached.expiresAt_ms) return cached.result;
  const entry = {
    expiresAt_ms: Date.now() + CACHE_TTL_MS,
    result: fetchHeaders(app, secretName).then(async (fetched): Promise<HeadersResult> => {
      if (fetched.ok) return fetched;
      const problem = formatUnusableSecret(secretName, fetched.failure);
      const last = await cached?.result;
      console.warn(`${problem}. Muster sends ${last?.ok ? 'its last value' : 'no verify.headers'}.`);
      if (last?.ok) return last;
      entry.expiresAt_ms = Date.now() + FAILURE_TTL_MS;
      return err(problem);
    }),
  };
  cache.set(key, entry);
  return entry.result;
}

async function fetchHeaders(app: ApplicationConfig, SecretId: string): Promise<HeadersResult> {
  // A Lambda function reads the secret in its own region, because a failback swaps `app.home` and `app.standby`. The
  // CLI reads it in the standby, with the user's credentials.
  const config = isDeployedFunction()
    ? createClientConfig(readEnvironment().region, getClientOptions(app, READ_RETRY))
    : createClientConfig(app.standby, STANDARD_RETRY);
  const answer = await tryCall(new SecretsManagerClient(config).send(new GetSecretValueCommand({ SecretId })));
  // Report only the error code. The SDK's message for a malformed response quotes it, and could leak the secret.
  return answer.ok
    ? parseSecretHeaders(answer.value.SecretString)
    : err(`reading it in ${config.region} failed (${toFailureCause(answer.failure).code})`);
}
