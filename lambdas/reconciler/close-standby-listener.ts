import { isAdjustmentDue } from '../../core/operation/adjustment-due.ts';
import { findUnfinishedFailback } from '../../core/operation/unfinished-failback.ts';
import { areUsersServed } from '../../core/plan/placement/user-state.ts';
import { summarizeUsers } from '../../core/plan/placement/users.ts';
import { checkBakeEnd } from '../../core/steps/guard.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { applySettings } from '../steps/rollback.ts';
import { listStaticPageSettings } from './adjust.ts';
import { recordNoteOnce } from './rollback-log.ts';

/**
 * Gives the standby's listener its old action back after a failback that did not succeed, and so has no bake. Waits for
 * `bake_minutes`, and until home serves all users. The standby keeps its capacity, in case people move there again.
 */
export async function closeStandbyListener(
  history: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const { app, operations } = history;
  const failback = app.listener && findUnfinishedFailback(operations);
  if (!failback?.ended || failback.notes.some(({ note }) => note.kind === 'listener-restored')) return;
  if (!isAdjustmentDue(Date.parse(failback.ended.at) + app.bake_minutes * 60_000, undefined, deps.now_ms)) return;
  const placement = await guard.observePlacement();
  const users = summarizeUsers(placement);
  if (!areUsersServed(users) || users.regions.includes(app.standby)) return;
  const check: Guard['check'] = async (change) => (await guard.check(change)) ?? checkBakeEnd(change, placement);
  const settings = await listStaticPageSettings(history, deps, guard);
  const { done } = await applySettings(settings, app, { ...guard, check }, deps.now_ms);
  if (done.length > 0) await recordNoteOnce(deps.ledger, failback.id, 'switch-traffic', { kind: 'listener-restored' });
}
