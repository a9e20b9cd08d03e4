import { sleep } from './wait-budget.ts';

export interface RateLimit {
  /** The service or the action whose calls share this limit, in each region. */
  readonly scope: string;
  readonly calls_perS: number;
  /** The calls of this period may all start at once. By default, no two calls do. */
  readonly burst_ms?: number;
}

/** Knows for each key when the next call may begin. */
export class CallSchedule {
  readonly #nextCallAt_ms = new Map<string, number>();

  getWait_ms(key: string): number {
    return Math.max(0, (this.#nextCallAt_ms.get(key) ?? 0) - Date.now());
  }

  /** Reserves the next turn, and returns how long the caller must wait for it. */
  reserve(key: string, interval_ms: number, burst_ms = 0): number {
    const now_ms = Date.now();
    const callAt_ms = Math.max(now_ms - burst_ms, this.#nextCallAt_ms.get(key) ?? 0);
    this.#nextCallAt_ms.set(key, callAt_ms + interval_ms);
    return Math.max(0, callAt_ms - now_ms);
  }
}

/** Paces calls to stay within AWS's rate limits. All readers of one account share an instance. */
export class RateLimiter {
  readonly #schedule = new CallSchedule();
  readonly #listLimits: (action: string) => readonly RateLimit[];

  constructor(listLimits: (action: string) => readonly RateLimit[]) {
    this.#listLimits = listLimits;
  }

  /** Waits until each limit of the action allows another call in that region. */
  async waitForTurn(action: string, region: string): Promise<void> {
    for (const limit of this.#listLimits(action)) await this.#wait(limit, region);
  }

  async #wait({ scope, calls_perS, burst_ms }: RateLimit, region: string): Promise<void> {
    const wait_ms = this.#schedule.reserve(`${scope} ${region}`, 1_000 / calls_perS, burst_ms);
    if (wait_ms > 0) await sleep(wait_ms);
  }
}
