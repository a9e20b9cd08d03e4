import { toCallFailure } from '../../base/errors.ts';

/** An older answer says nothing of now. Aurora takes longer than that to move a writer. */
const MAX_AGE_MS = 60_000;

/**
 * What AWS answered during one call of a step's function. An API that throttles most calls seldom answers several questions in one
 * look; together with the looks before it does.
 */
export class ResponseCache {
  readonly #lastResponses = new Map<string, { readonly value: unknown; readonly at_ms: number }>();
  readonly #getNow_ms: () => number;

  constructor(getNow_ms: () => number) {
    this.#getNow_ms = getNow_ms;
  }

  /** Returns the answer to a question. If AWS gives none now, returns its last one, unless that is too old. */
  async callOrUseLast<T>(key: string, call: () => Promise<T>): Promise<T> {
    try {
      const value = await call();
      this.#lastResponses.set(key, { value, at_ms: this.#getNow_ms() });
      return value;
    } catch (error) {
      const cached = this.#lastResponses.get(key);
      if (
        cached === undefined ||
        this.#getNow_ms() - cached.at_ms > MAX_AGE_MS ||
        toCallFailure(error).kind === 'refused'
      )
        throw error;
      return cached.value as T;
    }
  }
}
