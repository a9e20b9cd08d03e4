import {
  isFindingOfKind,
  listFindingSubjects,
  listReplayingWorkers,
  listUnlistedQueues,
} from '../../core/checks/finding-ids.ts';
import { isPlacementCurrent } from '../../core/evidence/placement-history.ts';
import { hasWriteUrlWarning } from '../../core/evidence/test-write.ts';
import { listUnmovableFindings } from '../../core/evidence/unmovable.ts';
import type { EarlierEvidence } from '../../core/plan/assessment/assessment.ts';
import { tryCall } from '../base/errors.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { readPlacements } from './placement-history.ts';
import { getLatestReadiness, readReadinessHistory } from './readiness-history.ts';

const RECENT_MS = 300_000;
/** Enough records for five minutes of an outage: one per minute, plus the samples that confirmed the outage. */
const RECENT_RECORD_COUNT = 10;

/** Returns recent results of the watch and of readiness, for assessing a move. Omits any whose ledger read fails. */
export async function readEarlierEvidence(ledger: Ledger, application: string): Promise<EarlierEvidence> {
  const [placementsResult, readinessResult] = await Promise.all([
    tryCall(readPlacements(ledger, application, RECENT_RECORD_COUNT)),
    tryCall(readReadinessHistory(ledger, application, 1)),
  ]);
  const records = placementsResult.ok ? placementsResult.value : [];
  const newest = records.at(-1);
  const now = new Date();
  // The `watch` function records only changes, so its newest record also describes its most recent check.
  const recentRecords = records.filter((record) =>
    record === newest
      ? isPlacementCurrent(record, now.toISOString())
      : now.getTime() - Date.parse(record.placement.at) <= RECENT_MS,
  );
  const findings = readinessResult.ok ? getLatestReadiness(readinessResult.value).findings : [];
  const [unmovable] = listUnmovableFindings(findings);
  const delegation = findings.find((finding) => isFindingOfKind(finding, 'delegation'));
  const replayingWorkers = listReplayingWorkers(findings);
  const workflows = listFindingSubjects(findings, 'workflow').map((name) => name.trim());
  const leftBehind = findings.flatMap((one) => one.leftBehind ?? []);
  const [uncopiedDatabase] = listFindingSubjects(findings, 'home-database');
  const stoppedWorkers = listFindingSubjects(findings, 'worker-off');
  const unlistedQueues = listUnlistedQueues(findings);
  const unsafeFindings = findings.filter((finding) => isFindingOfKind(finding, 'unsafe-move'));
  const filledQueues = listFindingSubjects(findings, 'standby-jobs');
  const provisionedRegions = listFindingSubjects(findings, 'has-provisioned');
  return {
    ...(provisionedRegions.length > 0 && { provisionedRegions }),
    ...(filledQueues.length > 0 && { filledQueues }),
    ...(unsafeFindings.length > 0 && { unsafeFindings }),
    ...(unlistedQueues.length > 0 && { unlistedQueues }),
    ...(uncopiedDatabase && { uncopiedDatabase }),
    ...(stoppedWorkers.length > 0 && { stoppedWorkers }),
    ...(workflows.length > 0 && { workflows }),
    ...(leftBehind.length > 0 && { leftBehind }),
    placements: recentRecords.map(({ placement }) => placement),
    ...(readinessResult.ok &&
      hasWriteUrlWarning(getLatestReadiness(readinessResult.value)) && { isWriteUrlBroken: true }),
    passedWhilePassive: newest?.passedWhilePassive ?? [],
    ...(newest?.successes && { successes: newest.successes }),
    ...(delegation && { delegationWarning: delegation.what }),
    ...(replayingWorkers.length > 0 && { replayingWorkers }),
    ...(unmovable && { recordsProblem: unmovable.what }),
    ...(unmovable?.cause === 'regional-names' && { hasRegionalNames: true }),
    ...(unmovable?.cause === 'outside-sets' && { isProblemOutsideSets: true }),
  };
}
