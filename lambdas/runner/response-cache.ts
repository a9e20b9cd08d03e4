import { toCallFailure } from '../base/errors.ts';

/** The maximum age of a usable response. Aurora takes longer than this to move a writer. */
const MAX_AGE_MS = 60_000;

/**
 * Caches AWS's responses during one invocation of a step. A heavily throttled API rarely answers all calls of one poll,
 * so responses from earlier polls fill the gaps.
 */
export class ResponseCache {
  readonly #lastResponses = new Map<string, { readonly value: unknown; readonly at_ms: number }>();
  readonly #getNow_ms: () => number;
  #reusedAt_ms = Number.NEGATIVE_INFINITY;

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
      this.#reusedAt_ms = this.#getNow_ms();
      return cached.value as T;
    }
  }

  /** Returns whether an old response has stood in for a failed call since then. */
  hasReusedSince(since_ms: number): boolean {
    return this.#reusedAt_ms >= since_ms;
  }

  /** When AWS last responded, or 0. */
  get lastResponseAt_ms(): number {
    return Math.max(0, ...[...this.#lastResponses.values()].map(({ at_ms }) => at_ms));
  }
}
