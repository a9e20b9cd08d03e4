import { createHash } from 'node:crypto';
import { createStreamNames, type Stream, type StreamKind } from '../../../core/base/streams.ts';
import type { LedgerEvent, LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { createNextEvent, serializeEvent } from '../../../core/ledger/chain.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';

/**
 * Every interleaving of some actors that share a ledger. Each read, each conditional append and each call to AWS is a
 * point at which any other actor may come first. The actors are the product's own functions, so a run cannot be copied:
 * each other choice is played again from the beginning. Two prefixes after which the ledger and everything that each
 * actor has been told are the same have the same future, which is played once. A read of a stream that no other actor
 * writes, and an effect, which no other actor sees, come at once: before or after the others' points they are the same.
 */
export interface Actor {
  readonly name: string;
  run(at: Shared): Promise<unknown>;
  /** It may die right after what it wrote or called, and is started again; a death at a read is no different from that. */
  readonly mayDie?: boolean;
  /** The kinds of streams that it appends to; nothing else is taken. */
  readonly writes: readonly StreamKind[];
}

/** What an actor works with. */
export interface Shared {
  readonly ledger: Ledger;
  /** An effect outside the ledger, at a point of its own. */
  effect<T>(what: string, act: () => T): Promise<T>;
  /** From here on the actor only reads, and no other actor sees the result. So its reads need no point of their own. */
  onlyReads(): void;
  /** Everything that the actor still knows is in this text: what it was told before no longer matters to it. */
  forget(remembered: string): void;
}

export interface Played {
  readonly streams: ReadonlyMap<Stream, readonly LedgerRecord[]>;
  readonly effects: readonly string[];
  /** What each actor answered, or was thrown. */
  readonly answers: Readonly<Record<string, unknown>>;
  readonly path: readonly string[];
}

const AT = '2026-11-20T23:16:00.000Z';
const MOST_POINTS = 400;

interface Point {
  readonly id: string;
  readonly actor: string;
  readonly act: () => void;
  /** It changes something. */
  readonly writes: boolean;
}

type Streams = ReadonlyMap<Stream, readonly LedgerRecord[]>;

function recordOf(stream: Stream, before: readonly LedgerRecord[], wanted: NewEvent): LedgerRecord {
  const event: LedgerEvent = createNextEvent(stream, before.at(-1), wanted, 'id', AT);
  return { event, body: serializeEvent(event), mac: `mac ${before.length + 1}` };
}

/** What was there before the actors came. */
function seeded(seed: ReadonlyMap<Stream, readonly NewEvent[]>): Streams {
  const streams = new Map<Stream, LedgerRecord[]>();
  for (const [stream, events] of seed) {
    const records: LedgerRecord[] = [];
    for (const event of events) records.push(recordOf(stream, records, event));
    streams.set(stream, records);
  }
  return streams;
}

/** A run from the beginning: it goes on by one choice after the other, and says what may come next. */
async function begin(actors: readonly Actor[], seed: Streams) {
  const streams = new Map(seed);
  const push = (stream: Stream, wanted: NewEvent): LedgerRecord => {
    const record = recordOf(stream, streams.get(stream) ?? [], wanted);
    streams.set(stream, [...(streams.get(stream) ?? []), record]);
    return record;
  };
  const effects: string[] = [];
  const answers: Record<string, unknown> = {};
  const waiting = new Map<string, Point>();
  const told = new Map<string, string[]>();
  const lives = new Map<string, number>();
  let justWrote: string | undefined;

  const start = (actor: Actor): void => {
    const life = (lives.get(actor.name) ?? 0) + 1;
    lives.set(actor.name, life);
    told.set(actor.name, []);
    let count = 0;
    let forgotten = 0;
    let isDone = false;
    const isOwn = (stream: Stream): boolean =>
      actors.every(({ name, writes }) => name === actor.name || !writes.some((kind) => kind === kindOf(stream)));
    const point = <T>(what: string, writes: boolean, isLocal: boolean, act: () => T): Promise<T> =>
      new Promise((resolve) => {
        count += 1;
        if (count > MOST_POINTS) throw new Error(`${actor.name} does not come to an end`);
        const id = `${actor.name}/${life}/${count} ${what}`;
        const index = count - forgotten;
        if ((isLocal || (isDone && !writes)) && !(writes && actor.mayDie === true)) {
          const result = act();
          tell(index, result);
          resolve(result);
          return;
        }
        waiting.set(id, {
          id,
          actor: actor.name,
          writes,
          act: () => {
            const result = act();
            tell(index, result);
            resolve(result);
          },
        });
      });
    // Streams only grow, and all of them are in the key: how much of one was seen says what was seen.
    const tell = (index: number, result: unknown): void => {
      if (lives.get(actor.name) !== life) return;
      (told.get(actor.name) ?? [])[index] = Array.isArray(result) ? String(result.length) : String(result === null);
    };
    const read = (stream: Stream) =>
      point(`read ${kindOf(stream)}`, false, isOwn(stream), (): readonly LedgerRecord[] => streams.get(stream) ?? []);
    const ledger: Ledger = {
      ...createStreamNames('us-west-2'),
      read,
      readAll: (all) => Promise.all(all.map(read)),
      testSigning: async () => undefined,
      hasValidMac: async () => true,
      readNewest: async (stream, most) => (await read(stream)).slice(-most),
      append: async (stream, decide) => {
        for (;;) {
          const records = await read(stream);
          const wanted = await decide(records);
          if (wanted === undefined) return { records, appended: undefined };
          // As DynamoDB decides it: the place is free, or another writer has it.
          if (isDone) throw new Error(`${actor.name} writes ${wanted.type}, and said that it only reads`);
          if (!actor.writes.some((kind) => kind === kindOf(stream))) throw new Error(`${actor.name} wrote ${stream}`);
          const appended = await point(`append ${wanted.type}`, true, false, () =>
            (streams.get(stream) ?? []).length === records.length ? push(stream, wanted) : null,
          );
          if (appended !== null) return { records: [...records, appended], appended };
        }
      },
    };
    const effect = <T>(what: string, act: () => T): Promise<T> =>
      point(`effect ${what}`, true, true, () => {
        effects.push(what);
        return act();
      });
    const forget = (remembered: string): void => {
      forgotten = count;
      if (lives.get(actor.name) === life) told.set(actor.name, [remembered]);
    };
    const settle = (answer: unknown): void => {
      forget(String(answer));
      if (lives.get(actor.name) === life) answers[actor.name] = answer;
    };
    const onlyReads = (): void => {
      isDone = true;
    };
    actor.run({ ledger, effect, forget, onlyReads }).then(settle, settle);
  };
  for (const actor of actors) start(actor);
  await drained();
  const choose = async (choice: string): Promise<void> => {
    const dying = actors.find(({ name }) => choice === `${name} dies`);
    if (dying === undefined) {
      const next = waiting.get(choice);
      if (next === undefined) throw new Error(`not the same run again: ${choice} is not next`);
      waiting.delete(choice);
      next.act();
      justWrote = next.writes ? next.actor : undefined;
    } else {
      for (const [id, { actor }] of waiting) if (actor === dying.name) waiting.delete(id);
      start(dying);
      justWrote = undefined;
    }
    await drained();
  };
  const look = () => {
    const mortal = actors.filter(
      ({ name, mayDie }) => mayDie === true && justWrote === name && lives.get(name) === 1 && !(name in answers),
    );
    const key = hashOf(
      JSON.stringify([
        [...streams].map(([stream, records]) => [
          stream,
          records.slice(seed.get(stream)?.length ?? 0).map(({ event }) => [event.type, event.data]),
        ]),
        effects,
        [...told].map(([name, all]) => [name, lives.get(name), [...all]]),
        [...waiting.values()].map(({ id }) => id.replace(/\/\d+ /, ' ')).toSorted(),
        mortal.map(({ name }) => name),
        Object.keys(answers).toSorted(),
      ]),
    );
    const next = [...[...waiting.keys()].toSorted(), ...mortal.map(({ name }) => `${name} dies`)];
    return { key, next, played: { streams: new Map(streams), effects: [...effects], answers: { ...answers } } };
  };
  return { choose, look };
}

/** Plays all of it; `atEnd` is called for every end that differs from the others. */
export async function everyInterleaving(
  actors: readonly Actor[],
  seed: ReadonlyMap<Stream, readonly NewEvent[]>,
  atEnd: (played: Played) => void,
): Promise<{ readonly states: number; readonly ends: number }> {
  const before = seeded(seed);
  const seen = new Set<string>();
  const paths: (readonly string[])[] = [[]];
  let ends = 0;

  for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
    const run = await begin(actors, before);
    for (const choice of path) await run.choose(choice);
    for (;;) {
      const { key, next, played } = run.look();
      if (seen.has(key)) break;
      seen.add(key);
      if (path.length > 0 && next.every((choice) => choice.endsWith(' dies'))) {
        ends += 1;
        atEnd({ ...played, path });
      }
      // This run goes on with the last choice; each other one needs a run of its own.
      const last = next.at(-1);
      if (last === undefined) break;
      for (const choice of next.slice(0, -1)) paths.push([...path, choice]);
      path = [...path, last];
      await run.choose(last);
    }
  }
  return { states: seen.size, ends };
}

/** Until every actor waits at a point, or has ended: their own promises settle before the next turn of the event loop. */
const drained = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const hashOf = (text: string): string => createHash('sha1').update(text).digest('base64');
const kindOf = (stream: Stream): string => stream.split('#')[0] ?? '';
