import { parseStream } from '../../core/base/streams.ts';
import { parseLedgerItem } from '../../core/engine/audit.ts';
import { toLedgerExportLine } from '../../core/features/report/export.ts';
import type { LedgerReader } from './read.ts';

/** The outcome, for the person at the terminal. The exported lines themselves are for a program. */
export interface ExportResult {
  readonly eventCount: number;
  /** Events of another region's Muster, which a replicated table holds too, by region. */
  readonly foreignEventCounts: ReadonlyMap<string, number>;
  /** Items that are no events of Muster's, in words. */
  readonly faults: readonly string[];
}

/** Every event that this region wrote since then, a line each; a page at a time, so that its length costs no memory. */
export async function exportEventsSince(
  reader: LedgerReader,
  region: string,
  sinceTime: string,
  print: (lines: string) => void,
): Promise<ExportResult> {
  let eventCount = 0;
  const foreignEventCounts = new Map<string, number>();
  const faults: string[] = [];
  for await (const items of reader.readItemsSince(sinceTime)) {
    const lines: string[] = [];
    for (const item of items) {
      const streamRegion = parseStream(item.stream)?.region;
      if (streamRegion !== undefined && streamRegion !== region) {
        foreignEventCounts.set(streamRegion, (foreignEventCounts.get(streamRegion) ?? 0) + 1);
        continue;
      }
      const parsed = parseLedgerItem(item);
      if (!parsed.ok) faults.push(`${item.stream}: event ${item.seq} ${parsed.failure}`);
      else lines.push(toLedgerExportLine(parsed.value));
    }
    eventCount += lines.length;
    if (lines.length > 0) print(lines.join('\n'));
  }
  return { eventCount, foreignEventCounts, faults };
}
