import { toCanonicalJson } from '../../core/base/canonical.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { createStreamNames, parseStream } from '../../core/base/streams.ts';
import type { LedgerEvent, LedgerRecord } from '../../core/events/events.ts';
import { parseStoredEvent } from '../../core/ledger/stored.ts';
import { foldOperation, type Operation } from '../../core/operation/operation.ts';
import type { TableChange } from '../../simulator/aws/services/dynamodb/table.ts';
import type { Item } from '../../simulator/aws/services/dynamodb/values.ts';

type Records = ReadonlyMap<string, readonly LedgerRecord[]>;

/**
 * A cached view of the ledger's table that makes no AWS calls. Scripts poll it every second, so appended events update
 * the cache incrementally. Any other change causes a full reload.
 */
export class LedgerView {
  readonly #items: () => readonly Item[];
  readonly #streams: ReturnType<typeof createStreamNames>;
  /** Events never change, so the view parses each of them once. */
  readonly #events = new Map<string, LedgerEvent>();
  readonly #operations = new Map<string, Operation | undefined>();
  #records: Records | undefined;
  /** The items inserted since `#records` was last updated. */
  #added: Item[] = [];
  #ids: readonly string[] | undefined;

  constructor(region: string, items: () => readonly Item[]) {
    this.#items = items;
    this.#streams = createStreamNames(region);
  }

  changed({ eventName, newImage }: TableChange): void {
    // The view collects changes only after a first read, because many callers never read the ledger.
    if (this.#records === undefined) return;
    if (eventName === 'INSERT' && newImage !== undefined) this.#added.push(newImage);
    else this.#records = undefined;
  }

  /** Returns the records of every stream, oldest first. */
  records(): Records {
    const [known, added] = [this.#records, this.#added];
    if (known !== undefined && added.length === 0) return known;
    // An item that is no event makes every read throw.
    this.#records = undefined;
    this.#added = [];
    const records = (known && this.#readOn(known, added)) ?? this.#readAll();
    this.#records = records;
    return records;
  }

  #readAll(): Records {
    this.#ids = undefined;
    this.#operations.clear();
    const records = this.#items().map((item) => this.#recordOf(item));
    return groupBy(records, ({ event }) => event.stream);
  }

  /** Returns undefined if an item does not follow the last one of its stream. */
  #readOn(known: Records, added: readonly Item[]): Records | undefined {
    const records = new Map(known);
    for (const record of added.map((item) => this.#recordOf(item))) {
      const { stream, seq } = record.event;
      const before = records.get(stream) ?? [];
      if ((before.at(-1)?.event.seq ?? -1) >= seq) return undefined;
      if (before.length === 0) this.#ids = undefined;
      this.#operations.delete(parseStream(stream)?.name ?? '');
      records.set(stream, [...before, record]);
    }
    return records;
  }

  /** Returns the operation's current state, or undefined if it has not been drafted. */
  operation(id: string): Operation | undefined {
    const records = this.records();
    if (!this.#operations.has(id)) {
      const { op, vote, abort } = this.#streams;
      const events = (stream: string): LedgerEvent[] => (records.get(stream) ?? []).map(({ event }) => event);
      this.#operations.set(id, foldOperation(id, events(op(id)), events(vote(id)), events(abort(id))));
    }
    return this.#operations.get(id);
  }

  /** Returns the ids of all operations, oldest first. */
  operationIds(): readonly string[] {
    const records = this.records();
    this.#ids ??= [...records.keys()].flatMap((stream) => {
      const parsed = parseStream(stream);
      return parsed?.kind === 'op' ? [parsed.name] : [];
    });
    return this.#ids;
  }

  #recordOf(item: Item): LedgerRecord {
    const body = item['body']?.S ?? '';
    const event = this.#events.get(body) ?? parsedEvent(body);
    this.#events.set(body, event);
    return { event, body, mac: item['mac']?.S ?? '' };
  }
}

function parsedEvent(body: string): LedgerEvent {
  const event = parseStoredEvent(body);
  if (toCanonicalJson(JSON.parse(body)) !== body) throw new Error(`${event.stream} ${event.seq} is not canonical`);
  return event;
}
