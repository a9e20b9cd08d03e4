import { listUnmovedFollowUps } from '../../core/flows/follow-ups.ts';
import { findIntentHolder, isStandingPromote, isSuccessfulMove } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { tryCall } from '../base/errors.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';

/** Returns the applications that the last promote left behind, and whose own move to the same region has succeeded. */
export async function readMovedPartners(ledger: Ledger, newestFirst: readonly Operation[]): Promise<readonly string[]> {
  const [followUp] = listUnmovedFollowUps(findIntentHolder(newestFirst.filter(({ ended }) => ended !== undefined)));
  if (followUp === undefined) return [];
  const partners = followUp.leftBehind.flatMap(({ part, name }) => (part === 'application' ? name : []));
  const haveMoved = await Promise.all(partners.map((name) => hasMovedTo(ledger, name, followUp.to)));
  return partners.filter((_, index) => haveMoved[index]);
}

async function hasMovedTo(ledger: Ledger, application: string, region: string): Promise<boolean> {
  const result = await tryCall(loadOperationsBackTo(ledger, application, undefined, { initialCount: 1 }));
  const move = result.ok ? findIntentHolder(result.value.operations) : undefined;
  return move?.plan.to === region && isSuccessfulMove(move) && isStandingPromote(move);
}
