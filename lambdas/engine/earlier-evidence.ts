import { isPlacementCurrent } from '../../core/engine/placement-history.ts';
import type { ReadinessFinding } from '../../core/engine/readiness.ts';
import type { EarlierEvidence } from '../../core/plan/assessment.ts';
import { tryCall } from '../base/errors.ts';
import type { Ledger } from './ledger.ts';
import { readPlacements } from './placement-history.ts';
import { getLatestReadiness, readReadinessHistory } from './readiness-history.ts';

const RECENT_MS = 300_000;
/** Five minutes of an outage: a record each minute, and the samples that confirmed it. */
const RECENT_RECORD_COUNT = 10;

/** The findings of the checks in core/traffic that say that the switch would move no users. */
const isUnmovable = ({ id, verdict }: ReadinessFinding): boolean =>
  verdict === 'fail' && /^(not-movable|private-zone|not-inverted|not-calculated)( |$)/.test(id);

/** Returns what the watch and readiness know, for the assessment of a move. It leaves out what the ledger does not give. */
export async function readEarlierEvidence(ledger: Ledger, application: string): Promise<EarlierEvidence> {
  const [placementsResult, readinessResult] = await Promise.all([
    tryCall(readPlacements(ledger, application, RECENT_RECORD_COUNT)),
    tryCall(readReadinessHistory(ledger, application, 1)),
  ]);
  const records = placementsResult.ok ? placementsResult.value : [];
  const newest = records.at(-1);
  const now = new Date();
  // The watch records only changes, so its newest record stands for its last check.
  const recentRecords = records.filter((record) =>
    record === newest
      ? isPlacementCurrent(record, now.toISOString())
      : now.getTime() - Date.parse(record.placement.at) <= RECENT_MS,
  );
  const finding = readinessResult.ok ? getLatestReadiness(readinessResult.value).findings.find(isUnmovable) : undefined;
  return {
    placements: recentRecords.map(({ placement }) => placement),
    passedWhilePassive: newest?.passedWhilePassive ?? [],
    ...(finding && { recordsProblem: finding.what }),
  };
}
