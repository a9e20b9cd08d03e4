import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { sleep } from '../base/wait-budget.ts';

/** An account may make 50 calls at once, then 10 a second (Developer Guide, "Throttling for Amazon Route 53 API requests"). */
const BURST_CALLS = 40;
const CALL_INTERVAL_MS = 125;
/** The longest delay, enough to pace 100 calls. Further calls risk throttling rather than delay an alert. */
const MAX_DELAY_MS = 7_500;

export type WaitForRoute53 = (app: Pick<ApplicationConfig, 'account'>) => Promise<void>;

/** Spreads the first reads of a run over some seconds, and leaves a fifth of each account's rate to moves and other tools. */
export function createRoute53Pacer(): WaitForRoute53 {
  const callsByAccount = new Map<string | undefined, { readonly firstAt_ms: number; readonly count: number }>();
  return async ({ account }) => {
    const { firstAt_ms, count } = callsByAccount.get(account?.id) ?? { firstAt_ms: Date.now(), count: 0 };
    callsByAccount.set(account?.id, { firstAt_ms, count: count + 1 });
    const wait_ms = firstAt_ms + Math.min(MAX_DELAY_MS, (count + 1 - BURST_CALLS) * CALL_INTERVAL_MS) - Date.now();
    if (wait_ms > 0) await sleep(wait_ms);
  };
}
