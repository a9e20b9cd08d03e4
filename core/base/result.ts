/**
 * A value, or why there is none. It lives in memory only. What Muster reads in a region and may store is an `Observed`.
 */
export type Result<T, E> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: E };

export const ok = <T>(value: T): Result<T, never> => ({ ok: true, value });

export const err = <E>(failure: E): Result<never, E> => ({ ok: false, failure });
