import { listAddressTypes, listRecordNames } from '../aws/alias.ts';
import { listSetsOf, type RecordSetSummary } from '../aws/record-sets.ts';
import type { TrafficConfig } from '../base/config/schema.ts';

/** `isBlocking` means that the switch would not move users to the standby. */
export interface RecordSetProblem {
  readonly description: string;
  readonly isBlocking?: true;
}

export function findMissingNames(traffic: TrafficConfig, sets: readonly RecordSetSummary[]): string | undefined {
  const missing = listRecordNames(traffic).filter((name) => listSetsOf(name, sets).length === 0);
  if (missing.length === 0) return undefined;
  return `${missing.join(', ')}: no such record in the hosted zone ${traffic.hostedZoneId}`;
}

/** Returns what stops a move. `listFaults` gets the sets of each name and type of address. */
export function findRecordSetBlocker<Traffic extends TrafficConfig>(
  traffic: Traffic,
  sets: readonly RecordSetSummary[],
  listProblems: (traffic: Traffic, sets: readonly RecordSetSummary[]) => readonly RecordSetProblem[],
): string | undefined {
  const problems = listRecordNames(traffic).flatMap((name) =>
    listAddressTypes(traffic).flatMap((type) => {
      const setsOfType = listSetsOf(name, sets).filter((set) => set.type === type);
      const blocking = listProblems(traffic, setsOfType).filter(({ isBlocking }) => isBlocking === true);
      return blocking.length === 0
        ? []
        : [`${name} (${type}): ${blocking.map(({ description }) => description).join('; ')}`];
    }),
  );
  return findMissingNames(traffic, sets) ?? (problems.length === 0 ? undefined : problems.join('; '));
}
