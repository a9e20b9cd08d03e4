import type { Config } from '../base/config/schema.ts';
import { getMoveRules } from '../data/kinds.ts';
import { addSeconds } from '../plan/loss.ts';
import { isMoveFromHome, type Plan } from '../plan/plan.ts';
import type { ApprovalRound, Vote } from './folds/rounds.ts';
import type { Operation } from './operation.ts';

/**
 * The identity under which Muster itself requests and votes. People's ids are lower case, so they cannot collide with
 * it.
 */
export const MUSTER_IDENTITY = 'Muster';

export const hasArmedApplication = ({ applications }: Config): boolean =>
  Object.values(applications).some(({ armed }) => armed !== undefined);

export const isArmedRequest = ({ request }: Pick<Operation, 'request'>): boolean =>
  request.requester === MUSTER_IDENTITY;

/**
 * Returns whether Muster may run the plan without human approval: a forced promote with a managed failover, or without
 * a database. A detach leaves two writers, so people must approve it.
 */
export function canRunUnattended(plan: Plan): boolean {
  if (!isMoveFromHome(plan) || !plan.forced || plan.without !== undefined) return false;
  const { call, oldDatabaseAfterMove } = getMoveRules(plan);
  return oldDatabaseAfterMove === 'unchanged' || (call !== null && oldDatabaseAfterMove === 'follows');
}

/**
 * Time allowed for delivering the announcement. Its text already states when the veto window ends, and this margin
 * usually keeps that time correct.
 */
const ANNOUNCEMENT_MARGIN_S = 4;

/** Returns when a round's veto window ends, or undefined. Only the first round of Muster's own request has a veto window. */
export function getVetoWindowEnd({ request }: Pick<Operation, 'request'>, round: ApprovalRound): string | undefined {
  const armed = request.terms.app?.armed;
  if (armed === undefined || !isArmedRequest({ request }) || round.round !== 1) return undefined;
  const [plannedAt, { announcedAt = '' }] = [addSeconds(round.askedAt, ANNOUNCEMENT_MARGIN_S), round];
  return addSeconds(announcedAt > plannedAt ? announcedAt : plannedAt, armed.veto_s);
}

/** Returns Muster's own `armed` vote if it is valid: the request was announced, and the veto window had ended. */
export function findArmedVote(operation: Pick<Operation, 'request'>, round: ApprovalRound): Vote | undefined {
  const endsAt = getVetoWindowEnd(operation, round);
  if (endsAt === undefined || round.announcedAt === undefined || !canRunUnattended(round.plan)) return undefined;
  return round.votes.find(
    ({ choice, identity, at }) => choice === 'armed' && identity === MUSTER_IDENTITY && at >= endsAt,
  );
}

/** Returns whether the current approval is Muster's automatic one (`armed`), rather than one by people. */
export const isApprovedByMuster = ({ rounds }: Pick<Operation, 'rounds'>): boolean =>
  rounds
    .findLast(({ decision }) => decision?.outcome === 'approved')
    ?.votes.some(({ choice }) => choice === 'armed') === true;

export interface VetoWindow {
  readonly round: ApprovalRound;
  readonly endsAt: string;
}

/**
 * The input of the `approve` function during a veto window. `armed` is the operation's id. The other fields can only
 * stop the automatic move, never approve it.
 */
export interface VetoPoll {
  readonly armed: string;
  /** True if home's load balancer answered a probe that is newer than the watch's last check. */
  readonly hasHomeAnswered?: boolean;
  /** A person has opened the dialog of Decline or Abort, and may need longer than the window to fill it in. */
  readonly isVetoed?: boolean;
  /** The name of the person who opened the Decline or Abort dialog. */
  readonly vetoedBy?: string;
}

/** Returns the veto window of a pending automatic move, or undefined if no such move is pending. */
export function findOpenVetoWindow(operation: Operation): VetoWindow | undefined {
  const round = operation.rounds.at(-1);
  if (round === undefined || (round.decision ?? round.armedHold ?? operation.abort ?? operation.ended))
    return undefined;
  const endsAt = getVetoWindowEnd(operation, round);
  return endsAt === undefined ? undefined : { round, endsAt };
}

export const formatArmedHold = (reason: string): string => `Muster does not move it by itself: ${reason}`;

/** Caps the plan's acceptable loss at `armed.maxLoss_s` if Muster approved the move automatically. */
export function getPlanWithArmedLossLimit(operation: Operation): Operation['plan'] {
  const { plan, request } = operation;
  const armedMaxLoss_s = isApprovedByMuster(operation) ? request.terms.app?.armed?.maxLoss_s : undefined;
  return armedMaxLoss_s === undefined
    ? plan
    : { ...plan, maxLoss_s: Math.min(armedMaxLoss_s, plan.maxLoss_s ?? armedMaxLoss_s) };
}
