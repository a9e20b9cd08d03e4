import {
  isTargetInSourceRegion,
  type RecordSet,
  type RecordSetSummary,
  summarizeRecordSet,
} from '../../core/aws/record-sets.ts';
import type { TrafficConfig } from '../../core/base/config/schema.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import type { SwitchPreview, UserMove } from './client.ts';

/** Returns the preview of a move that writes no record set. `failsWithRegion` says which sets fail together with their region. */
export function previewWithUnchangedSets(
  sets: readonly RecordSet[],
  traffic: TrafficConfig,
  { configuredApp }: UserMove,
  failsWithRegion = ({ evaluatesHealth }: RecordSetSummary): boolean => evaluatesHealth === true,
): SwitchPreview {
  const summaries = sets.map(summarizeRecordSet);
  const leadsToStandby = summaries.some(({ target }) => isTargetInSourceRegion(target, { home: traffic.standby }));
  return {
    fault: getTrafficRules(configuredApp.traffic).findMoveBlocker(summaries),
    setsToDestination: sets,
    movesUsersByItself:
      leadsToStandby && summaries.some((set) => isTargetInSourceRegion(set.target, traffic) && failsWithRegion(set)),
  };
}
