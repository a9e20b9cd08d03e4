import { toCallFailure } from '../../base/errors.ts';

/** The maximum age of a usable response. Aurora takes longer than this to move a writer. */
const MAX_AGE_MS = 60_000;

/**
 * Caches AWS's responses during one invocation of a step. A heavily throttled API rarely answers all calls of one poll,
 * so responses from earlier polls fill the gaps.
 */
export class ResponseCache {
  readonly #lastResponses = new Map<string, { readonly value: unknown; readonly at_ms: number }>();
  readonly #getNow_ms: () => number;

  constructor(getNow_ms: () => number) {
    this.#getNow_ms = getNow_ms;
  }

  /** Makes the call. If it fails without a refusal, returns the last response for `key`, unless that is too old. */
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
