import type { Random } from '../../simulator/random.ts';

export const pick = <const T>(random: Random, list: readonly T[]): T =>
  list[Math.floor(random.next() * list.length)] as T;
export const repeat = <T>(count: number, draw: (nth: number) => T): T[] =>
  Array.from({ length: count }, (_, nth) => draw(nth));

/** Gives each name a draw of its own, so a new name changes only the picks that it wins. */
export const pickName = (random: Random, names: readonly string[]): string =>
  names.map((name) => ({ name, lot: random.split(name).next() })).reduce((a, b) => (b.lot > a.lot ? b : a)).name;
