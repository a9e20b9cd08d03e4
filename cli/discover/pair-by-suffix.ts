import { createLookup } from './lookup.ts';
import type { Listing, SearchResult } from './search-result.ts';

interface Named {
  readonly name: string;
}

/**
 * `web-a` and `web-7f3a9c` -> `web`. Keeps a number of one or two digits, as `web-1` and `web-2` are different
 * resources.
 */
const removeSuffix = ({ name }: Named): string => name.replace(/-([a-z]|(?=[a-z]*\d)[a-z\d]{3,})$/i, '');
const findByBaseName = createLookup<Named>(removeSuffix);

/**
 * Pairs resources whose names differ only in a last letter or a generated id, if each region is known to have exactly
 * one such resource.
 */
export function pairBySuffix<T extends Named>(
  resource: T,
  byName: SearchResult<T>,
  listings: readonly [own: Listing<T>, other: Listing<T>],
  formatCandidate: (each: T) => string,
): SearchResult<T> {
  if (byName.kind !== 'not seen') return byName;
  const [own, other] = listings.map(({ items, isComplete }) => {
    const matches = findByBaseName(items, removeSuffix(resource));
    return isComplete && matches.length === 1 ? (matches[0] as T) : undefined;
  });
  return own !== undefined && other !== undefined && byName.candidates.includes(formatCandidate(other))
    ? { kind: 'known', value: other, guess: "its name differs from home's only in the last part" }
    : byName;
}
