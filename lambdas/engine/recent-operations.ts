import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { findKindTraits } from '../../core/base/kinds.ts';
import { hasDecidedPlacement } from '../../core/engine/intent.ts';
import { toEvents } from '../../core/engine/ledger.ts';
import type { Operation } from '../../core/engine/operation.ts';
import type { Dependencies } from './dependencies.ts';
import { type Ledger, tryLoadOperations } from './ledger.ts';

export interface ReconcilerDependencies extends Dependencies {
  /** Unix milliseconds. */
  readonly now_ms: number;
}

export interface MinutelyRunDependencies extends ReconcilerDependencies {
  readonly inFlightCount: number;
}

/** The newest operations under one lock, and since when the newest holds it. */
export interface RecentOperations {
  /** Newest first. */
  readonly operations: readonly Operation[];
  /** UTC, ISO 8601. Undefined if no operation was ever started. */
  readonly lockedAt: string | undefined;
}

/** One application as the ledger has it. */
export interface ApplicationHistory extends RecentOperations {
  readonly name: string;
  readonly app: ApplicationConfig;
}

/** The reconciler always reads this many operations, because it may still have to finish or report their work. */
const RECENT_OPERATION_COUNT = 5;

/** An operation that took the lock of an application. */
interface LockEntry {
  readonly id: string;
  readonly at: string;
  readonly seq: number;
}

/**
 * Returns the newest operations that took the lock, newest first. With `beforeSeq`, only those ahead of that place in
 * the stream.
 */
async function readLockEntries(
  ledger: Ledger,
  application: string,
  maxCount: number,
  beforeSeq?: number,
): Promise<LockEntry[]> {
  // The lock's stream holds nothing else, so the newest of it are the newest operations.
  const entries = (await ledger.readNewest(ledger.app(application), maxCount, beforeSeq)).flatMap(({ event }) =>
    event.type === 'operation-started' ? [{ id: event.data.operation, at: event.at, seq: event.seq }] : [],
  );
  return entries.toReversed();
}

/** Newest first. An operation that cannot be read does not matter if a newer one decided where the application runs. */
async function loadStartedOperations(ledger: Ledger, lockEntries: readonly LockEntry[]): Promise<readonly Operation[]> {
  const operations: Operation[] = [];
  const ids = lockEntries.map(({ id }) => id);
  for (const operation of await tryLoadOperations(ledger, ids)) {
    if (operation instanceof Error) {
      if (!operations.some(hasDecidedPlacement)) throw operation;
    } else if (operation !== undefined) operations.push(operation);
  }
  return operations;
}

/** The newest operations that ever held the lock of an application (or the self-test's), newest first. */
export async function loadRecentOperations(
  ledger: Ledger,
  application: string,
  maxCount = RECENT_OPERATION_COUNT,
): Promise<RecentOperations> {
  const lockEntries = await readLockEntries(ledger, application, maxCount);
  return { operations: await loadStartedOperations(ledger, lockEntries), lockedAt: lockEntries[0]?.at };
}

/** So many ids are read at once further back, and so many operations. */
const LOCK_ENTRIES_PER_READ = 500;
const OPERATIONS_PER_READ = 20;

/** Rehearsals decide nothing, and there are more of them than of all else. */
const isNotRehearsal = (id: string): boolean => findKindTraits(id)?.changeOutcome !== 'rolled-back';

/**
 * Returns the newest operations, back to the one for which `isFarEnoughBack` returns true. The operation that decided where the
 * application runs, and whose fence stands, may be long ago, with many failed requests since. After the first `initialCount`
 * operations, it includes only those that `isRelevant` selects by their id.
 */
export async function loadOperationsBackTo(
  ledger: Ledger,
  application: string,
  isFarEnoughBack: (operation: Operation) => boolean = hasDecidedPlacement,
  {
    initialCount = RECENT_OPERATION_COUNT,
    isRelevant = isNotRehearsal,
  }: { readonly initialCount?: number; readonly isRelevant?: typeof isNotRehearsal } = {},
): Promise<RecentOperations> {
  const newestEntries = await readLockEntries(ledger, application, initialCount);
  const operations = [...(await loadStartedOperations(ledger, newestEntries))];
  let oldestSeq = newestEntries.at(-1)?.seq ?? 1;
  while (oldestSeq > 1 && !operations.some(isFarEnoughBack)) {
    const olderEntries = await readLockEntries(ledger, application, LOCK_ENTRIES_PER_READ, oldestSeq);
    oldestSeq = olderEntries.at(-1)?.seq ?? 1;
    const entries = olderEntries.filter(({ id }) => isRelevant(id));
    for (let offset = 0; offset < entries.length && !operations.some(isFarEnoughBack); offset += OPERATIONS_PER_READ)
      operations.push(...(await loadStartedOperations(ledger, entries.slice(offset, offset + OPERATIONS_PER_READ))));
  }
  return { operations, lockedAt: newestEntries[0]?.at };
}

/**
 * Returns whether the application still belongs to this operation. Call it right before a change, because a new request
 * may take the lock meanwhile.
 */
export async function isOperationStillNewest(ledger: Ledger, history: ApplicationHistory): Promise<boolean> {
  const id = await readNewestOperationId(ledger, history.name);
  return id !== undefined && id === history.operations[0]?.id;
}

/** Returns the operation that took the application's lock last, or undefined if none ever did. */
export async function readNewestOperationId(ledger: Ledger, application: string): Promise<string | undefined> {
  const [lastEvent] = toEvents(await ledger.readNewest(ledger.app(application), 1));
  return lastEvent?.type === 'operation-started' ? lastEvent.data.operation : undefined;
}
