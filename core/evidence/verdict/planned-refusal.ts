import type { ApplicationConfig } from '../../base/config/schema.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { mayMove } from '../../base/mode.ts';
import {
  findAcceptName,
  hasIdPrefix,
  isFindingOfKind,
  listFindingSubjects,
  listReplayingWorkers,
} from '../../checks/finding-ids.ts';
import { formatReplayWarning, listPossibleReplayers } from '../../data/streams.ts';
import type { ReadinessFinding } from '../../events/readiness.ts';
import type { PlannedRefusal } from '../../events/verdict.ts';
import { mustNameServices } from '../../plan/one-writer.ts';
import { isUncrossedSince, listIdleQueues } from '../../plan/standby-jobs.ts';
import { listSolvedIdPrefixes } from '../../plan/unlisted-work.ts';

/** Returns the finding for which core/plan/request-refusals.ts would refuse the move, in the order of that file. Pure. */
export function findPlannedRefusal(
  app: ApplicationConfig,
  findings: readonly ReadinessFinding[],
  move: PlannedRefusal['move'],
): PlannedRefusal | undefined {
  if (!mayMove(app)) return undefined;

  const noService = mustNameServices(app) && findings.find((one) => isFindingOfKind(one, 'no-service'));
  if (noService) return { move, code: 'nothing-to-stop', what: noService.what };

  const replayers = listReplayingWorkers(findings).filter((one) =>
    listPossibleReplayers(app).some(({ name }) => name === one),
  );
  if (replayers.length > 0) return { move, code: 'stream-repeats', what: formatReplayWarning(replayers) };

  const hasIdleJobs = (one: ReadinessFinding): boolean =>
    KIND_TRAITS[move].movesTo === 'standby' &&
    listIdleQueues(app).some(({ home }) => listFindingSubjects([one], 'standby-jobs').includes(home));
  const unsafe = findUnsafeFinding(findings, app) ?? findings.find(hasIdleJobs);
  return unsafe && { move, code: 'unsafe-move', what: unsafe.what };
}

/** Returns the first finding of the kind `unsafe-move` that muster.yaml has not solved since readiness ran. */
export function findUnsafeFinding<Finding extends { readonly id: string; readonly checks: readonly string[] }>(
  findings: readonly Finding[],
  app: ApplicationConfig,
): Finding | undefined {
  const { accept = [], leaveOut = [] } = app.readiness ?? {};
  return findings.find(
    (one) =>
      isFindingOfKind(one, 'unsafe-move') &&
      !hasIdPrefix(one, listSolvedIdPrefixes(app)) &&
      !isUncrossedSince(one, app) &&
      accept.every(({ name }) => name !== findAcceptName(one)) &&
      leaveOut.every(({ check }) => !one.checks.includes(check)),
  );
}
