import type { Random } from '../../../simulator/random.ts';

export const pick = <const T>(random: Random, list: readonly T[]): T =>
  list[Math.floor(random.next() * list.length)] as T;
export const repeat = <T>(count: number, draw: (nth: number) => T): T[] =>
  Array.from({ length: count }, (_, nth) => draw(nth));

/** Draws how long people take to react to a page. Most need a few minutes, and one in ten misses the page. */
export function drawReaction(random: Random): { react_min?: number } {
  const react_min = pick(random, [1, 1, 2, 2, 2, 3, 3, 5, 8, undefined]);
  return react_min === undefined ? {} : { react_min };
}

/**
 * Picks a random name. Each name gets an independent random number, so adding a name changes only the seeds that pick
 * it.
 */
export const pickName = (random: Random, names: readonly string[]): string =>
  names.map((name) => ({ name, lot: random.split(name).next() })).reduce((a, b) => (b.lot > a.lot ? b : a)).name;
