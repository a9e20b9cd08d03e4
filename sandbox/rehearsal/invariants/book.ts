import { createHash } from 'node:crypto';
import type { EventType, LedgerEvent, LedgerRecord } from '../../../core/events/events.ts';
import { parseStoredEvent } from '../../../core/ledger/stored.ts';
import { AwsError } from '../../../simulator/aws/service.ts';
import type { TableChange } from '../../../simulator/aws/services/dynamodb/table.ts';
import { ACCOUNT, type World } from '../../world/world.ts';

/** A record as the table has it, and whether Muster's key signed it. */
export interface Entry extends LedgerRecord {
  readonly isGenuine: boolean;
}

type Of<T extends EventType> = Extract<LedgerEvent, { type: T }>;

/**
 * An append-only copy of the ledger, built from the table's change stream. It keeps every inserted event in order, even
 * if the item is later changed or deleted.
 */
export class Book {
  readonly #world: World;
  readonly #streams = new Map<string, Entry[]>();
  /** An index by stream and event type, because the rules query it at every AWS call. */
  readonly #byType = new Map<string, Map<string, Entry[]>>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the new entry, or undefined if the change inserts no event. */
  note(change: TableChange): Entry | undefined {
    if (change.eventName !== 'INSERT') return undefined;
    const entry = this.#entryOf(change);
    if (entry === undefined) return undefined;
    const stream = change.keys['stream']?.S ?? '';
    add(this.#streams, stream, entry);
    const types = this.#byType.get(stream) ?? new Map<string, Entry[]>();
    this.#byType.set(stream, types);
    add(types, entry.event.type, entry);
    return entry;
  }

  entries(stream: string): readonly Entry[] {
    return this.#streams.get(stream) ?? [];
  }

  /** Returns the events of one type in the operation's own stream, oldest first. */
  events<T extends EventType>(stream: string, type: T): readonly (Entry & { readonly event: Of<T> })[] {
    return (this.#byType.get(stream)?.get(type) ?? []) as (Entry & { readonly event: Of<T> })[];
  }

  /** The operation that took the application's lock last, whether it has ended or not. */
  holderOf(application: string): string | undefined {
    return this.events(this.#world.streams.app(application), 'operation-started').at(-1)?.event.data.operation;
  }

  hasEnded(operation: string): boolean {
    return this.events(this.#world.streams.op(operation), 'operation-ended').length > 0;
  }

  /** Returns the ids of the operations that hold an application's lock and have not ended. */
  running(): readonly string[] {
    const apps = [...this.#streams.keys()].filter((stream) => stream.startsWith('app#'));
    return apps.flatMap((stream) => {
      const last = this.events(stream, 'operation-started').at(-1)?.event.data.operation;
      return last === undefined || this.hasEnded(last) ? [] : [last];
    });
  }

  #entryOf({ newImage }: TableChange): Entry | undefined {
    const body = newImage?.['body']?.S ?? '';
    const mac = newImage?.['mac']?.S ?? '';
    try {
      return { event: parseStoredEvent(body), body, mac, isGenuine: this.#isGenuine(body, mac) };
    } catch (error) {
      if (error instanceof SyntaxError) return undefined;
      throw error;
    }
  }

  /** Verifies the MAC by calling the simulated KMS directly, so that injected API faults cannot interfere. */
  #isGenuine(body: string, mac: string): boolean {
    const { services, deployment, clock, random } = this.#world;
    const { region } = deployment;
    const asked = {
      KeyId: 'alias/muster-ledger',
      MacAlgorithm: 'HMAC_SHA_256',
      Message: createHash('sha256').update(body, 'utf8').digest(),
      Mac: Buffer.from(mac, 'base64url'),
    };
    const call = { clock, random, accountId: ACCOUNT, region, caller: { name: 'invariants', region } };
    try {
      services.kms.service.operations['VerifyMac']?.(asked, call);
      return true;
    } catch (error) {
      // A key that is disabled signs nothing either: what stands in the table was signed before.
      if (error instanceof AwsError) return error.code !== 'KMSInvalidMacException';
      throw error;
    }
  }
}

function add(lists: Map<string, Entry[]>, key: string, entry: Entry): void {
  const known = lists.get(key);
  if (known === undefined) lists.set(key, [entry]);
  else known.push(entry);
}
