import { isTargetInSourceRegion, type RecordSetSummary } from '../aws/record-sets.ts';
import { getTrafficOfName } from '../base/config/entrances.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { getTrafficRules } from '../traffic/kinds.ts';

const formatEach = (sets: readonly RecordSetSummary[], key: 'name' | 'target'): string =>
  [...new Set(sets.map((set) => set[key]))].join(', ');

/**
 * Warns of the targets from before the promote that muster.yaml does not name. A failback drops those outside home,
 * which may be a CDN. It restores another load balancer at home, which may show a maintenance page. Pure.
 */
export function listFormerTargetWarnings(
  { home, traffic }: ApplicationConfig,
  formerSets: readonly RecordSetSummary[] = [],
): readonly string[] {
  const foreignSets = getTrafficRules(traffic).listForeignSets(formerSets);
  const restored = foreignSets.filter(({ name, target }) =>
    isTargetInSourceRegion(target, getTrafficOfName(traffic, name)),
  );
  const dropped = foreignSets.filter((set) => !restored.includes(set));
  return [
    dropped.length > 0 &&
      `This failback sends users to ${home}, not back to ${formatEach(dropped, 'target')}. Before the promote, ${formatEach(dropped, 'name')} pointed there. If you still need that, change it in Route 53 after the failback.`,
    restored.length > 0 &&
      `This failback sends users back to ${formatEach(restored, 'target')}, which muster.yaml does not name. Before the promote, ${formatEach(restored, 'name')} pointed there. If that is a maintenance page, change it in Route 53 once the traffic has moved.`,
  ].filter((warning) => warning !== false);
}
