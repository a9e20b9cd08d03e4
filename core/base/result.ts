/** A value or a failure, for use in memory only. For a reading from a region that may be stored, use `Observed`. */
export type Result<T, E> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: E };

export const ok = <T>(value: T): Result<T, never> => ({ ok: true, value });

export const err = <E>(failure: E): Result<never, E> => ({ ok: false, failure });
