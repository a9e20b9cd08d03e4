import type { Config } from '../../base/config/schema.ts';
import type { Operation } from '../../engine/operation.ts';
import { getRunModeRules } from '../../plan/live-drill.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { renderDecisionButtons, renderPauseButtons } from './root-buttons.ts';
import { formatPlanIds } from './root-footer.ts';
import { formatShortTitle, formatStateLabel } from './root-headline.ts';
import { countButtonRows, countScreenRows, fitsFirstScreen } from './rows.ts';
import { findOpenApproval, formatMentionPrefix, formatOnCallMention, listPeopleToNotify, type Phase } from './state.ts';

/** Returns the mentions of those who must act. Only a real move away from home is worth waking the on-call for. */
export function formatRootMentionPrefix(operation: Operation, config: Config, phase: Phase): string {
  const { plan } = operation;
  const isUrgent = findOpenApproval(phase) !== undefined && isMoveFromHome(plan) && !getRunModeRules(plan).isPractice;
  return `${isUrgent ? formatOnCallMention(config) : ''}${formatMentionPrefix(listPeopleToNotify(operation, config, phase), 8)}`;
}

/** Returns the test of whether lines fit beside what never gives way: title, mentions, buttons and the shortest foot. */
export function createFirstScreenPredicate(
  operation: Operation,
  config: Config,
  phase: Phase,
): (lines: readonly string[]) => boolean {
  const title = `${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan)}`;
  const mentions = formatRootMentionPrefix(operation, config, phase);
  const rowCountBelow =
    countButtonRows([...renderPauseButtons(operation, phase), ...renderDecisionButtons(operation, phase)]) +
    countScreenRows([formatPlanIds(operation)], 'desktop');
  return (lines) => fitsFirstScreen(title, [`${mentions}${lines.join('\n')}`], rowCountBelow);
}
