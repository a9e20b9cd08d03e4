import { isBareSecret } from '../../core/base/secrets.ts';
import { logError } from './log.ts';

/**
 * How long a secret is cached. After a rotation, the new value works and a stolen one stops working within this time. A
 * flood of requests causes no additional reads.
 */
export const SECRET_MAX_AGE_MS = 15_000;
/** The retry interval while no value is cached. It is short, because Muster cannot work without the secret. */
const RETRY_AFTER_MS = 1_000;
/**
 * How long a request waits for a refresh. Both the receiver and the function that it invokes may wait this long, within
 * Slack's deadline of 3 s.
 */
const REFRESH_WAIT_MS = 600;

export type SecretCache = (fetchText: () => Promise<string>, maxAge_ms?: number) => Promise<string>;

/** Returns the cache of one secret. If Secrets Manager fails or is slow, it returns the last value, so that no vote is refused. */
export function createSecretCache(id: string, getNow_ms: () => number, isValid = isBareSecret): SecretCache {
  let value: string | undefined;
  let lastRead: { readonly at_ms: number; readonly done: Promise<void> } | undefined;
  const store = (text: string): void => {
    // The error does not quote the value, because it may contain the secret.
    if (!isValid(text.trim())) throw new Error(`the secret ${id} is not one bare word: run \`muster doctor\``);
    value = text.trim();
  };
  return async (fetchText, maxAge_ms = SECRET_MAX_AGE_MS) => {
    const now_ms = getNow_ms();
    if (lastRead === undefined || now_ms - lastRead.at_ms >= (value === undefined ? RETRY_AFTER_MS : maxAge_ms)) {
      const read = fetchText().then(store);
      lastRead = { at_ms: now_ms, done: value === undefined ? read : awaitRefresh(id, read) };
    }
    await lastRead.done.catch((error: unknown) => {
      if (value === undefined) throw error;
    });
    return value ?? '';
  };
}

/** Never throws. A slow read continues in the background. */
function awaitRefresh(id: string, read: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, REFRESH_WAIT_MS);
    void read
      .catch((error: unknown) =>
        logError(`the secret ${id} could not be read again, the last one is used: ${String(error)}`),
      )
      .then(() => {
        clearTimeout(timer);
        resolve();
      });
  });
}
