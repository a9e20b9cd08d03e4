import type { Config } from '../base/config/schema.ts';
import { getMoveRules } from '../data/kinds.ts';
import { addSeconds } from '../plan/loss.ts';
import { isMoveFromHome, type Plan } from '../plan/plan.ts';
import type { ApprovalRound, Vote } from './folds/rounds.ts';
import type { Operation } from './operation.ts';

/** Muster as requester and voter. The ids of people are in lower case, so no person has this one. */
export const MUSTER_IDENTITY = 'Muster';

export const hasArmedApplication = ({ applications }: Config): boolean =>
  Object.values(applications).some(({ armed }) => armed !== undefined);

export const isArmedRequest = ({ request }: Pick<Operation, 'request'>): boolean =>
  request.requester === MUSTER_IDENTITY;

/** Returns whether the plan is a managed failover, or has no database. A detach leaves two writers, so people decide it. */
export function canRunUnattended(plan: Plan): boolean {
  if (!isMoveFromHome(plan) || !plan.forced || plan.without !== undefined) return false;
  const { call, oldDatabaseAfterMove } = getMoveRules(plan);
  return oldDatabaseAfterMove === 'unchanged' || (call !== null && oldDatabaseAfterMove === 'follows');
}

/** The announcement names a time before anyone has accepted it. This margin usually keeps that time true. */
const ANNOUNCEMENT_MARGIN_S = 4;

/** Returns when the veto window of a round ends, or undefined if it has none. Only Muster's first question has one. */
export function getVetoWindowEnd({ request }: Pick<Operation, 'request'>, round: ApprovalRound): string | undefined {
  const armed = request.terms.app?.armed;
  if (armed === undefined || !isArmedRequest({ request }) || round.round !== 1) return undefined;
  const [plannedAt, { announcedAt = '' }] = [addSeconds(round.askedAt, ANNOUNCEMENT_MARGIN_S), round];
  return addSeconds(announcedAt > plannedAt ? announcedAt : plannedAt, armed.veto_s);
}

/** Returns the vote `armed` if it approves the round: after an announcement, and after the whole veto window. */
export function findArmedVote(operation: Pick<Operation, 'request'>, round: ApprovalRound): Vote | undefined {
  const endsAt = getVetoWindowEnd(operation, round);
  if (endsAt === undefined || round.announcedAt === undefined || !canRunUnattended(round.plan)) return undefined;
  return round.votes.find(
    ({ choice, identity, at }) => choice === 'armed' && identity === MUSTER_IDENTITY && at >= endsAt,
  );
}

/** Returns whether the approval in force is Muster's own. */
export const isApprovedByMuster = ({ rounds }: Pick<Operation, 'rounds'>): boolean =>
  rounds
    .findLast(({ decision }) => decision?.outcome === 'approved')
    ?.votes.some(({ choice }) => choice === 'armed') === true;

export interface VetoWindow {
  readonly round: ApprovalRound;
  readonly endsAt: string;
}

/** What `approve` gets during a veto window. The caller can stop the operation `armed`, and never speaks for it. */
export interface VetoPoll {
  readonly armed: string;
  /** A check of home's load balancer, which is newer than the watch's. */
  readonly hasHomeAnswered?: boolean;
  /** A person has opened the dialog of Decline or Abort, and may need longer than the window to fill it in. */
  readonly isVetoed?: boolean;
  /** That person's name. */
  readonly vetoedBy?: string;
}

/** Returns the veto window while Muster still means to move by itself. */
export function findOpenVetoWindow(operation: Operation): VetoWindow | undefined {
  const round = operation.rounds.at(-1);
  if (round === undefined || (round.decision ?? round.armedHold ?? operation.abort ?? operation.ended))
    return undefined;
  const endsAt = getVetoWindowEnd(operation, round);
  return endsAt === undefined ? undefined : { round, endsAt };
}

export const formatArmedHold = (reason: string): string => `Muster does not move it by itself: ${reason}`;
