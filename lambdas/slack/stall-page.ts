import type { StepId } from '../../core/base/step-rules.ts';
import { getStepDefinition } from '../../core/flows/registry.ts';
import { isApprovedByMuster } from '../../core/operation/armed.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isAskingAboutStall } from '../../core/operation/stall.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { formatStallOverPage, formatStallPage } from '../../core/slack/messages/page.ts';
import { publishPagerMessage } from '../aws/pager.ts';
import { tryCall } from '../base/errors.ts';
import { logError } from '../base/log.ts';
import type { StepDependencies } from '../runner/dependencies.ts';
import { recordPageOutcome } from '../runner/page-outcome.ts';
import { SINGLE_QUICK_TRY } from '../runner/paging.ts';
import { recordStepNote } from '../runner/step-events.ts';

/**
 * Pages once for a stalled step, and resolves the incident when the step ends. The step's own function sends the page,
 * so it does not depend on Slack. If paging fails, the step's next poll retries. The reconciler repeats the page,
 * and pages for the steps that lack the right to (lambdas/reconciler/page-waiting-move.ts).
 */
export async function updateStallPage(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  { status }: StepResult,
): Promise<void> {
  const { config } = deps;
  const isOver = status === 'done' || status === 'stop';
  const wasPaged = operation.notes.some((entry) => entry.step === step && entry.note.kind === 'stall-paged');
  const isDue = isOver ? wasPaged : !wasPaged && isAskingAboutStall(operation.steps.get(step));
  // Skip an automatic promote, which already pages for every pause (lambdas/watch/armed/page.ts).
  if (!isDue || isApprovedByMuster(operation)) return;
  if (!getStepDefinition(step).permissions.includes('page-people')) return;
  const page = {
    incidentName: `${operation.id}-${step}`,
    ...(isOver ? formatStallOverPage(operation, step) : formatStallPage(operation, step, config)),
    ...(isOver && { isResolved: isOver }),
  };
  const sending = publishPagerMessage(config, page, SINGLE_QUICK_TRY);
  const result = await tryCall(isOver ? sending : recordPageOutcome(deps.ledger, operation, sending, step));
  if (!result.ok) logError('the page about a stalled step was not sent', { why: result.failure.text });
  else if (!isOver) await recordStepNote(deps, operation, step, { kind: 'stall-paged' });
}
