/**
 * Caps the additional open requests. A function has 1,024 file descriptors (Lambda quotas), and during a regional
 * outage the requests of all applications hang at once.
 */
const MAX_OPEN_REPEATS = 360;
let openRepeatCount = 0;

/** Runs a check `count` times at once, or only once while too many are open. */
export async function repeatCheck<Answer>(
  count: number,
  check: () => Promise<Answer>,
): Promise<readonly [Answer, ...Answer[]]> {
  const repeatCount = openRepeatCount + count - 1 > MAX_OPEN_REPEATS ? 0 : count - 1;
  openRepeatCount += repeatCount;
  try {
    return await Promise.all([check(), ...Array.from({ length: repeatCount }, check)]);
  } finally {
    openRepeatCount -= repeatCount;
  }
}
