import { type Claims, toUserClaims } from '../../engine/claims.ts';
import { formatSlackTime } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { getCurrentUsers, listUsersObserved } from '../../engine/users.ts';
import { isMove } from '../../plan/plan.ts';
import { isOutage, type UsersObserved } from '../../plan/users.ts';

/** A sentence about users, and the same as data. */
export interface UsersStatement {
  readonly sentence: string;
  readonly claims: Claims;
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

/** Returns what was last observed of the users. Undefined if the operation does not affect them, or has no observation. */
export function describeUsers(operation: Operation): UsersStatement | undefined {
  const { ended, plan, steps } = operation;
  if (!isMove(plan)) return undefined;
  const newest = listUsersObserved(operation).at(-1);
  const [verify, isolate] = [steps.get('verify'), steps.get('isolate')];
  // `isolate` records data only after the same checks have passed again.
  const lastCheck = isolate?.data === undefined ? verify : isolate;
  const verifiedAt = verify?.outcome === 'done' ? (lastCheck?.endedAt ?? '') : undefined;
  // A failback goes on after `verify`, and its users may fail meanwhile.
  if (verifiedAt !== undefined && (newest === undefined || newest.at < verifiedAt || !isOutage(newest))) {
    return toStatement({ at: verifiedAt, canWrite: 'all', regions: [plan.to] });
  }
  // `switch-traffic` asks the resolvers every few seconds, and `verify` follows at once.
  const traffic = steps.get('switch-traffic');
  const isRouted = (traffic?.outcome === 'done' || traffic?.outcome === 'adopted') && ended === undefined;
  if (isRouted && (traffic.endedAt ?? '') > (newest?.at ?? '')) {
    return { sentence: `Users are sent to ${plan.to}. Muster checks whether they are served.`, claims: {} };
  }
  if (newest === undefined) return undefined;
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
  return isInterrupted ? { sentence: 'Users may not be served.', claims: {} } : undefined;
}
