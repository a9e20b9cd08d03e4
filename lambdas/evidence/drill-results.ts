import { findKindTraits } from '../../core/base/kinds.ts';
import type { Readiness } from '../../core/events/readiness.ts';
import type { DrillResults } from '../../core/events/standby-evidence.ts';
import { addToDrillResults, NO_DRILL_RESULTS } from '../../core/evidence/drill-results.ts';
import { RECENT_OPERATION_COUNT } from '../../core/ledger/operation-index.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { type Ledger, tryLoadOperations } from '../ledger/ledger.ts';
import {
  LOCK_ENTRIES_PER_READ,
  type LockEntry,
  OPERATIONS_PER_READ,
  readLockEntries,
  readOperationIndex,
} from '../ledger/recent-operations.ts';
import { getLatestReadiness, readReadinessHistory } from './readiness-history.ts';

/** Returns the last result of the hourly checks, with the drills that have ended since. Usually it loads no operation. */
export async function readReadinessWithDrills(ledger: Ledger, name: string): Promise<Readiness> {
  const [state, newestEntries] = await Promise.all([
    readReadinessHistory(ledger, name, 1).then(getLatestReadiness),
    readLockEntries(ledger, name, RECENT_OPERATION_COUNT),
  ]);
  return { ...state, drills: await loadDrillResults(ledger, name, state.drills, newestEntries) };
}

/** Adds the drills and promotes that `stored` lacks. After an upgrade, those go back to the last ones that succeeded. */
export async function loadDrillResults(
  ledger: Ledger,
  name: string,
  stored: DrillResults = NO_DRILL_RESULTS,
  newestEntries?: readonly LockEntry[],
): Promise<DrillResults> {
  const newest = newestEntries ?? (await readLockEntries(ledger, name, RECENT_OPERATION_COUNT));
  const oldestSeq = newest.at(-1)?.seq ?? 0;
  const missingCount = Math.min(oldestSeq - stored.throughSeq - 1, LOCK_ENTRIES_PER_READ);
  const older = missingCount > 0 ? await readLockEntries(ledger, name, missingCount, oldestSeq) : [];
  const entries = [...newest, ...older].filter(({ seq }) => seq > stored.throughSeq);
  const endsAtSuccess = stored === NO_DRILL_RESULTS;
  // A passed drill outdates earlier ones, unless a promote has failed: a small drill may follow the large one that ended it.
  const mayPromoteHaveFailed = stored.moveFailures !== undefined || entries.some(isPromote);
  const loaded = await Promise.all([
    loadNewest(ledger, entries.filter(isDrill), endsAtSuccess || !mayPromoteHaveFailed),
    listPromotes(ledger, name, entries).then((promotes) => loadNewest(ledger, promotes, endsAtSuccess)),
  ]);
  let results = stored;
  let throughSeq = entries[0]?.seq ?? stored.throughSeq;
  for (const { entry, operation } of loaded.flat().toSorted((a, b) => a.entry.seq - b.entry.seq)) {
    if (operation instanceof Error) results = isDrill(entry) ? { ...results, unreadDrill: entry.id } : results;
    else if (operation?.ended !== undefined) results = addToDrillResults(results, operation);
    // The newest operation still runs, so the next reader loads it again.
    else if (entry === entries[0]) throughSeq -= 1;
  }
  return { ...results, throughSeq };
}

const isDrill = ({ id }: LockEntry): boolean => findKindTraits(id)?.hasVerdict === true;

function isPromote({ id }: LockEntry): boolean {
  const sides = findKindTraits(id)?.sides;
  return sides?.from === 'home' && sides.to === 'standby';
}

/** Returns the promotes. Of many, it leaves out those that the index has dropped, such as declined requests. */
async function listPromotes(
  ledger: Ledger,
  name: string,
  entries: readonly LockEntry[],
): Promise<readonly LockEntry[]> {
  const promotes = entries.filter(isPromote);
  if (promotes.length <= RECENT_OPERATION_COUNT) return promotes;
  const { entries: kept, fromSeq, throughSeq } = await readOperationIndex(ledger, name);
  return promotes.filter(({ seq }) => seq < fromSeq || seq > throughSeq || kept.some((one) => one.seq === seq));
}

interface LoadedEntry {
  readonly entry: LockEntry;
  readonly operation: Operation | Error | undefined;
}

/** The newest operation has usually succeeded. The last size limits the search, because people may be waiting. */
const BATCH_SIZES = [1, 4, OPERATIONS_PER_READ];

/** Loads operations, newest first. */
async function loadNewest(
  ledger: Ledger,
  entries: readonly LockEntry[],
  endsAtSuccess: boolean,
): Promise<readonly LoadedEntry[]> {
  const loaded: LoadedEntry[] = [];
  for (const size of BATCH_SIZES) {
    const batch = entries.slice(loaded.length, loaded.length + size);
    if (batch.length === 0) break;
    const ids = batch.map(({ id }) => id);
    const operations = await tryLoadOperations(ledger, ids);
    loaded.push(...batch.map((entry, index) => ({ entry, operation: operations[index] })));
    if (endsAtSuccess && operations.some((one) => !(one instanceof Error) && one?.ended?.outcome === 'succeeded'))
      break;
  }
  return loaded;
}
