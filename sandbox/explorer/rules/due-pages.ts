import type { Operation } from '../../../core/operation/operation.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { getDatabaseKind } from '../../world/kinds/databases.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import { isApprovedMove } from './rule.ts';

/** A switch that works has settled by then, and one that does not has stalled and paged. */
const MAX_UNPAGED_MS = 8 * MINUTE_MS;
const WORKERS_PAGE = /^people are paged: .*(workers in both regions|two writers)/i;

/** Returns whether a move whose writer has moved has waited too long for its switches, with no page since that step began. */
export function isSwitchStuckUnpaged(stage: Stage, { steps }: Operation): boolean {
  const step = steps.get('set-switches');
  if (step === undefined || step.status === 'done') return false;
  const started_ms = Date.parse(step.startedAt);
  const waiting_ms = stage.now_ms() - Math.max(started_ms, Date.parse(steps.get('promote-database')?.endedAt ?? ''));
  return waiting_ms > MAX_UNPAGED_MS && (stage.pagedAt_ms.at(-1) ?? 0) < started_ms;
}

/**
 * Returns whether people have moved the application by hand, have been paged since, and have approved no move that lets
 * Muster stop home.
 */
export function isChoiceLeftToPeople(stage: Stage, app: RunningApplication, open: Operation | undefined): boolean {
  if (!stage.isChangedByHand() || isApprovedMove(open)) return false;
  // A declined adoption has a point of no return too, because it found the writer moved.
  const move = stage.listOperations(app).findLast((one) => isApprovedMove(one) && one.noReturn !== undefined);
  if (move?.plan.to === app.config.standby) return false;
  if (getDatabaseKind(app).listWriters(app).length <= 1 && move !== undefined) return false;
  return stage.pagedAt_ms.some((at_ms) => !stage.isChangedByHand(at_ms));
}

/**
 * Returns whether Muster owes a page for workers that run in both regions. It owes none while people attend a move, or
 * within the hour of the last one. Nor can it know of workers that it cannot reach, or that people start behind a failing API.
 */
export function isWorkersPageDue(stage: Stage, app: RunningApplication, open: Operation | undefined): boolean {
  if (!stage.canPage(app) || stage.isHindered('reaching-home')) return false;
  if (isApprovedMove(open) || isChoiceLeftToPeople(stage, app, open)) return false;

  const mayReadsFail = [...stage.faults].some(
    ([what, { hinders }]) => what !== 'home-changes-fail' && hinders.includes('capacity'),
  );
  if (mayReadsFail && stage.isChangedByHand()) return false;

  const hourAgo_ms = stage.now_ms() - 60 * MINUTE_MS;
  return !stage.diary.some(({ at_ms, text }) => at_ms > hourAgo_ms && WORKERS_PAGE.test(text));
}
