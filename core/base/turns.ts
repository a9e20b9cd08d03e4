/**
 * How many applications a periodic job reads per minute. Five stay far below AWS's rate limits, and let a small
 * deployment read all of its applications at once.
 */
const APPLICATIONS_PER_TURN = 5;

interface Cycle {
  readonly every_minutes: number;
  /** The minute of the cycle in which the first applications have their turn. */
  readonly firstMinute: number;
}

/**
 * Returns whether a periodic read of this application is due in this minute. The applications take turns in the order of
 * `muster.yaml`, because AWS would throttle the reads of all at once.
 */
export function isApplicationDue(
  { applications }: { readonly applications: object },
  name: string,
  { every_minutes, firstMinute }: Cycle,
  now_ms: number,
): boolean {
  const turn = Math.floor(Object.keys(applications).indexOf(name) / APPLICATIONS_PER_TURN);
  return Math.floor(now_ms / 60_000) % every_minutes === (firstMinute + turn) % every_minutes;
}
