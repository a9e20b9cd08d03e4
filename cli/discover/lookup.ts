/** Lookups that are built once for each list, so that drafting takes linear time. The lists never change. */

/** Wraps `compute` in a cache, so that it runs once for each object and key. */
export function memoize<Subject extends object, Result, Rest extends readonly unknown[] = []>(
  compute: (subject: Subject, ...rest: Rest) => Result,
  getKey: (...rest: Rest) => unknown = () => undefined,
): (subject: Subject, ...rest: Rest) => Result {
  const results = new WeakMap<Subject, Map<unknown, Result>>();
  return (subject, ...rest) => {
    const byKey = results.get(subject) ?? new Map<unknown, Result>();
    results.set(subject, byKey);
    const key = getKey(...rest);
    if (!byKey.has(key)) byKey.set(key, compute(subject, ...rest));
    return byKey.get(key) as Result;
  };
}

type Keys = string | readonly string[];

/** Returns a lookup function that finds the items with any of the given keys, in their original order. */
export function indexBy<T>(items: readonly T[], getKeys: (item: T) => Keys): (keys: Keys) => readonly T[] {
  const positionsByKey = new Map<string, number[]>();
  for (const [position, item] of items.entries()) {
    for (const key of [getKeys(item)].flat()) {
      if (!positionsByKey.has(key)) positionsByKey.set(key, []);
      positionsByKey.get(key)?.push(position);
    }
  }
  return (keys) =>
    [...new Set([keys].flat().flatMap((key) => positionsByKey.get(key) ?? []))]
      .sort((a, b) => a - b)
      .map((position) => items[position] as T);
}

/** Like `indexBy`, but the returned function takes the list as an argument, and caches one index per list. */
export function createLookup<T>(getKeys: (item: T) => Keys): (items: readonly T[], keys: Keys) => readonly T[] {
  const getIndex = memoize((items: readonly T[]) => indexBy(items, getKeys));
  return (items, keys) => getIndex(items)(keys);
}
