import { type RecordSet, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import { getMainEntrance } from '../../core/base/config/entrances.ts';
import type { TrafficConfig } from '../../core/base/config/schema.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import type { SwitchPreview, UserMove } from './client.ts';

/** Returns the preview of a move that writes no record set. */
export function previewWithUnchangedSets(
  sets: readonly RecordSet[],
  traffic: TrafficConfig,
  { configuredApp, isReturningHome }: UserMove,
): SwitchPreview {
  const summaries = sets.map(summarizeRecordSet);
  return {
    fault: getTrafficRules(getMainEntrance(configuredApp.traffic)).findMoveBlocker(summaries),
    setsToDestination: sets,
    isFailoverAutomatic: getTrafficRules(traffic).canFailOverWhenHomeStops(summaries, isReturningHome),
  };
}
