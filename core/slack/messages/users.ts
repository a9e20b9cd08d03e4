import { getMoveRules } from '../../data/kinds.ts';
import { type MessageClaims, toUserClaims } from '../../engine/claims.ts';
import { formatSlackTime } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { getCurrentUsers, listUsersObserved } from '../../engine/users.ts';
import { isMove } from '../../plan/plan.ts';
import { isOutage, type UsersObserved } from '../../plan/users.ts';
import { getLatestFenceVerdict } from '../../steps/fence/verdict.ts';
import { hasDetached } from '../../steps/verify/endpoint.ts';

/** A sentence about users, and the same as data. */
export interface UsersStatement {
  readonly sentence: string;
  readonly claims: MessageClaims;
}

function formatUsers({ canWrite, regions }: Pick<UsersObserved, 'canWrite' | 'regions'>): string {
  return {
    all: `Users are served${regions.length === 0 ? '' : ` in ${regions.join(' and ')}`}.`,
    some: 'Some users are not served.',
    none: 'Users are not served.',
    unknown: 'Muster does not know whether users are served.',
  }[canWrite];
}

const toStatement = (users: Pick<UsersObserved, 'at' | 'canWrite' | 'regions'>): UsersStatement => ({
  sentence: formatUsers(users),
  claims: toUserClaims(users),
});

const UNCERTAIN_USERS: UsersStatement = { sentence: 'Users may not be served.', claims: {} };

/**
 * Returns whether the observation may be wrong. It infers writes from health pages and from the writer that AWS names, and
 * in these cases the tasks write elsewhere.
 */
function isInconclusive(operation: Operation, { at, canWrite, regions, routedTo, writer }: UsersObserved): boolean {
  const { home, noReturn, plan, steps } = operation;
  const { changesEndpoint, oldSide } = getMoveRules(plan);
  // After a detach, tasks keep the old endpoint until people replace it. Only `verify` shows that they have.
  if (writer === plan.to && regions.includes(plan.to)) {
    return changesEndpoint && hasDetached(operation) && steps.get('verify')?.outcome !== 'done';
  }
  // Tasks that were given their cluster's own address after a detach do not follow the writer home.
  const wasRebuilt = ['done', 'adopted'].includes(steps.get('recreate-home')?.outcome ?? '');
  if (wasRebuilt && writer === plan.to && regions.includes(plan.from)) return true;
  // A home whose APIs are silent cannot be fenced, and goes on writing to the database that was left behind.
  const mayWriteAlone =
    oldSide === 'stale' &&
    home.observed?.verdict === 'impaired' &&
    getLatestFenceVerdict(operation)?.fence === 'unreachable';
  if (mayWriteAlone && canWrite === 'none' && routedTo.includes(plan.from)) return true;
  // A home that was lost has missed the order to stop writing. Once it is back, it may take writes until the writer has moved.
  const promotion = steps.get('promote-database');
  const isWriterMoving = writer === null && promotion !== undefined && at <= (promotion.endedAt ?? at);
  if (canWrite !== 'none' || !isWriterMoving || noReturn === undefined) return false;
  return home.observed !== undefined && home.observed.verdict !== 'lost' && wasHomeLost(operation, noReturn.at);
}

const wasHomeLost = ({ facts, home }: Operation, at: string): boolean =>
  (home.states.findLast((state) => state.at <= at)?.state ?? facts.verdict) === 'lost';

function contradictsVerify({ plan, lostRegion }: Operation, users: UsersObserved): boolean {
  const areElsewhere = users.regions.length > 0 && !users.regions.includes(plan.to);
  return isOutage(users) || areElsewhere || lostRegion?.region === plan.to;
}

/** Returns what was last observed of the users. Undefined if the operation does not affect them, or has no observation. */
export function describeUsers(operation: Operation): UsersStatement | undefined {
  const { ended, plan, steps } = operation;
  if (!isMove(plan)) return undefined;
  const newest = listUsersObserved(operation).at(-1);
  const [verify, isolate] = [steps.get('verify'), steps.get('isolate')];
  // `isolate` records data only after the same checks have passed again.
  const lastCheck = isolate?.data === undefined ? verify : isolate;
  const verifiedAt = verify?.outcome === 'done' ? (lastCheck?.endedAt ?? '') : undefined;
  // A failback goes on after `verify`, and its users may fail or be sent elsewhere meanwhile.
  if (
    verifiedAt !== undefined &&
    (newest === undefined || newest.at < verifiedAt || !contradictsVerify(operation, newest))
  ) {
    return toStatement({ at: verifiedAt, canWrite: 'all', regions: [plan.to] });
  }
  // `switch-traffic` asks the resolvers every few seconds, and `verify` follows at once.
  const traffic = steps.get('switch-traffic');
  const isRouted = (traffic?.outcome === 'done' || traffic?.outcome === 'adopted') && ended === undefined;
  if (isRouted && (traffic.endedAt ?? '') > (newest?.at ?? '')) {
    return { sentence: `Users are sent to ${plan.to}. Muster checks whether they are served.`, claims: {} };
  }
  if (newest === undefined) return undefined;
  if (isInconclusive(operation, newest)) return UNCERTAIN_USERS;
  if (newest.canWrite !== 'all' || getCurrentUsers(operation) !== undefined) return toStatement(newest);
  return {
    sentence: `Users were served at ${formatSlackTime(newest.at)}. The move interrupts their writes.`,
    claims: {},
  };
}

/** Returns how users are left by an operation that ends without success. Undefined if they were served throughout. */
export function describeRemainingOutage(operation: Operation): UsersStatement | undefined {
  const observed = listUsersObserved(operation);
  const users = describeUsers(operation);
  if (users?.claims.users !== undefined) return observed.some(isOutage) ? users : undefined;
  const isInterrupted = users !== undefined && getCurrentUsers(operation) === undefined;
  return isInterrupted || users === UNCERTAIN_USERS ? UNCERTAIN_USERS : undefined;
}
