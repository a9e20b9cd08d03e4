import type { WatchFindings } from './watch-findings.ts';

/** An outage that has returned counts as steady once it has lasted this long. So does a recovery. */
const STEADY_MS = 600_000;

/** Returns whether an outage or a recovery that began at `since` is too young to count as steady. */
export const isUnsteady = (since: string | undefined, now: string): boolean =>
  since !== undefined && Date.parse(now) - Date.parse(since) < STEADY_MS;

/** Returns when the users' outage began, if it follows a recovery that was not yet steady. Without an alert, it may begin `now`. */
export function findOutageReturn({ alert, recoveredAt }: WatchFindings, now: string): string | undefined {
  if (recoveredAt === undefined) return undefined;
  const beganAt = alert?.since ?? now;
  // An alert stays open through a recovery that only a move has seen.
  if (beganAt < recoveredAt) return recoveredAt;
  return isUnsteady(recoveredAt, beganAt) ? beganAt : undefined;
}
