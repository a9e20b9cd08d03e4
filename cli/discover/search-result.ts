/** The resources of one kind that discover has read. A resource is known to be absent only if `isComplete` is true. */
export interface Listing<T> {
  readonly items: readonly T[];
  readonly isComplete: boolean;
}

/**
 * The result of a search for one resource or value. `not seen` leaves the decision to the user, with candidates.
 * `absent` means that a complete listing has no match; see `toSearchResult`.
 */
export type SearchResult<T> =
  /** `guess` is set for an uncertain value, and gives the reason for choosing it. The draft marks the value CHECK. */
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

/** Returns `known` for a value, `absent` if the listing is complete and there are no candidates, and else `not seen`. */
export function toSearchResult<T>(
  value: T | undefined,
  listing: { readonly isComplete: boolean },
  candidates: readonly string[] = [],
): SearchResult<T> {
  if (value !== undefined) return toKnownResult(value);
  return listing.isComplete && candidates.length === 0 ? { kind: 'absent' } : toNotSeenResult(candidates);
}
