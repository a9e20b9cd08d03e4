import { listFurtherEntrances } from '../base/config/entrances.ts';
import { findLastEntranceCheck, listUnverifiedEntrances } from '../operation/entrances.ts';
import type { Operation } from '../operation/operation.ts';
import { isMove } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import type { OperationReport } from './content.ts';

/** Returns a row for each entrance of a move, the main one first. Empty if the application has only one. */
export function listEntranceRows(operation: Operation): NonNullable<OperationReport['scope']['entrances']> {
  const app = getApprovedApp(operation);
  if (app === undefined || !isMove(operation.plan) || listFurtherEntrances(app.traffic).length === 0) return [];
  const side = operation.plan.to === app.home ? 'home' : 'standby';
  const wasChecked =
    operation.steps.get('verify')?.outcome === 'done' || findLastEntranceCheck(operation) !== undefined;
  const rows = listFurtherEntrances(app.traffic).map(({ healthUrl, record, [side]: { target } }) => {
    const hasPassed = wasChecked && !listUnverifiedEntrances(operation).includes(record);
    const isHealthChecked = healthUrl !== undefined && operation.facts.hasAllowList !== true;
    const passText = isHealthChecked ? 'Verified' : 'Only DNS was verified';
    return { record, target, says: hasPassed ? passText : 'NOT verified' };
  });
  const {
    record,
    [side]: { target },
  } = app.traffic;
  return [{ record, target, says: 'The downtime is that of this main entrance' }, ...rows];
}
