import { listAddressTypes, listRecordNames } from '../aws/alias.ts';
import { filterRecordSetsByName, isTargetInSourceRegion, type RecordSetSummary } from '../aws/record-sets.ts';
import type { ZoneTraffic } from '../base/config/traffic-zone.ts';

/** `isBlocking` means that the switch would not move users to the standby. */
export interface RecordSetProblem {
  readonly description: string;
  readonly isBlocking?: true;
}

export function findMissingRecordProblem(traffic: ZoneTraffic, sets: readonly RecordSetSummary[]): string | undefined {
  const missingNames = listRecordNames(traffic).filter((name) => filterRecordSetsByName(name, sets).length === 0);
  if (missingNames.length === 0) return undefined;
  return `${missingNames.join(', ')}: no such record in the hosted zone ${traffic.hostedZoneId}`;
}

/** Returns what stops a move. `listProblems` gets the sets of each name and type of address. */
export function findRecordSetBlocker<Traffic extends ZoneTraffic>(
  traffic: Traffic,
  sets: readonly RecordSetSummary[],
  listProblems: (traffic: Traffic, sets: readonly RecordSetSummary[]) => readonly RecordSetProblem[],
): string | undefined {
  const problems = listRecordNames(traffic).flatMap((name) =>
    listAddressTypes(traffic).flatMap((type) => {
      const setsOfType = filterRecordSetsByName(name, sets).filter((set) => set.type === type);
      const blockers = listProblems(traffic, setsOfType).filter(({ isBlocking }) => isBlocking === true);
      return blockers.length === 0
        ? []
        : [`${name} (${type}): ${blockers.map(({ description }) => description).join('; ')}`];
    }),
  );
  return findMissingRecordProblem(traffic, sets) ?? (problems.length === 0 ? undefined : problems.join('; '));
}

/** Returns whether Route 53 leads users to the standby when home fails. `failsWithRegion` says which sets fail with it. */
export const canFailOverByHealth = (
  traffic: ZoneTraffic,
  sets: readonly RecordSetSummary[],
  failsWithRegion = ({ evaluatesHealth }: RecordSetSummary): boolean => evaluatesHealth === true,
): boolean =>
  sets.some(({ target }) => isTargetInSourceRegion(target, { home: traffic.standby })) &&
  sets.some((set) => isTargetInSourceRegion(set.target, traffic) && failsWithRegion(set));
