import { listRecordNames } from '../../../core/aws/alias.ts';
import {
  findZeroWeightFault,
  planRecordMoves,
  planRecordRestore,
  type RecordRestorePlan,
  type RecordSetChange,
} from '../../../core/aws/record-moves.ts';
import { isUserFacingSet, type RecordSet, summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { requireZone, type ZoneTraffic } from '../../../core/base/config/traffic-zone.ts';
import { swapSides } from '../../../core/base/side.ts';
import { findUnwritableSetsProblem } from '../../../core/traffic/record/sets.ts';
import { ENTRANCE_RETRY, readRecordSets, writeRecordSets } from '../../aws/records.ts';
import { tryCallWithin } from '../../base/wait-budget.ts';
import type { SwitchChange } from '../client.ts';
import { toSwitchChange } from './change.ts';

/** The record sets of a further entrance. Without `change` and `problem`, nothing is left to move. */
export interface EntranceRecords {
  readonly entrance: string;
  readonly change?: SwitchChange;
  /** Why Muster cannot move the entrance now. */
  readonly problem?: string;
}

interface EntranceMove {
  /** In a failback: the changes of the promote, which are to be undone. */
  readonly earlierChanges?: readonly RecordSetChange[] | undefined;
  readonly recordAcceptance?: (changeId: string) => Promise<void>;
}

/** Plans only for the names that have a record. People may have deleted the others on purpose. */
function planForExistingNames(
  traffic: ZoneTraffic,
  sets: readonly RecordSet[],
  earlierChanges: readonly RecordSetChange[] | undefined,
): RecordRestorePlan {
  const [record, ...names] = listRecordNames(traffic).filter((name) => sets.some((set) => isUserFacingSet(set, name)));
  if (record === undefined) return { moves: [] };
  const existing = { ...traffic, record, names };
  if (earlierChanges !== undefined) return planRecordRestore(sets, earlierChanges, existing);
  const fault = findUnwritableSetsProblem(existing, sets.map(summarizeRecordSet));
  return fault === undefined ? { moves: planRecordMoves(sets, existing) } : { moves: [], fault };
}

/**
 * Returns what one further entrance needs. Each has a batch of its own, because Route 53 refuses a whole batch for one
 * wrong set. Never rejects.
 */
export async function observeEntranceRecords(
  app: ApplicationConfig,
  { earlierChanges, recordAcceptance }: EntranceMove = {},
): Promise<EntranceRecords> {
  const traffic = requireZone(app.traffic);
  const entrance = traffic.record;
  const sets = await tryCallWithin(ENTRANCE_RETRY.timeout_ms, 'Route 53', readRecordSets(app, ENTRANCE_RETRY));
  if (!sets.ok) return { entrance, problem: sets.failure.text };
  const { moves, fault } = planForExistingNames(traffic, sets.value, earlierChanges);
  const problem = fault ?? (earlierChanges && findZeroWeightFault(sets.value, moves, traffic));
  if (problem !== undefined) return { entrance, problem };
  if (moves.length === 0) return { entrance };
  const change = toSwitchChange(moves, traffic, async () => {
    const changeId = await writeRecordSets(app, moves, ENTRANCE_RETRY);
    await recordAcceptance?.(changeId);
  });
  return { entrance, change: { ...change, entrance } };
}

/** Undoes the early move of one further entrance. */
export async function routeEntranceHome(
  app: ApplicationConfig,
  earlyChanges: readonly RecordSetChange[],
): Promise<void> {
  const traffic = requireZone(app.traffic);
  const sets = await readRecordSets(app, ENTRANCE_RETRY);
  const { moves, fault } = planForExistingNames(swapSides(traffic), sets, earlyChanges);
  if (fault !== undefined) throw new Error(`${fault}. Point it to ${traffic.home.target} by hand`);
  if (moves.length > 0) await writeRecordSets(app, moves, ENTRANCE_RETRY);
}
