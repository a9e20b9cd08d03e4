import { createHash } from 'node:crypto';

/**
 * Returns an id such as `promote-shop-20261120-2314-7f3a`. It sorts by time and is easy to read, and a repeated request
 * gets the same one. `prefix` begins with the operation's kind, and `at_s` is in Unix seconds.
 */
export function createOperationId(prefix: string, at_s: number, idempotencyKey: string): string {
  const isoTime = new Date(at_s * 1000).toISOString();
  const timeText = `${isoTime.slice(0, 10).replaceAll('-', '')}-${isoTime.slice(11, 16).replace(':', '')}`;
  return `${prefix}-${timeText}-${createHash('sha256').update(idempotencyKey).digest('hex').slice(0, 4)}`;
}
