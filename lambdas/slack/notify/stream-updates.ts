import type { DynamoDBStreamEvent } from 'aws-lambda';
import { parseStream } from '../../../core/base/streams.ts';
import type { LedgerEvent } from '../../../core/engine/ledger.ts';
import type { ThreadCursor } from '../../../core/slack/messages/thread.ts';

/** The reconciler's request to draw operations again, after the stream has given up on them. */
export interface RedrawRequest {
  readonly redraw: readonly string[];
}

/** An operation that may need a new drawing. */
export interface OperationUpdate {
  readonly id: string;
  /**
   * The newest events in the batch. An invocation that has drawn them need not read the ledger. If left out, it must.
   */
  readonly newestCursor?: ThreadCursor;
  /** Only the operation's findings changed, and they are in another stream. */
  readonly haveOnlyFindingsChanged?: true;
}

/**
 * Returns the operations of a batch of stream records, each once, in order. Only new events count. The message's own
 * stream (`view#`) causes no drawing, or drawing would never end. Each region draws only its own streams.
 */
export function listOperationUpdates(
  event: DynamoDBStreamEvent | RedrawRequest,
  region: string,
): readonly OperationUpdate[] {
  if ('redraw' in event) return event.redraw.map((id) => ({ id }));
  const cursorsById = new Map<string, ThreadCursor>();
  const findingOperationIds = new Set<string>();
  for (const { eventName, dynamodb } of event.Records) {
    const stream = parseStream(dynamodb?.Keys?.['stream']?.S ?? '');
    if (eventName !== 'INSERT' || stream?.region !== region) continue;
    if (stream.kind === 'drill')
      for (const id of parseFindingOperationIds(dynamodb?.NewImage?.['body']?.S)) findingOperationIds.add(id);
    const seq = Number(dynamodb?.Keys?.['seq']?.N ?? 0);
    const { opSeq, voteSeq } = cursorsById.get(stream.name) ?? { opSeq: 0, voteSeq: 0 };
    if (stream.kind === 'op') cursorsById.set(stream.name, { opSeq: Math.max(opSeq, seq), voteSeq });
    if (stream.kind === 'vote') cursorsById.set(stream.name, { opSeq, voteSeq: Math.max(voteSeq, seq) });
  }
  return [
    ...[...cursorsById].map(([id, newestCursor]) => ({ id, newestCursor })),
    ...[...findingOperationIds].map((id) => ({ id, haveOnlyFindingsChanged: true }) as const),
  ];
}

/** The operation whose finding an event of drill# is about, if it is about one. */
function parseFindingOperationIds(body = '{}'): readonly string[] {
  const { type, data } = JSON.parse(body) as Partial<LedgerEvent>;
  return type?.startsWith('finding-') === true && data !== undefined && 'operation' in data ? [data.operation] : [];
}
