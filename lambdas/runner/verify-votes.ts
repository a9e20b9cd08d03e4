import { findEvidenceFault, isApprovalProven, listApprovalRecords } from '../../core/approvals/evidence.ts';
import { KIND_TRAITS } from '../../core/base/kinds.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import { findApprovedRound, type Operation } from '../../core/operation/operation.ts';
import { isAskingAboutStall } from '../../core/operation/stall.ts';
import { getLastDecisionTime, secondsSince } from '../../core/operation/waiting.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { tryCall } from '../base/errors.ts';
import type { StepDependencies } from './dependencies.ts';
import { pauseStep, recordStepNote, repeatIn, STOP_RESULT } from './step-events.ts';

const NOT_VERIFIED_NOTE_KIND = 'approvals-not-verified';
/** How many seconds to retry KMS after throttling or timeouts before the step pauses for a human decision. */
const KMS_RETRY_WINDOW_S = 60;

/**
 * Verifies the approvals before a move, and before an irreversible call. Each record of the quorum must be signed with
 * the ledger's key, and these records alone must make the quorum. So write access to the table is not enough to
 * approve. Returns undefined if the approvals are valid. Otherwise the step pauses or retries, and calls nothing.
 */
export async function verifyApprovals(
  deps: StepDependencies,
  operation: Operation,
  stepId: StepId,
  now_ms: number,
): Promise<StepResult | undefined> {
  const state = operation.steps.get(stepId);
  // A step that is done cannot pause.
  const pauseOrStop = (why: string, advice: string): Promise<StepResult> =>
    state?.status === 'done'
      ? stopUnproven(deps, operation, stepId, why)
      : pauseStep(deps, operation, stepId, `${why}. ${advice}`, now_ms);

  const forgery = await tryCall(findForgery(deps, operation));
  if (forgery.ok)
    return forgery.value === undefined
      ? undefined
      : pauseOrStop(
          formatForgery(operation, forgery.value),
          'Do that before you press Retry. Abort ends the operation',
        );

  const why = `KMS does not verify the approvals: ${forgery.failure.text}. Nothing was called`;
  if (forgery.failure.kind === 'refused') {
    const remedy = "This function needs kms:VerifyMac on the ledger's key, and the key must be enabled";
    return pauseOrStop(`${why}. ${remedy}`, 'Retry verifies again');
  }

  // A stall already asks people and ends by itself. A pause in its place might have to wait for their answer.
  const canPause = state?.status !== 'done' && !isAskingAboutStall(state);
  const firstFailedAt = operation.notes.find(
    ({ note, step }) => step === stepId && note.kind === NOT_VERIFIED_NOTE_KIND,
  )?.at;
  const hasLasted = [firstFailedAt, getLastDecisionTime(operation, state)].every(
    (at) => secondsSince(at, now_ms) >= KMS_RETRY_WINDOW_S,
  );
  if (canPause && hasLasted)
    return pauseStep(deps, operation, stepId, `${why}. Retry verifies again`, now_ms, { endsWith: 'kms' });

  await recordStepNote(deps, operation, stepId, { kind: NOT_VERIFIED_NOTE_KIND });
  return repeatIn(2);
}

/**
 * Stops a failback that would pass `preflight` on its first approval. Reads only the rounds, because KMS verifies no
 * step's events. A later round counts too, because `read-approval` repeats one that has expired.
 */
export async function stopWithoutSecondApproval(
  deps: StepDependencies,
  operation: Operation,
): Promise<StepResult | undefined> {
  const approvedRound = findApprovedRound(operation)?.round ?? 0;
  const isApproved = operation.rounds.some(
    ({ askedBy, round }) => askedBy === 'step:preflight' && round <= approvedRound,
  );
  if (isApproved || !KIND_TRAITS[operation.plan.kind].needsSecondRound) return undefined;

  return stopUnproven(deps, operation, 'preflight', formatForgery(operation, 'the second approval is missing'));
}

async function stopUnproven(
  deps: StepDependencies,
  operation: Operation,
  stepId: StepId,
  says: string,
): Promise<StepResult> {
  await recordStepNote(deps, operation, stepId, { kind: 'approval-unproven', says });
  return STOP_RESULT;
}

/** Describes the first forged or altered record, or returns undefined if all are genuine. Throws if KMS fails. */
export async function findForgery(
  { ledger, config }: StepDependencies,
  operation: Operation,
): Promise<string | undefined> {
  const [opRecords = [], voteRecords = []] = await ledger.readAll([ledger.op(operation.id), ledger.vote(operation.id)]);
  const fault = findEvidenceFault({ opRecords, voteRecords });
  if (fault !== undefined) return fault;

  const round = findApprovedRound(operation)?.round ?? 0;
  const records = listApprovalRecords({ opRecords, voteRecords }, round);
  const areMacsValid = await Promise.all(records.map((record) => ledger.hasValidMac(record)));
  const forgedEvent = records.find((_, index) => areMacsValid[index] !== true)?.event;
  if (forgedEvent !== undefined)
    return `${forgedEvent.stream}: event ${forgedEvent.seq} was not signed with Muster's key`;

  const selectApprovalsIn = (list: readonly LedgerRecord[]) => records.filter((record) => list.includes(record));
  return isApprovalProven(config, operation, {
    opRecords: selectApprovalsIn(opRecords),
    voteRecords: selectApprovalsIn(voteRecords),
  })
    ? undefined
    : `${ledger.vote(operation.id)}: the votes that were signed do not make the quorum for this plan`;
}

const formatForgery = ({ id }: Operation, forgery: string): string =>
  `The record of the approvals is not genuine (${forgery}). The ledger may have been changed, so Muster called nothing. Find out who changed it: run npx --no-install muster ledger verify ${id} and call your security team`;
