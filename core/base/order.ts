/** Compares two texts, such as times in ISO 8601, independently of the locale. */
export const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Sorts by time, oldest first. */
export const compareByTime = (a: { readonly at: string }, b: { readonly at: string }): number =>
  compareStrings(a.at, b.at);
