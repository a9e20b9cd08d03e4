import { omitRateLimited } from '../../../core/aws/answer-meaning.ts';
import { listEarlierWaveApplications } from '../../../core/operation/groups/groups.ts';
import { findSeparation, hasMoveBegun } from '../../../core/operation/groups/partner-wait.ts';
import { findApprovedRound, type Operation } from '../../../core/operation/operation.ts';
import { findLastKnownUsers } from '../../../core/operation/users.ts';
import { COUNTED_CHECKS, getChecks } from '../../../core/plan/health/checks.ts';
import { areUsersDown } from '../../../core/plan/placement/user-state.ts';
import { getApprovedApp } from '../../../core/plan/terms.ts';
import { canChecksShowRecovery } from '../../../core/steps/preflight/recovery-objection.ts';
import { loadGroupOperations } from '../../ledger/group-operations.ts';
import { sampleHealth } from '../../plan/health-requests.ts';
import type { StepContext } from '../../runner/step.ts';
import { listPagesFailingAtHome } from '../check-smoke-tests.ts';
import { loadPartners } from '../partners.ts';
import { doesEntranceFailAtHome } from './entrances.ts';

const SAMPLE_OPTIONS = { timeout_ms: 3_000, checkCount: COUNTED_CHECKS };

/**
 * Returns whether the move is still needed, although home's health endpoint has recovered: by the users of a page, of a
 * further entrance, of a later wave, or of an application that shares a database.
 */
export async function doOthersNeedMove(context: StepContext): Promise<boolean> {
  const answers = await Promise.all([
    doesPageFailAtHome(context.app),
    doesEntranceFailAtHome(context.app),
    isLaterWaveDown(context),
    isPartnerLeaving(context),
  ]);
  return answers.includes(true);
}

const doesPageFailAtHome = async (app: StepContext['app']): Promise<boolean> =>
  (await listPagesFailingAtHome(app)).length > 0;

/**
 * Of suspect users, only those with a failed smoke test count, because the gate repeats that test. It sends no test write,
 * so a broken `verify.writeUrl` would silence its question before another application's forced move.
 */
export function isOutageRecorded(move: Operation): boolean {
  const users = findLastKnownUsers(move);
  const isRunning = move.request.requestedAt !== undefined && (move.ended ?? move.abort) === undefined;
  return isRunning && (areUsersDown(users) || users?.failedPages !== undefined);
}

/** Confirms each recorded outage, because one rollback may repair several applications, and a record can be a minute late. */
async function isAnyDown(moves: readonly Operation[]): Promise<boolean> {
  for (const move of moves.filter(isOutageRecorded)) {
    const app = getApprovedApp(move);
    if (app === undefined || !canChecksShowRecovery(move)) return true;

    const { health, replies } = await sampleHealth(app, 'home', SAMPLE_OPTIONS);
    if (!health.known || getChecks(health.value).ok < Math.max(1, omitRateLimited(replies).length)) return true;
    if (await doesPageFailAtHome(app)) return true;
  }
  return false;
}

export async function isLaterWaveDown({ ledger, operation: { application, request } }: StepContext): Promise<boolean> {
  if (request.group === undefined) return false;

  const members = await loadGroupOperations(ledger, request.group);
  return isAnyDown(members.filter((member) => listEarlierWaveApplications(member).includes(application)));
}

async function loadApprovedPartnerMoves(context: StepContext): Promise<readonly Operation[]> {
  const partners = await loadPartners(context, context.operation, () => true);
  return partners.flatMap(({ move }) => (move && findApprovedRound(move) ? move : []));
}

async function isPartnerLeaving(context: StepContext): Promise<boolean> {
  if (findSeparation(context.operation)?.isAhead) return true;

  const approvedMoves = await loadApprovedPartnerMoves(context);
  return approvedMoves.some(hasMoveBegun) || isAnyDown(approvedMoves);
}

/** Returns whether the users of a later wave or of a partner are down, and wait for this move. */
export const isRescueWaiting = async (context: StepContext): Promise<boolean> =>
  (await isLaterWaveDown(context)) || isAnyDown(await loadApprovedPartnerMoves(context));
