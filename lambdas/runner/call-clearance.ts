import { findApprovalTooOldReason, findStaleApprovalReason } from '../../core/approvals/freshness.ts';
import { getApprovalRule } from '../../core/approvals/rule.ts';
import { type Act, isSameAct } from '../../core/aws/acts.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import type { EventData } from '../../core/events/events.ts';
import type { Note } from '../../core/events/notes.ts';
import { hasHomeJustReturned } from '../../core/operation/flapping-home.ts';
import { findApprovedRound, getCurrentRound, type Operation } from '../../core/operation/operation.ts';
import { hasOnlyFailedCalls } from '../../core/operation/stall.ts';
import { findStoppedCall } from '../../core/operation/stopped-call.ts';
import { CALL_EFFECT_VISIBLE_WITHIN_S, secondsSince } from '../../core/operation/waiting.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { findArmedObjection } from './armed-approval.ts';
import type { StepDependencies } from './dependencies.ts';
import { withdrawIneffectiveCall } from './no-return.ts';
import { replanAndAsk } from './round.ts';
import type { Step, StepChange, StepContext } from './step.ts';
import { appendUnlessEnded, recordStepNote, repeatIn, requireOperation, STOP_RESULT } from './step-events.ts';

/**
 * Whether the runner may make an irreversible call. A `held` call keeps its approval, and a `lapsed` one needs a new
 * one (docs/internals/architecture.md, "The states of the database call").
 */
type Clearance = { readonly state: 'cleared' } | HeldCall | { readonly state: 'lapsed'; readonly why: string };

interface HeldCall {
  readonly state: 'held';
  readonly why: string;
  readonly awaits: 'home' | 'database' | 'answer';
  /** Home's answer to this check, which the ledger does not have yet. */
  readonly homeAnswer?: EventData['home-observed'];
}

/** An automatically approved move probes home again if the check in `preflight` is older than this. */
const MAX_PREFLIGHT_AGE_S = 10;

/** Returns undefined if the approval covers these changes now. Otherwise records why not, and waits or asks people. */
export async function withholdCall(
  step: Step,
  deps: StepDependencies,
  context: StepContext,
  changes: readonly StepChange[],
): Promise<StepResult | undefined> {
  const { id } = step.definition;
  const clearance = await decideClearance(id, deps, context, changes);
  if (id === 'promote-database') await recordHoldChange(deps, context.operation, clearance);

  if (clearance.state === 'cleared') return undefined;
  if (clearance.state === 'held') return repeatIn(2);

  const irreversibleActs = changes.filter(({ noReturn }) => noReturn === true).map(({ act }) => act);
  return withdrawAndAskAgain(step, deps, context, irreversibleActs, clearance.why);
}

async function decideClearance(
  id: StepId,
  deps: StepDependencies,
  context: StepContext,
  changes: readonly StepChange[],
): Promise<Clearance> {
  const { operation, now_ms } = context;
  const { whyHeld, holdAwaits = 'home' } = changes.find((change) => change.whyHeld !== undefined) ?? {};
  if (whyHeld !== undefined) return { state: 'held', awaits: holdAwaits, why: whyHeld };

  const whyEnded =
    findStaleApprovalReason(operation, getApprovalRule(operation).valid_minutes, now_ms) ??
    findRecordedLapse(operation, id)?.why;
  const [whyUnapproved] = changes.flatMap((change) => change.whyUnapproved ?? []);
  const { outcome, endedAt } = operation.steps.get('preflight') ?? {};
  const isPreflightRecent = outcome === 'done' && secondsSince(endedAt, deps.getNow_ms()) <= MAX_PREFLIGHT_AGE_S;
  const objection = (whyEnded ?? whyUnapproved) ? undefined : await findArmedObjection(context, isPreflightRecent);
  const why = whyEnded ?? whyUnapproved ?? objection?.why;
  if (why === undefined) return { state: 'cleared' };

  // Home may answer for only a moment, so the approval stays until that is clear.
  if (objection?.homeAnswer !== undefined && hasOnlyFailedCalls(operation))
    return { state: 'held', awaits: 'home', why, homeAnswer: objection.homeAnswer };
  if (whyEnded === undefined && hasHomeJustReturned(operation, now_ms)) return { state: 'held', awaits: 'home', why };

  // People decide one question at a time. The reason may also pass before they answer.
  const isAsking = getCurrentRound(operation)?.decision === undefined;
  return isAsking ? { state: 'held', awaits: 'answer', why } : { state: 'lapsed', why };
}

/** Records the start and the end of a hold. The ledger has no entry for each try, so views could not tell otherwise. */
async function recordHoldChange(deps: StepDependencies, operation: Operation, clearance: Clearance): Promise<void> {
  const [step, by] = ['promote-database', 'step:promote-database'] as const;
  const record = (note: Note): Promise<void> =>
    appendUnlessEnded(deps, operation, { type: 'step-noted', by, data: { step, note } });

  const stop = findStoppedCall(operation);
  if (clearance.state === 'cleared' && stop !== undefined) await record({ kind: 'call-released' });
  if (clearance.state !== 'held') return;

  const { awaits, homeAnswer, why } = clearance;
  if (homeAnswer !== undefined)
    await appendUnlessEnded(deps, operation, { type: 'home-observed', by, data: homeAnswer });

  const isRecorded = stop !== undefined && (stop.kind === 'approval-lapsed' || stop.awaits === awaits);
  const isReasonInRenewal = awaits === 'answer' && getCurrentRound(operation)?.isRenewal === true;
  if (isRecorded || isReasonInRenewal) return;
  await record({ kind: 'call-held', round: findApprovedRound(operation)?.round ?? 0, awaits, says: why });
}

/** Withdraws the calls of a lapsed approval once no try can still take effect, and asks for a new one. */
async function withdrawAndAskAgain(
  step: Step,
  deps: StepDependencies,
  context: StepContext,
  irreversibleActs: readonly Act[],
  why: string,
): Promise<StepResult | undefined> {
  const { operation, state, now_ms } = context;
  const { id } = step.definition;

  // Wait until an unanswered call would be visible in AWS. The ledger records only its first try, and a retry may have
  // been made just before the approval ended.
  const hasUnacceptedTry =
    state?.acts.some((entry) => entry.noReturn === true && entry.acceptedAt === undefined) === true;
  if (hasUnacceptedTry && !hadApprovalEndedBy(operation, id, now_ms - CALL_EFFECT_VISIBLE_WITHIN_S * 1000)) {
    // A normal expiry can be computed from the ledger. If the approval became invalid for another reason, record when.
    if (!hadApprovalEndedBy(operation, id, now_ms)) {
      const round = findApprovedRound(operation)?.round ?? 0;
      await recordStepNote(deps, operation, id, { kind: 'approval-lapsed', round, says: why });
    }
    return repeatIn(2);
  }

  // An unanswered call has had no effect by now, so withdraw it. It then no longer prevents an abort.
  for (const act of irreversibleActs) {
    const actEntry = state?.acts.find((entry) => isSameAct(entry.act, act));
    if (actEntry === undefined || actEntry.acceptedAt !== undefined) continue;
    await withdrawIneffectiveCall(deps, operation, id, act, 'it had no effect until the approval was too old');
  }

  // The withdrawal lets a pending abort take effect.
  if ((await requireOperation(deps, operation.id)).abort !== undefined) return STOP_RESULT;
  return replanAndAsk(step, deps, context, why);
}

/**
 * Returns the record that the current approval became invalid. The approval stays invalid even if the cause clears, so
 * no call is made after that record.
 */
function findRecordedLapse(
  operation: Operation,
  stepId: StepId,
): { readonly why: string; readonly at: string } | undefined {
  const round = findApprovedRound(operation)?.round ?? 0;
  return operation.notes.flatMap(({ step, note, at }) =>
    step === stepId && note.kind === 'approval-lapsed' && note.round === round ? [{ why: note.says, at }] : [],
  )[0];
}

/** Returns whether the approval was already invalid at `at_ms`, which proves that the step has begun no call since. */
function hadApprovalEndedBy(operation: Operation, stepId: StepId, at_ms: number): boolean {
  const lapse = findRecordedLapse(operation, stepId);
  if (lapse !== undefined && Date.parse(lapse.at) <= at_ms) return true;
  return findApprovalTooOldReason(operation, getApprovalRule(operation).valid_minutes, at_ms) !== undefined;
}
