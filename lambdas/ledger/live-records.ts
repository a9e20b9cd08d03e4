import type { Stream } from '../../core/base/streams.ts';
import { EVENT_VERSION, type LedgerRecord } from '../../core/events/events.ts';
import type { Ledger } from './ledger.ts';

const NEWEST_COUNT = 25;

/**
 * Reads the end of lock# or drill#, and the earlier records that still have an effect
 * (core/ledger/live-events.ts). Reads the whole stream if an older Muster wrote its newest event.
 */
export async function readLiveRecords(ledger: Ledger, stream: Stream): Promise<readonly LedgerRecord[]> {
  const newest = await ledger.readNewest(stream, NEWEST_COUNT);
  const [first, last] = [newest[0]?.event, newest.at(-1)?.event];
  if (first === undefined || first.seq === 1) return newest;
  if (last?.liveSeqs === undefined || last.v !== EVENT_VERSION) return ledger.read(stream);
  const earlierSeqs = last.liveSeqs.filter((seq) => seq < first.seq);
  const earlier = await Promise.all(earlierSeqs.map((seq) => ledger.readNewest(stream, 1, seq + 1)));
  return [...earlier.flat(), ...newest];
}
