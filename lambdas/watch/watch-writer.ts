import type { RecordedPlacement } from '../../core/evidence/placement-history.ts';
import { getWriterRegion } from '../../core/steps/guard.ts';
import {
  formatMovedWriter,
  isChangingDatabases,
  isWriterMovedByHand,
  type WriterObservation,
} from '../../core/watch/moved-writer.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { tryPost } from './raise-alert.ts';
import type { WatchTarget } from './watch-target.ts';

declare module '../../core/events/events.ts' {
  interface EventData {
    /** The writer has changed its region, and people know of it. Stored in its own `watch#` stream. */
    'writer-seen': WriterObservation;
  }
}

/** Posts once each time the writer changes its region without a move of Muster, even while users are served. */
export async function watchWriter(
  target: WatchTarget,
  getSample: (index: number) => Promise<RecordedPlacement>,
): Promise<void> {
  const { app, ledger, name } = target;
  const { placement } = await getSample(0);
  if (!placement.writer?.known) return;
  const { region, oldRegion } = placement.writer.value;
  if (region === null) return;

  const stream = ledger.watch(`${name}/writer`);
  const event = (await ledger.readNewest(stream, 1))[0]?.event;
  const seen: WriterObservation = event?.type === 'writer-seen' ? event.data : { region: app.home, at: '' };
  if (region === seen.region && oldRegion === seen.oldRegion) return;

  const { operations } = await loadOperationsBackTo(ledger, name);
  if (operations.some(isChangingDatabases)) return;

  if (isWriterMovedByHand(operations, region, seen)) {
    // A single answer of RDS may be out of date.
    if (getWriterRegion((await getSample(1)).placement) !== region) return;
    const text = formatMovedWriter(name, seen.region, region, placement);
    if (!(await tryPost(target, text, `${stream}/${event?.seq ?? 'first'}`))) return;
  }
  const data = { region, ...(oldRegion && { oldRegion }), at: placement.at };
  await ledger.append(stream, () => ({ type: 'writer-seen', by: 'muster', data }));
}
