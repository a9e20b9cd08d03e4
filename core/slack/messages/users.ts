import { getMoveRules, needsWritesStopped } from '../../data/kinds.ts';
import { type MessageClaims, toUserClaims } from '../../engine/claims.ts';
import { formatSlackTime } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { getStepData } from '../../engine/step-data.ts';
import {
  getCurrentUserObservation,
  isInterruptedByMove,
  isWritingToOldDatabase,
  listUserObservations,
} from '../../engine/users.ts';
import { isMove } from '../../plan/plan.ts';
import { isOutage, type UsersObserved } from '../../plan/users.ts';
import { getLatestFenceVerdict } from '../../steps/fence/verdict.ts';
import { switchTraffic } from '../../steps/switch-traffic/definition.ts';
import { isStandbyDetachedBy } from '../../steps/verify/detached-database.ts';
import { getVerifiedAt } from '../../steps/verify/verified-at.ts';

/** A sentence about users, and the same as data. */
export interface UsersStatement {
  readonly sentence: string;
  readonly claims: MessageClaims;
}

function formatUsersServedSentence({ canWrite, regions }: Pick<UsersObserved, 'canWrite' | 'regions'>): string {
  return {
    all: `Users are served${regions.length === 0 ? '' : ` in ${regions.join(' and ')}`}.`,
    some: 'Some users are not served.',
    none: 'Users are not served.',
    unknown: 'Muster does not know whether users are served.',
  }[canWrite];
}

const toStatement = (users: Pick<UsersObserved, 'at' | 'canWrite' | 'regions'>): UsersStatement => ({
  sentence: formatUsersServedSentence(users),
  claims: toUserClaims(users),
});

/** They can write, and that is bad news. */
function describeOldDatabaseWrites(operation: Operation, users: UsersObserved): UsersStatement {
  const isCurrent = getCurrentUserObservation(operation) !== undefined;
  const subject = users.canWrite === 'all' && users.regions.length === 1 ? 'Users' : 'Some users';
  const target = `the old database in ${operation.plan.from}`;
  const verbPhrase =
    isCurrent && operation.ended === undefined
      ? `write to ${target}`
      : `wrote to ${target} at ${formatSlackTime(users.at)}`;
  return {
    sentence: `${subject} ${verbPhrase}. The new one lacks those writes.`,
    claims: isCurrent ? toUserClaims(users) : {},
  };
}

/** A guess. */
const MOVE_SETTLES_WITHIN_MS = 120_000;

const UNCERTAIN_STATEMENT: UsersStatement = { sentence: 'Users may not be served.', claims: {} };

/**
 * Returns whether the observation may be wrong. It infers writes from health pages and from the writer that AWS names, and
 * in these cases the tasks write elsewhere.
 */
function isObservationInconclusive(
  operation: Operation,
  { at, canWrite, regions, routedTo, writer }: UsersObserved,
): boolean {
  const { home, noReturn, plan, steps } = operation;
  const { changesEndpoint, oldDatabaseAfterMove } = getMoveRules(plan);
  // After a detach, tasks keep the old endpoint until people replace it. Only `verify` shows that they have.
  if (writer === plan.to && regions.includes(plan.to)) {
    return changesEndpoint && isStandbyDetachedBy(operation) && steps.get('verify')?.outcome !== 'done';
  }
  // Tasks that were given their cluster's own address after a detach do not follow the writer home.
  const wasHomeRebuilt = ['done', 'adopted'].includes(steps.get('recreate-home')?.outcome ?? '');
  if (wasHomeRebuilt && writer === plan.to && regions.includes(plan.from)) return true;
  // A home whose APIs are silent cannot be fenced, and goes on writing to the database that was left behind.
  const mayWriteToStaleDatabase =
    oldDatabaseAfterMove === 'stale' &&
    home.lastObservation?.verdict === 'impaired' &&
    getLatestFenceVerdict(operation)?.fence === 'unreachable';
  if (mayWriteToStaleDatabase && canWrite === 'none' && routedTo.includes(plan.from)) return true;
  const promotion = steps.get('promote-database');
  // AWS shows a move as under way for a while after the new writer has begun to take writes.
  const sinceMove_ms = promotion?.outcome === 'done' ? Date.parse(at) - Date.parse(promotion.endedAt ?? '') : -1;
  const isMoveSettling = writer === null && sinceMove_ms >= 0 && sinceMove_ms < MOVE_SETTLES_WITHIN_MS;
  if (isMoveSettling && canWrite === 'none' && routedTo.includes(plan.to)) return true;
  // A home that was lost has missed the order to stop writing. Once it is back, it may take writes until the writer has moved.
  const isWriterMoving = writer === null && promotion !== undefined && at <= (promotion.endedAt ?? at);
  if (canWrite !== 'none' || !isWriterMoving || noReturn === undefined) return false;
  return (
    home.lastObservation !== undefined && home.lastObservation.verdict !== 'lost' && wasHomeLost(operation, noReturn.at)
  );
}

const SWITCHOVER_STATEMENT: UsersStatement = { sentence: 'The switchover interrupts users’ writes.', claims: {} };
/** AWS shows a switchover before it stops the old writer. A guess. */
const OLD_WRITER_STOPS_WITHIN_MS = 45_000;

function isEarlyInSwitchover({ plan, steps, ended }: Operation, { at, canWrite, writer }: UsersObserved): boolean {
  if (ended !== undefined || plan.database.method !== 'switchover' || needsWritesStopped(plan)) return false;
  const calledAt = steps.get('promote-database')?.acts.findLast(({ act }) => act.kind === 'move-writer')?.at ?? '';
  return canWrite === 'none' && writer === null && Date.parse(at) - Date.parse(calledAt) < OLD_WRITER_STOPS_WITHIN_MS;
}

const wasHomeLost = ({ facts, home }: Operation, at: string): boolean =>
  (home.states.findLast((state) => state.at <= at)?.state ?? facts.verdict) === 'lost';

function contradictsVerify({ plan, lostRegion }: Operation, users: UsersObserved): boolean {
  const areUsersElsewhere = users.regions.length > 0 && !users.regions.includes(plan.to);
  return isOutage(users) || areUsersElsewhere || lostRegion?.region === plan.to;
}

/** Returns what was last observed of the users. Undefined if the operation does not affect them, or has no observation. */
export function describeUsers(operation: Operation): UsersStatement | undefined {
  const { ended, plan, steps } = operation;
  if (!isMove(plan)) return undefined;
  const latest = listUserObservations(operation).at(-1);
  const verifiedAt = getVerifiedAt(operation);
  // A failback goes on after `verify`, and its users may fail or be sent elsewhere meanwhile.
  if (
    verifiedAt !== undefined &&
    (latest === undefined || latest.at < verifiedAt || !contradictsVerify(operation, latest))
  ) {
    // Records that route by location may have led `verify` to either region.
    const isShared = getStepData(operation, switchTraffic)?.isShared === true;
    return toStatement({ at: verifiedAt, canWrite: 'all', regions: isShared ? [] : [plan.to] });
  }
  // `switch-traffic` asks the resolvers every few seconds, and `verify` follows at once.
  const trafficStep = steps.get('switch-traffic');
  const areUsersRouted = (trafficStep?.outcome === 'done' || trafficStep?.outcome === 'adopted') && ended === undefined;
  if (areUsersRouted && (trafficStep.endedAt ?? '') > (latest?.at ?? '')) {
    return { sentence: `Users are sent to ${plan.to}. Muster checks whether they are served.`, claims: {} };
  }
  if (latest === undefined) return undefined;
  if (isEarlyInSwitchover(operation, latest)) return SWITCHOVER_STATEMENT;
  if (isObservationInconclusive(operation, latest)) return UNCERTAIN_STATEMENT;
  if (isWritingToOldDatabase(operation, latest)) return describeOldDatabaseWrites(operation, latest);
  if (latest.canWrite !== 'all' || getCurrentUserObservation(operation) !== undefined) return toStatement(latest);
  return { sentence: formatOutdatedSentence(operation, latest), claims: {} };
}

/** They were served, and Muster has changed something since. */
function formatOutdatedSentence(operation: Operation, users: UsersObserved): string {
  const time = formatSlackTime(users.at);
  if (isInterruptedByMove(operation, users)) return `Users were served at ${time}. The move interrupts their writes.`;
  return `Users were served${users.regions.length === 0 ? '' : ` in ${users.regions.join(' and ')}`} at ${time}.`;
}

/** Returns how users are left by an operation that ends without success. Undefined if they were served throughout. */
export function describeRemainingOutage(operation: Operation): UsersStatement | undefined {
  const observations = listUserObservations(operation);
  const statement = describeUsers(operation);
  if (statement?.claims.users !== undefined) return observations.some(isOutage) ? statement : undefined;
  const mayBeInterrupted = statement !== undefined && getCurrentUserObservation(operation) === undefined;
  return mayBeInterrupted || statement === UNCERTAIN_STATEMENT ? UNCERTAIN_STATEMENT : undefined;
}
