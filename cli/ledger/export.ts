import { parseStream } from '../../core/base/streams.ts';
import { parseLedgerItem } from '../../core/ledger/audit.ts';
import { toLedgerExportLine } from '../../core/report/export.ts';
import type { LedgerReader } from './read.ts';

/** The summary of an export, which is shown to the user separately from the exported lines. */
export interface ExportResult {
  readonly eventCount: number;
  /** The number of skipped events by region. A replicated table also holds the events of another region's Muster. */
  readonly foreignEventCounts: ReadonlyMap<string, number>;
  /** A message for each table item that is not a valid ledger event. */
  readonly faults: readonly string[];
}

/** Prints this region's events since `sinceTime`, one per line. Streams the scan results, so that memory stays bounded. */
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
