import type { StoreObserved } from '../../../core/aws/stores.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { findStopBlocker } from '../../../core/data/dynamodb-table/last-writes.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { observeStores } from '../../data/stores.ts';
import type { StepContext } from '../../engine/runner/step.ts';

/** In the order of the plan's `oneRegion`. */
export type TableObservations = readonly Observed<StoreObserved>[];

/** Observes the tables that only one region may write to. */
export function observeTables({ configured, operation: { plan }, now_ms }: StepContext): Promise<TableObservations> {
  const tables = (plan.oneRegion ?? []).map((name) => ({ kind: 'dynamodb-table', name }) as const);
  const limits = { source_ms: 3_000, targetRetry: STANDARD_RETRY, until_ms: now_ms + 10_000 };
  return observeStores(tables, configured, plan, now_ms, limits);
}

/** Returns why the region that is left must not stop yet, one sentence for each table. */
export const listTableBlockers = (tables: TableObservations, plan: Plan): readonly string[] =>
  tables.flatMap((table) => (table.known ? (findStopBlocker(table.value, plan) ?? []) : table.why));
