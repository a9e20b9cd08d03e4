import { hasTargetServedUsers, listEarlierWaveApplications } from '../../../core/operation/groups/groups.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { StepResult } from '../../../core/runner/protocol.ts';
import { decideWave, listUnverifiedApplications } from '../../../core/steps/preflight/waves.ts';
import { loadNewestOperations } from '../../ledger/group-operations.ts';
import { loadOperations } from '../../ledger/ledger.ts';
import type { StepDependencies } from '../../runner/dependencies.ts';
import { appendUnlessEnded, pauseStep, repeatIn } from '../../runner/step-events.ts';
import { isServingFromStandby } from './observe-wave.ts';

const POLL_INTERVAL_S = 3;
const STEP_ID = 'preflight';

/**
 * Delays a group member's operation until the applications in the group's earlier waves serve users. A pause ends
 * automatically when they do.
 */
export async function awaitEarlierWaves(deps: StepDependencies, operation: Operation): Promise<StepResult | undefined> {
  const earlierOperations = await loadEarlierWaveOperations(deps, operation);
  const recoveredApps = await Promise.all(
    listUnverifiedApplications(operation, earlierOperations).map(async (name) =>
      (await isServingFromStandby(deps, name)) ? [name] : [],
    ),
  );
  const decision = decideWave(operation, earlierOperations, deps.getNow_ms(), recoveredApps.flat());
  const state = operation.steps.get(STEP_ID);
  if (decision.do === 'release') {
    await appendUnlessEnded(deps, operation, { type: 'wave-released', by: 'muster', data: { step: STEP_ID } });
    return repeatIn(1);
  }
  if (state?.status === 'paused') return undefined;
  if (decision.do === 'pause')
    return pauseStep(deps, operation, STEP_ID, decision.why, deps.getNow_ms(), { canSkip: true, isOfWave: true });
  if (state?.progress?.says !== decision.why) {
    const data = { step: STEP_ID, says: decision.why } as const;
    await appendUnlessEnded(deps, operation, { type: 'step-looked', by: `step:${STEP_ID}`, data });
  }
  return repeatIn(POLL_INTERVAL_S);
}

/**
 * Loads the earlier waves' operations. Falls back to an application's newest operation, because people may have moved
 * it separately, after or instead of its group operation.
 */
async function loadEarlierWaveOperations(
  { ledger }: StepDependencies,
  operation: Operation,
): Promise<readonly Operation[]> {
  const awaitedApplications = listEarlierWaveApplications(operation);
  const members =
    operation.request.group?.members.filter(({ application }) => awaitedApplications.includes(application)) ?? [];
  const ids = members.map((member) => member.operation);
  const memberOperations = (await loadOperations(ledger, ids)).filter((member) => member !== undefined);
  const runningOrServing = memberOperations.filter(
    (candidate) => candidate.request.requestedAt && (!candidate.ended || hasTargetServedUsers(candidate)),
  );
  const remainingApplications = awaitedApplications.filter(
    (name) => !runningOrServing.some(({ application }) => application === name),
  );
  return [...runningOrServing, ...(await loadNewestOperations(ledger, remainingApplications))];
}
