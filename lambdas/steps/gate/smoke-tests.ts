import { isWriterMove } from '../../../core/data/kinds.ts';
import { isRescueMove } from '../../../core/operation/entrances.ts';
import { hasReachedGoal } from '../../../core/operation/goal-state.ts';
import { toDrillUrl } from '../../../core/plan/drill.ts';
import { mayMoveOpenTarget } from '../../../core/plan/health/count-checks.ts';
import {
  formatFailedPages,
  listPages,
  listPagesBrokenByMove,
  type Page,
} from '../../../core/plan/health/smoke-tests.ts';
import { arePagesCold } from '../../../core/steps/diagnosis/gate.ts';
import { isTargetComplete } from '../../../core/steps/preflight/gate-assessment.ts';
import { capitalize } from '../../../core/wording/text.ts';
import type { StepContext } from '../../runner/step.ts';
import { checkPages, doPagesCount } from '../check-smoke-tests.ts';
import { isRescueWaiting } from './other-users.ts';

/** Returns the pages as the target can answer them now. Empty if it may fail them until a later step has run. */
function listTargetPages({ app, configuredApp, operation }: StepContext): readonly Page[] {
  if (mayMoveOpenTarget(app)) return [];
  if (arePagesCold(operation, configuredApp) && !hasReachedGoal(operation, 'scale-out')) return [];

  const pages = listPages(app);
  if (app.listener === undefined || isTargetComplete(operation)) return pages;
  return app.drill?.host === undefined ? [] : pages.map((page) => ({ ...page, url: toDrillUrl(app, page.url) }));
}

/** Returns why a planned move would take users from a working page to a broken one. Both regions must be healthy. */
export async function listPageObjections(context: StepContext): Promise<readonly string[]> {
  const { app, operation } = context;
  if (isRescueMove(operation) || operation.facts.alert || !doPagesCount(app)) return [];

  const target = await checkPages(app, 'standby', listTargetPages(context));
  if (target.failing.length === 0) return [];

  const names = listPagesBrokenByMove(await checkPages(app, 'home'), target);
  if (names.length === 0 || (await isRescueWaiting(context))) return [];

  const hint = isWriterMove(operation.plan) ? ' (Skip if it needs the writer)' : '';
  return [`${capitalize(formatFailedPages(names, 'fail'))} only in ${app.standby}${hint}`];
}
