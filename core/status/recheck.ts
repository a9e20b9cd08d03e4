import type { ApplicationConfig } from '../base/config/schema.ts';
import { PENDING_RECHECK } from '../events/verdict.ts';
import { listPlanDoubts } from '../evidence/verdict/plan-doubts.ts';
import { planPromote } from '../plan/assessment/assess-plan.ts';
import { NO_FINDINGS } from '../plan/assessment/watch-findings.ts';
import { isStandbyCutShort } from '../plan/health/standby-recheck.ts';
import { toPlacement } from '../plan/placement/to-placement.ts';
import type { ApplicationStatusInput } from './application.ts';
import type { ApplicationStatus } from './data.ts';
import { isAwaitingVerdict } from './headline.ts';
import { isAwayFromHome, isPromoteDueDuringOperation } from './move-facts.ts';
import { withPlainText } from './plain-text.ts';

const speaksOfPromote = (status: ApplicationStatus): boolean =>
  status.operation === null ? !isAwayFromHome(status) : isPromoteDueDuringOperation(status);

/**
 * Returns whether to observe the application again. In a list, only an unconfirmed timeout causes that, and a timeout
 * at home is ignored if the application has moved away. Pure.
 */
export function needsRecheck(
  app: ApplicationConfig,
  { isInList, topology }: ApplicationStatusInput,
  status: ApplicationStatus,
): boolean {
  if (topology.accessError !== undefined) return false;
  if (isAwaitingVerdict(status) || isStandbyCutShort(app, topology)) return true;
  if (isInList) return false;
  if (status.home.verdict !== 'healthy' || (topology.write !== undefined && status.users.canWrite !== 'all'))
    return true;
  if (status.verdict.answer === 'not-ready' || !speaksOfPromote(status)) return false;
  // An API that the move needs counts against it only after a second failure.
  const promote = planPromote(topology.application, app, { ...topology, findings: NO_FINDINGS });
  return listPlanDoubts(app, toPlacement(topology, app), promote).length > 0;
}

/** Returns the status to show until its recheck ends. It keeps what was found, and promises nothing of a promote. Pure. */
export function withPendingRecheck(status: ApplicationStatus): ApplicationStatus {
  if (!speaksOfPromote(status)) return status;
  const { state, verdict } = status;
  return withPlainText({
    ...status,
    isRecheckPending: true,
    state: state === 'ready' ? 'not-ready' : state,
    verdict: verdict.answer === 'ready' ? { ...verdict, answer: 'unknown', reasons: [PENDING_RECHECK] } : verdict,
  });
}
