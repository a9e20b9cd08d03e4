import { NO_TURN_CODE } from '../../../core/base/observed.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { CallSchedule } from '../../base/rate-limiter.ts';
import { sleep } from '../../base/wait-budget.ts';

/**
 * An account may make 15 calls a second to Lambda's control plane in a region, for all APIs together, and AWS does not
 * raise that (Lambda Developer Guide, "Lambda quotas"). One service leaves room for the 5 of readiness and for the
 * watch. Several take a little more, so that the reconciler can stop fifteen large ones within its minute.
 */
const CALL_INTERVAL_MS = { alone: 125, shared: 100 };
/** Enough to keep that rate across an ocean. More would only add retries when several moves compete for the quota. */
const MAX_PENDING_CALLS = 3;

/** How long before the deadline a turn must begin, so that its calls and the work that follows them fit. */
const TURN_TIME_MS = { stop: 5_000, read: 12_000, start: 20_000 };
/** Without a deadline. A step must return before its function times out, and goes on in its next poll. */
const MAX_WAIT_MS = 25_000;
const MAX_SLEEP_MS = 1_000;

interface Waiter {
  readonly lastTurnAt_ms: number;
  readonly until_ms: number;
}

/** By account and region. */
const schedule = new CallSchedule();
const waitersByQuota = new Map<string, readonly Waiter[]>();
/** By purpose and service. */
const lastTurnAt_ms = new Map<string, number>();
let deadline_ms: number | undefined;

export const getQuotaKey = (region: string, { account }: ClientOptions): string => `${account?.id ?? 'own'} ${region}`;

/** After this time, every paced call fails as throttled. */
export function setQuotaDeadline(at_ms: number): void {
  deadline_ms = at_ms;
}

export const isTooLateToStop = (): boolean =>
  deadline_ms !== undefined && Date.now() >= deadline_ms - TURN_TIME_MS.stop;

export function createQuotaError(): Error {
  const says = 'other functions need Lambda’s 15 calls a second, so these follow later';
  return Object.assign(new Error(says), { name: NO_TURN_CODE, says });
}

const listWaiters = (quotaKey: string): readonly Waiter[] =>
  (waitersByQuota.get(quotaKey) ?? []).filter(({ until_ms }) => until_ms > Date.now());

/**
 * Waits until a service may call Lambda for all its functions, and returns false if the time runs out. Services that share a
 * quota evenly would all be half done at the timeout. So the one that has waited longest begins when no other call is
 * queued, which also keeps a hanging service from holding up the rest.
 */
export async function takeServiceTurn(
  quotaKey: string,
  serviceKey: string,
  purpose: keyof typeof TURN_TIME_MS,
  giveUpAt_ms = Number.POSITIVE_INFINITY,
): Promise<boolean> {
  const limit_ms = deadline_ms === undefined ? Date.now() + MAX_WAIT_MS : deadline_ms - TURN_TIME_MS[purpose];
  const turnKey = `${purpose} ${serviceKey}`;
  const waiter = { lastTurnAt_ms: lastTurnAt_ms.get(turnKey) ?? 0, until_ms: Math.min(limit_ms, giveUpAt_ms) };
  const waiters = [...listWaiters(quotaKey), waiter].sort((a, b) => a.lastTurnAt_ms - b.lastTurnAt_ms);
  waitersByQuota.set(quotaKey, waiters);

  while (Date.now() < waiter.until_ms) {
    const ahead = listWaiters(quotaKey).indexOf(waiter);
    const queued_ms = schedule.getWait_ms(quotaKey);
    if (ahead === 0 && queued_ms === 0) {
      waitersByQuota.set(quotaKey, listWaiters(quotaKey).slice(1));
      lastTurnAt_ms.set(turnKey, Date.now());
      return true;
    }
    const turnsAhead_ms = Math.min(ahead * CALL_INTERVAL_MS.shared, MAX_SLEEP_MS);
    await sleep(Math.min(Math.max(queued_ms, turnsAhead_ms), waiter.until_ms - Date.now()));
  }
  return false;
}

export async function waitForTurn(quotaKey: string): Promise<void> {
  const queued_ms = schedule.getWait_ms(quotaKey);
  if (deadline_ms !== undefined && Date.now() + queued_ms > deadline_ms) throw createQuotaError();

  const isShared = queued_ms > MAX_PENDING_CALLS * CALL_INTERVAL_MS.alone || listWaiters(quotaKey).length > 0;
  const wait_ms = schedule.reserve(quotaKey, CALL_INTERVAL_MS[isShared ? 'shared' : 'alone']);
  if (wait_ms > 0) await sleep(wait_ms);
}

/** Calls Lambda for each function in order, within its rate limit. Begins no call after a failure, or once `isDone`. */
export async function callPaced(
  quotaKey: string,
  names: readonly string[],
  call: (name: string) => Promise<unknown>,
  isDone: () => boolean = () => false,
): Promise<void> {
  const queue = [...names];
  const work = async (): Promise<void> => {
    for (let name = queue.shift(); name !== undefined && !isDone(); name = queue.shift()) {
      await waitForTurn(quotaKey);
      await call(name);
    }
  };

  await Promise.all(Array.from({ length: MAX_PENDING_CALLS }, work)).finally(() => queue.splice(0));
}
