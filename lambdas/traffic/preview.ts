import { isAtHome, type RecordSet, type RecordSetSummary, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import type { TrafficConfig } from '../../core/base/config/schema.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import type { SwitchPreview, UserMove } from './client.ts';

/** Returns the preview of a move that writes no record set. `isChecked` says which sets fail together with their region. */
export function previewSets(
  sets: readonly RecordSet[],
  traffic: TrafficConfig,
  { configured }: UserMove,
  isChecked = ({ evaluatesHealth }: RecordSetSummary): boolean => evaluatesHealth === true,
): SwitchPreview {
  const summaries = sets.map(summarizeRecordSet);
  const leadsToStandby = summaries.some(({ target }) => isAtHome(target, { home: traffic.standby }));
  return {
    fault: getTrafficRules(configured.traffic).findFault(summaries),
    candidateSets: sets,
    failsOverEarly: leadsToStandby && summaries.some((set) => isAtHome(set.target, traffic) && isChecked(set)),
  };
}
