import type { Operation } from '../../operation/operation.ts';
import { getStepData } from '../../runner/step-data.ts';
import { snapshotStale } from './definition.ts';

/**
 * Returns the RDS Proxies that led to a deleted database in the operation's target region. RDS removes a deleted
 * database from its proxies, and adds no new one (RDS User Guide, events 0214 and 0215).
 */
export const listFormerProxies = (operation: Pick<Operation, 'plan' | 'steps'>): readonly string[] => [
  ...new Set([...(operation.plan.proxies ?? []), ...(getStepData(operation, snapshotStale)?.proxies ?? [])]),
];

/** Returns the former proxies of a region since the writer last left it. `operations` are newest first. */
export function listFormerProxiesIn(region: string, operations: readonly Operation[]): readonly string[] {
  const left = operations.findIndex(
    ({ plan, steps }) => plan.from === region && steps.get('promote-database')?.data !== undefined,
  );
  const since = operations.slice(0, left === -1 ? undefined : left).filter(({ plan }) => plan.to === region);
  // People may have replaced that writer themselves.
  const ofOldWriter = operations[left]?.facts.oldWriterProxies ?? [];
  return [...new Set([...ofOldWriter, ...since.flatMap(listFormerProxies)])];
}
