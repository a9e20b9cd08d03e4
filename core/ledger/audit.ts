import { isSameAct } from '../aws/acts.ts';
import type { Result } from '../base/result.ts';
import type { StreamNames } from '../base/streams.ts';
import { EVENT_VERSION, type LedgerEvent, type LedgerRecord } from '../events/events.ts';
import { formatAct } from '../wording/acts.ts';
import { containsStreamHead } from './chain.ts';
import { describeChainFault, parseStoredEvent } from './stored.ts';

/** A raw item of the ledger's DynamoDB table. Items that Muster wrote have all fields. */
export interface LedgerItem {
  readonly stream: string;
  readonly seq: number;
  readonly id: string | undefined;
  readonly type: string | undefined;
  readonly at: string | undefined;
  readonly body: string | undefined;
  readonly mac: string | undefined;
}

/** The readable records of a stream, and the faults that can be detected without the KMS key. */
interface StreamAudit {
  readonly records: readonly LedgerRecord[];
  readonly faults: readonly string[];
}

/** Parses the items of one stream, which must be in order, and checks their chain from `previous` on. */
export function auditStreamItems(items: readonly LedgerItem[], previous?: LedgerRecord): StreamAudit {
  const records: LedgerRecord[] = [];
  for (const item of items) {
    const parsed = parseLedgerItem(item);
    if (!parsed.ok) return { records, faults: [`${item.stream}: event ${item.seq} ${parsed.failure}`] };
    records.push(parsed.value);
  }
  const chainFault = describeChainFault(records, previous);
  return { records, faults: chainFault === undefined ? [] : [chainFault] };
}

/** Returns the item's record, or why the item is invalid. Only `body` is signed, so the other attributes must match it. */
export function parseLedgerItem({ stream, seq, id, type, at, body, mac }: LedgerItem): Result<LedgerRecord, string> {
  if (body === undefined || mac === undefined) return { ok: false, failure: 'is no event: it has no text or no MAC' };
  let event: LedgerEvent;
  try {
    event = parseStoredEvent(body);
  } catch {
    return { ok: false, failure: 'is no event: its text cannot be read' };
  }
  if (event.v > EVENT_VERSION)
    return {
      ok: false,
      failure: `is of version ${event.v}, and this Muster knows ${EVENT_VERSION}. Update the command line, and verify again`,
    };
  const matchesBody = event.stream === stream && event.seq === seq && event.id === id && event.type === type;
  return matchesBody && event.at === at
    ? { ok: true, value: { event, body, mac } }
    : { ok: false, failure: 'is stored under what its text does not say' };
}

/** The records of all four streams of one operation. A stream may be empty. */
export interface OperationRecords {
  readonly op: readonly LedgerRecord[];
  readonly vote: readonly LedgerRecord[];
  readonly abort: readonly LedgerRecord[];
  readonly view: readonly LedgerRecord[];
}

/**
 * Describes the records that one stream of an operation refers to but that are missing from another. This detects a
 * truncated stream, which looks complete by itself. Callers must read the streams in the order view, op, vote, abort,
 * so that a concurrent append cannot look like a missing record.
 */
export function auditCrossReferences(
  operationId: string,
  streamNames: StreamNames,
  streams: OperationRecords,
): readonly string[] {
  const { op, vote, view } = streams;
  const formatMissing = ({ stream, description }: MissingRecord): string =>
    `${streamNames[stream](operationId)}: ${description}`;
  if (op.length === 0) {
    return [
      formatMissing({
        stream: 'op',
        description: `nothing is left of the operation ${operationId}, which other streams speak of`,
      }),
    ];
  }
  return [...view, ...op, ...vote].flatMap(({ event }) => findMissingRecord(event, streams) ?? []).map(formatMissing);
}

interface MissingRecord {
  readonly stream: keyof OperationRecords;
  readonly description: string;
}

function findMissingRecord(event: LedgerEvent, { op, vote, abort }: OperationRecords): MissingRecord | undefined {
  switch (event.type) {
    case 'thread-told': {
      const { opSeq, voteSeq } = event.data;
      const formatMissingEnd = (seq: number): string => `its end is missing, up to event ${seq} it was told in Slack`;
      if (opSeq > op.length) return { stream: 'op', description: formatMissingEnd(opSeq) };
      return voteSeq > vote.length ? { stream: 'vote', description: formatMissingEnd(voteSeq) } : undefined;
    }
    case 'approval-decided': {
      const { votes, round } = event.data;
      if (votes === undefined || containsStreamHead(vote, votes)) return undefined;
      return {
        stream: 'vote',
        description: `event ${votes.seq}, the newest when round ${round} was decided, is missing`,
      };
    }
    case 'step-accepted':
      return abort.some((entry) => entry.event.type === 'no-return' && isSameAct(entry.event.data.act, event.data.act))
        ? undefined
        : { stream: 'abort', description: `the point of no return before "${formatAct(event.data.act)}" is missing` };
    case 'vote': {
      if (event.data.choice !== 'abort' || !event.data.accepted) return undefined;
      return abort.some((entry) => entry.event.type === 'abort-accepted')
        ? undefined
        : { stream: 'abort', description: `the abort that was counted as vote ${event.seq} is missing` };
    }
    default:
      return undefined;
  }
}
