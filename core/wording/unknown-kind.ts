/**
 * Formats a note or an act of the kind `unknown`. After a team has gone back one release, the ledger can also hold kinds
 * that only the next release declares, with or without `words`. The parameter's type keeps the caller's `switch` exhaustive.
 */
export const formatUnknownKind = ({ kind, words }: { readonly kind: 'unknown'; readonly words?: string }): string =>
  words ?? `${kind.replaceAll('-', ' ')} (recorded by a newer Muster)`;
