import { findIntentHolder } from '../../core/operation/intent.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { formatRuleGapToDo, listRuleGaps } from '../../core/steps/switch-workers/rule-gaps.ts';
import { prefixIfDrill } from '../../core/wording/text.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { openMovePages, RESOLVE_WITHIN_S } from './move-pages.ts';

/** Pages once for the rules that a move could not enable. People resolve the incident, because Muster cannot recover events. */
export async function pageRuleGaps(
  { name, operations }: ApplicationHistory,
  deps: ReconcilerDependencies,
): Promise<void> {
  const move = operations.find((one) => !one.ended && listRuleGaps(one).length > 0) ?? findIntentHolder(operations);
  const gaps = move === undefined ? [] : listRuleGaps(move);
  if (move === undefined || gaps.every(({ until }) => secondsSince(until, deps.now_ms) > RESOLVE_WITHIN_S)) return;

  const pages = await openMovePages(deps, `${name}/rule-pages`);
  if (pages.last?.data.operation === move.id) return;

  const subject = `${prefixIfDrill(move.plan, 'Muster')}: ${name} loses events in ${move.plan.to}`;
  const text = [
    `${move.id} went on without an EventBridge rule. Muster will try again to enable it.`,
    ...gaps.map(formatRuleGapToDo),
  ].join('\n');
  const page = { incidentName: `${move.id}-rules`, subject, text };
  await pages.send({ operation: move.id, step: 'switch-workers' }, page, { move });
}
