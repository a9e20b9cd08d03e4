import { createStreamNames, DEPLOYMENT_KEY, type StreamNames } from '../../core/base/streams.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import type { LedgerItem } from '../../core/ledger/audit.ts';
import { parseStoredEvent } from '../../core/ledger/stored.ts';
import type { LedgerReader } from '../ledger/read.ts';

export interface DebugLedger {
  readonly reader: Pick<LedgerReader, 'readItems' | 'readNewestFirst'>;
  readonly streams: StreamNames;
  /** The file calls an application by its position in this list, counted from 1. */
  readonly applications: readonly string[];
  readonly now_ms: number;
}

/** Adds the deployed applications to those of muster.yaml, which may be invalid or newer than the deployment. */
export async function openLedger(
  reader: DebugLedger['reader'],
  region: string,
  configured: readonly string[],
  now_ms: number,
): Promise<DebugLedger> {
  const streams = createStreamNames(region);
  const event = await readNewestEvent(reader, streams.shape(DEPLOYMENT_KEY));
  const deployed = event?.type === 'applications-deployed' ? event.data.names : [];
  return { reader, streams, applications: [...new Set([...configured, ...deployed])], now_ms };
}

export async function readNewestEvent(reader: DebugLedger['reader'], stream: string): Promise<LedgerEvent | undefined> {
  for await (const [item] of reader.readNewestFirst(stream, 1)) return item && parseEvent(item);
  return undefined;
}

/** Returns undefined for a damaged item. An event of a newer Muster is kept, because its known fields still help. */
export function parseEvent({ body = '' }: LedgerItem): LedgerEvent | undefined {
  try {
    const event = parseStoredEvent(body);
    return typeof event.data === 'object' && event.data !== null ? event : undefined;
  } catch {
    return undefined;
  }
}

/** The file has no dates, so that it does not tell when a team had an outage. */
export const getAge_minutes = ({ now_ms }: DebugLedger, at: string): number =>
  Math.round((now_ms - Date.parse(at)) / 60_000);
