import type { Act } from '../../core/aws/acts.ts';
import { CHANGE_SHOWS_WITHIN_S } from '../../core/operation/reverted-changes.ts';

const MAX_ENTRIES = 5_000;
/** Seconds until Route 53's API lists a changed record. That is much sooner than its name servers serve it. */
const RECORD_SHOWS_WITHIN_S = 5;

/**
 * When AWS first accepted each change. Kept in memory, because a ledger write per call would delay every move. After a
 * cold start, Muster needs one more attempt to notice that another tool reverts a change.
 */
const acceptedAtByKey_ms = new Map<string, number>();

const toKey = (scope: string, act: Act): string => JSON.stringify([scope, { ...act, says: undefined }]);

/** Records that AWS accepted a change. `scope` identifies a phase in which Muster itself does not reverse it. */
export function rememberAccepted(scope: string, act: Act, now_ms: number): void {
  if (acceptedAtByKey_ms.size >= MAX_ENTRIES) acceptedAtByKey_ms.clear();
  const key = toKey(scope, act);
  if (!acceptedAtByKey_ms.has(key)) acceptedAtByKey_ms.set(key, now_ms);
}

/** Returns whether AWS accepted the change long enough before `observedAt_ms` that the observation must show it. */
export const mustShowChange = (scope: string, act: Act, observedAt_ms: number): boolean =>
  observedAt_ms - (acceptedAtByKey_ms.get(toKey(scope, act)) ?? observedAt_ms) >=
  (act.kind === 'point-names' ? RECORD_SHOWS_WITHIN_S : CHANGE_SHOWS_WITHIN_S) * 1000;
