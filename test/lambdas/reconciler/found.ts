import type { Stream } from '../../../core/base/streams.ts';
import type { EventType, NewEvent } from '../../../core/engine/ledger/ledger.ts';
import {
  type ApplicationHistory,
  loadRecentOperations,
  type ReconcilerDependencies,
} from '../../../lambdas/engine/recent-operations.ts';
import { createGuard, type Guard } from '../../../lambdas/steps/guard.ts';
import { abortsOf, config, ID, later, opening, shop, timed } from '../../core/fixture.ts';
import { ENVIRONMENT, type MemoryLedger, memoryLedger } from '../memory-ledger.ts';
import { observer } from '../place.ts';
import { approvals, at_ms, lost } from './operations.ts';

export type Timed = ReturnType<typeof timed>;
type Duty = (watch: ApplicationHistory, world: ReconcilerDependencies, guard: Guard) => Promise<void>;

/** The ledger of shop with one operation, and what a reconciler finds that comes by so many seconds after the draft. */
export async function found(
  events: readonly Timed[],
  seconds: number,
  votes: readonly Timed[] = approvals,
  { plan, facts }: Pick<typeof lost, 'plan' | 'facts'> = lost,
) {
  let at = later(0);
  const ledger: MemoryLedger = memoryLedger({ now: () => at });
  const put = (stream: Stream, list: readonly Timed[]): void => {
    for (const one of list) {
      at = one.at;
      ledger.put(stream, one.event);
    }
  };
  put(ledger.app('shop'), [timed({ type: 'operation-started', by: 'ana', data: { operation: ID, by: 'ana' } }, 0)]);
  put(ledger.op(ID), [...opening(plan, facts), ...events]);
  put(ledger.vote(ID), votes);
  put(ledger.abort(ID), abortsOf(events, votes));
  at = later(seconds);
  const environment = { ...ENVIRONMENT, stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster' };
  const world = { config: config(), environment, ledger, observer, now_ms: at_ms(seconds) };
  const watch = { name: 'shop', app: shop(), ...(await loadRecentOperations(ledger, 'shop')) };
  const before = ledger.streams.get(ledger.op(ID))?.length ?? 0;
  const told = (): NewEvent[] =>
    (ledger.streams.get(ledger.op(ID)) ?? []).slice(before).map(({ event }) => event as NewEvent);
  const types = (): EventType[] => told().map(({ type }) => type);
  /** A newer operation takes the lock after the reconciler has read it. */
  const taken = (): void => {
    ledger.put(ledger.app('shop'), {
      type: 'operation-started',
      by: 'bo',
      data: { operation: 'promote-shop-20261120-2400-0000', by: 'bo' },
    });
  };
  /** Runs a duty of the reconciler, on the ledger as it was found or with other operations. */
  const run = (duty: Duty, change: Partial<ApplicationHistory> = {}): Promise<void> => {
    const seen = { ...watch, ...change };
    return duty(seen, world, createGuard(world, seen));
  };
  /** The same a minute later. */
  const runAgain = async (duty: Duty, change: Partial<ApplicationHistory> = {}): Promise<void> =>
    run(duty, { ...change, ...(await loadRecentOperations(ledger, 'shop')) });
  return { world, watch, told, types, taken, ledger, run, runAgain };
}
