import type { Stream } from '../../../core/base/streams.ts';
import type { EventType, NewEvent } from '../../../core/events/events.ts';
import {
  type ApplicationHistory,
  loadRecentOperations,
  type ReconcilerDependencies,
} from '../../../lambdas/ledger/recent-operations.ts';
import { createGuard, type Guard } from '../../../lambdas/steps/guard.ts';
import {
  abortsOf,
  buildTestConfig,
  eventAt,
  getShop,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { observer } from '../stub-placement.ts';
import { APPROVING_VOTES, FORCED_PROMOTE, timeAt_ms } from './operations.ts';

/** A ledger event with its time. */
export type TimedEvent = ReturnType<typeof eventAt>;
type Duty = (watch: ApplicationHistory, world: ReconcilerDependencies, guard: Guard) => Promise<void>;

/**
 * Sets up the reconciler, so many seconds after an operation's draft. `events` follow the start of the operation's
 * first approval round.
 */
export async function setUpReconciler(
  events: readonly TimedEvent[],
  seconds: number,
  votes: readonly TimedEvent[] = APPROVING_VOTES,
  { plan, facts }: Pick<typeof FORCED_PROMOTE, 'plan' | 'facts'> = FORCED_PROMOTE,
) {
  let at = timeAt(0);
  const ledger: MemoryLedger = createMemoryLedger({ now: () => at });
  const put = (stream: Stream, list: readonly TimedEvent[]): void => {
    for (const one of list) {
      at = one.at;
      ledger.put(stream, one.event);
    }
  };
  put(ledger.app('shop'), [
    eventAt({ type: 'operation-started', by: 'ana', data: { operation: OPERATION_ID, by: 'ana' } }, 0),
  ]);
  put(ledger.op(OPERATION_ID), [...listRequestEvents(plan, facts), ...events]);
  put(ledger.vote(OPERATION_ID), votes);
  put(ledger.abort(OPERATION_ID), abortsOf(events, votes));
  at = timeAt(seconds);
  const environment = { ...ENVIRONMENT, stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster' };
  const world = { config: buildTestConfig(), environment, ledger, observer, now_ms: timeAt_ms(seconds) };
  const watch = { name: 'shop', app: getShop(), ...(await loadRecentOperations(ledger, 'shop')) };
  const before = ledger.streams.get(ledger.op(OPERATION_ID))?.length ?? 0;
  const listNewEvents = (): NewEvent[] =>
    (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).slice(before).map(({ event }) => event as NewEvent);
  const listNewEventTypes = (): EventType[] => listNewEvents().map(({ type }) => type);
  /** Lets a newer operation take the application's lock after the reconciler has read it. */
  const takeLock = (): void => {
    ledger.put(ledger.app('shop'), {
      type: 'operation-started',
      by: 'bo',
      data: { operation: 'promote-shop-20261120-2400-0000', by: 'bo' },
    });
  };
  /** Runs a duty of the reconciler on the history that was read during the set-up. `change` overrides its fields. */
  const run = (duty: Duty, change: Partial<ApplicationHistory> = {}): Promise<void> => {
    const seen = { ...watch, ...change };
    return duty(seen, world, createGuard(world, seen));
  };
  /** Reads the history from the ledger again, and runs a duty on it. The clock does not move. */
  const runAgain = async (duty: Duty, change: Partial<ApplicationHistory> = {}): Promise<void> =>
    run(duty, { ...change, ...(await loadRecentOperations(ledger, 'shop')) });
  /** Sets the time that further events get. */
  const setTime = (now_ms: number): void => {
    at = new Date(now_ms).toISOString();
  };
  return { world, watch, setTime, listNewEvents, listNewEventTypes, takeLock, ledger, run, runAgain };
}
