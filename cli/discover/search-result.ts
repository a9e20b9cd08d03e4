/** The resources of one kind that discover has read. Only a complete list proves that one is missing. */
export interface Listing<T> {
  readonly items: readonly T[];
  readonly isComplete: boolean;
}

/**
 * The result of a search for one thing. A person decides about `not seen`, and gets suggestions. Only `toSearchResult` returns
 * `absent`, because it reads a complete list.
 */
export type SearchResult<T> =
  /** `guess` says on what weak evidence the value rests. The draft marks it CHECK. */
  | { readonly kind: 'known'; readonly value: T; readonly guess?: string }
  | { readonly kind: 'not seen'; readonly candidates: readonly string[] }
  | { readonly kind: 'absent' };

export const toKnownResult = <T>(value: T): SearchResult<T> => ({ kind: 'known', value });
export const toNotSeenResult = (candidates: readonly string[] = []): SearchResult<never> => ({
  kind: 'not seen',
  candidates,
});

export const toCompleteListing = <T>(items: readonly T[]): Listing<T> => ({ items, isComplete: true });
export const toPartialListing = <T>(items: readonly T[]): Listing<T> => ({ items, isComplete: false });

/** `value` if there is one; else whether it can be absent: `listing` is whole, and nothing in it could be it. */
export function toSearchResult<T>(
  value: T | undefined,
  listing: { readonly isComplete: boolean },
  candidates: readonly string[] = [],
): SearchResult<T> {
  if (value !== undefined) return toKnownResult(value);
  return listing.isComplete && candidates.length === 0 ? { kind: 'absent' } : toNotSeenResult(candidates);
}
