import { toCanonicalJson } from '../base/canonical.ts';
import type { Stream } from '../base/streams.ts';
import {
  EVENT_VERSION,
  type LedgerEvent,
  type LedgerRecord,
  type NewEvent,
  type StreamHead,
} from '../events/events.ts';

export const getStreamHead = (records: readonly LedgerRecord[]): StreamHead => {
  const last = records.at(-1);
  return { seq: last?.event.seq ?? 0, mac: last?.mac ?? '' };
};

/** Returns whether the stream still contains an earlier head, with the same sequence number and MAC. */
export const containsStreamHead = (records: readonly LedgerRecord[], { seq, mac }: StreamHead): boolean =>
  seq === 0 || records[seq - 1]?.mac === mac;

export function createNextEvent(
  stream: Stream,
  lastRecord: LedgerRecord | undefined,
  event: NewEvent,
  id: string,
  at: string,
): LedgerEvent {
  return {
    v: EVENT_VERSION,
    stream,
    seq: (lastRecord?.event.seq ?? 0) + 1,
    id,
    at,
    ...event,
    prev: lastRecord?.mac ?? '',
  } as LedgerEvent;
}

export const serializeEvent = (event: LedgerEvent): string => toCanonicalJson(event);
