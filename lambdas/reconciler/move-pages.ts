import type { StepId } from '../../core/base/step-rules.ts';
import { type EventData, toEvents } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { type PagerMessage, publishPagerMessage } from '../aws/pager.ts';
import type { ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { recordPageOutcome } from '../runner/page-outcome.ts';
import { SINGLE_QUICK_TRY } from '../runner/paging.ts';

/** How long after a move's end the reconciler tries to resolve its incident. */
export const RESOLVE_WITHIN_S = 600;

type Paged = EventData['move-paged'];

interface MovePages {
  readonly last: { readonly data: Paged; readonly at: string } | undefined;
  /** Pages, and then records it, so the next run retries a refused page. The message of `shownOn` names a refusal. */
  send(paged: Paged, page: PagerMessage, shownOn?: { readonly move: Operation; readonly step?: StepId }): Promise<void>;
}

/** Reads the stream that remembers one kind of page about an application's moves. */
export async function openMovePages({ config, ledger }: ReconcilerDependencies, name: string): Promise<MovePages> {
  const stream = ledger.shape(name);
  const [event] = toEvents(await ledger.readNewest(stream, 1));

  return {
    last: event?.type === 'move-paged' ? event : undefined,
    async send(data, page, shownOn) {
      const sending = publishPagerMessage(config, page, SINGLE_QUICK_TRY);
      await (shownOn ? recordPageOutcome(ledger, shownOn.move, sending, shownOn.step) : sending);
      await ledger.append(stream, () => ({ type: 'move-paged', by: 'muster:reconciler', data }));
    },
  };
}
