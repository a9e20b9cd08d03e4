import { getPreviousRecordTargets, type RecordSetChange } from '../../../core/aws/record-moves.ts';
import { summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import type { ZoneTraffic } from '../../../core/base/config/traffic-zone.ts';
import type { SwitchChange } from '../client.ts';

export type WriteRecordSets = (changes: readonly RecordSetChange[]) => Promise<unknown>;

/** Returns a single change, as the ledger records it, that writes the record sets of one entrance. */
export function toSwitchChange(
  changes: readonly RecordSetChange[],
  { standby }: ZoneTraffic,
  write: WriteRecordSets,
): SwitchChange {
  const summaries = changes.map(({ after }) => summarizeRecordSet(after));
  const names = [...new Set(summaries.map(({ name }) => name))].map((name) => ({
    name,
    types: [...new Set(summaries.filter((set) => set.name === name).map(({ type }) => type))],
  }));
  return {
    act: { kind: 'point-names', names, target: standby.target },
    change: {
      resource: { kind: 'record', name: names.map(({ name }) => name).join() },
      region: 'global',
      before: getPreviousRecordTargets(changes),
      after: standby.target,
      sets: changes,
    },
    apply: async () => {
      await write(changes);
    },
  };
}
