import { checkTypedConfirmation } from '../../core/approvals/typed-confirmation.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { KIND_TRAITS } from '../../core/base/kinds.ts';
import { formatNamesById } from '../../core/base/people.ts';
import { type Refusal, refuse } from '../../core/base/refusals.ts';
import { err, ok, type Result } from '../../core/base/result.ts';
import { type EventData, type PersonLock, toEvents } from '../../core/events/events.ts';
import type { GroupRequest } from '../../core/events/group-request.ts';
import { isAwaitingRecheck, readDraft, STAY_CHOICE } from '../../core/operation/folds/drafts.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getOperationConfig } from '../../core/operation/self-test.ts';
import { buildTargetRegionConfirmation, canLoseData } from '../../core/plan/approval.ts';
import { getRepeatCommandParts } from '../../core/plan/live-drill.ts';
import { MAX_HOME_SAMPLES } from '../../core/plan/placement/home.ts';
import { areSameTerms, createTerms } from '../../core/plan/terms.ts';
import { isKeepVoidedBy } from '../../core/steps/switch-traffic/keep-validity.ts';
import { startExecution } from '../aws/executions.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { acquireLockOrFindHolder, checkTakeover, refuseAlreadyRunning, shouldYieldLock } from './operation-lock.ts';
import { type LockOverrideInput, loadActiveLocks, passPersonLocks } from './person-locks.ts';

/** How long a drafted plan can be submitted. An older plan may no longer match the application's state. */
const DRAFT_TTL_S = 15 * 60;
/**
 * How long a request that can lose data waits for the second check of home. That check starts 5 s after the first, and
 * has a timeout of 3 s.
 */
const SECOND_SAMPLE_WITHIN_S = 20;
/** The timeout of the function that checks home (core/flows/functions.ts). No result can arrive later. */
const HOME_CHECKS_TIMEOUT_S = 60;

const PLAN_CHANGED_REASON = 'its plan changed at the moment of the request';

export interface RequestInput {
  /** The requester's id. The caller must already have verified this person's identity and role. */
  readonly requester: string;
  /** The `revision` of the draft that the requester has read. Null if it had no plan yet. */
  readonly shownRevision: number | null;
  /** The requester confirms the target region, which prevents a move to the wrong one. */
  readonly region: string;
  readonly reason: string;
  /** The method that the requester chose. Undefined means the proposed method. */
  readonly choice?: string | undefined;
  /** True if the dialog's text described another method than the chosen one. */
  readonly isTextOutdated?: boolean;
  readonly override?: LockOverrideInput | undefined;
  /** Set if the request does not count as the requester's own approval. Gives the reason. */
  readonly notCountedReason?: string | undefined;
  readonly group?: GroupRequest;
}

interface RefusedRequest {
  readonly kind: 'refused';
  readonly refusal: Refusal;
  /** The input field that is invalid, if any. */
  readonly field?: 'region' | 'reason' | 'choice' | 'override' | undefined;
  /** Set if the request was refused because this other operation holds the lock. */
  readonly lockHolderId?: string;
}

export type RequestResult =
  | { readonly kind: 'started' }
  /** The plan or the `/dr lock` locks have changed. The requester must review them and submit again. */
  | { readonly kind: 'unread'; readonly locks: readonly PersonLock[] }
  | RefusedRequest;

const toRefusedRequest = (refusal: Refusal, field?: RefusedRequest['field']): RefusedRequest => ({
  kind: 'refused',
  refusal,
  field,
});

const refuseStaleDraft = ({ plan }: Operation, why: string): RefusedRequest =>
  toRefusedRequest(refuse('draft-gone', { why, ...getRepeatCommandParts(plan) }));

/**
 * Requests a drafted operation (draft.ts), and is the only way to start one. It checks the request, takes the lock,
 * records the request and starts the state machine. A repeated call starts nothing new. It writes no vote.
 */
export async function requestOperation(
  deps: Dependencies,
  operation: Operation,
  input: RequestInput,
  now_ms: number,
): Promise<RequestResult> {
  const { ledger } = deps;
  const { id, application, plan, request } = operation;
  const { requester: by, notCountedReason } = input;

  const draftAge_s = (now_ms - Date.parse(request.draftedAt)) / 1000;
  const draftRefusal = checkDraft(deps.config, operation, input, draftAge_s);
  if (draftRefusal !== undefined) return draftRefusal;
  if (request.requestedAt === undefined && (input.shownRevision !== request.revision || input.isTextOutdated)) {
    return { kind: 'unread', locks: await loadActiveLocks(ledger, application) };
  }
  const checkedInput = checkInput(operation, input, draftAge_s);
  if (!checkedInput.ok) return checkedInput.failure;

  const lockPass =
    KIND_TRAITS[plan.kind].changeOutcome === 'none'
      ? undefined
      : await passPersonLocks(ledger, operation, by, input.override);
  if (lockPass?.kind === 'unread') return lockPass;
  if (lockPass?.kind === 'no-reason') return toRefusedRequest(refuse('reason-missing'), 'override');

  let endedMove: string | undefined;
  const holder = await acquireLockOrFindHolder(deps, application, id, by, operation, (moveId) => {
    endedMove = moveId;
  });
  if (holder !== undefined) return refuseForLockHolder(deps, operation, holder, by);

  const data = {
    ...checkedInput.value,
    ...(lockPass?.override && { override: lockPass.override }),
    ...(notCountedReason && { notCounted: notCountedReason }),
    ...(endedMove && { endedMove }),
    ...(input.group && { group: input.group }),
  };
  const { records } = await ledger.append(ledger.op(id), (existing) => {
    const events = toEvents(existing);
    if (events.some(({ type }) => type === 'operation-requested' || type === 'operation-ended')) return undefined;
    // A check of home may have replaced the plan since it was loaded. In that case, end the operation, because the
    // draft already holds the lock and only its end releases it.
    return readDraft(events)?.revision === input.shownRevision
      ? { type: 'operation-requested', by, data }
      : { type: 'operation-ended', by, data: { outcome: 'refused', why: PLAN_CHANGED_REASON } };
  });
  if (!records.some(({ event }) => event.type === 'operation-requested'))
    return refuseStaleDraft(operation, PLAN_CHANGED_REASON);

  const isExecutionClosed = (await startExecution(deps.environment, id)) === 'closed';
  return isExecutionClosed ? refuseStaleDraft(operation, 'its operation is already over') : { kind: 'started' };
}

/**
 * Returns whether a submission comes from this draft's dialog. Check it before any answer that contains a dialog,
 * because the answer goes to the sender, who may not be Slack.
 */
export const isFromDraftDialog = ({ request }: Operation, nonce: string | undefined): boolean =>
  nonce !== undefined && request.nonce === nonce;

/**
 * Returns whether the draft is this person's. Show no one else its dialog, or the confirmation that follows it: a
 * terminal's user can read the nonce, and can choose a command's id so that it meets another person's draft.
 */
export const isDraftOf = ({ request }: Operation, personId: string): boolean => request.requester === personId;

/** Explains why `holder` kept the operation from taking the application's lock. */
function refuseForLockHolder(deps: Dependencies, operation: Operation, holder: Operation, by: string): RefusedRequest {
  const { application, plan } = operation;
  if (isKeepVoidedBy(operation, holder))
    return toRefusedRequest(refuse('move-gone-on', { kind: holder.plan.kind, region: holder.plan.to, application }));
  if (holder.ended !== undefined) return refuseStaleDraft(operation, `${holder.id} has done the same meanwhile`);

  const takeoverRefusal = shouldYieldLock(holder, plan.kind) && checkTakeover(deps, holder, by);
  if (takeoverRefusal) return toRefusedRequest(takeoverRefusal);
  return { ...toRefusedRequest(refuseAlreadyRunning(deps, holder)), lockHolderId: holder.id };
}

/** Returns what `requestOperation` would refuse in the draft or the input. It changes nothing. */
export function checkRequest(config: Config, operation: Operation, input: RequestInput, now_ms: number) {
  const draftAge_s = (now_ms - Date.parse(operation.request.draftedAt)) / 1000;
  const draftRefusal = checkDraft(config, operation, input, draftAge_s);
  if (draftRefusal !== undefined) return draftRefusal;
  const checkedInput = checkInput(operation, input, draftAge_s);
  return checkedInput.ok ? undefined : checkedInput.failure;
}

/** Returns why this requester cannot request this draft now, or undefined if they can. */
function checkDraft(
  config: Config,
  operation: Operation,
  input: RequestInput,
  draftAge_s: number,
): RefusedRequest | undefined {
  const { id, application, ended, plan, request } = operation;
  if (!isDraftOf(operation, input.requester)) {
    return toRefusedRequest(
      refuse('not-your-dialog', { who: formatNamesById(config, [request.requester]), ...getRepeatCommandParts(plan) }),
    );
  }
  if (ended !== undefined)
    return toRefusedRequest(refuse('operation-over', { operation: id, outcome: ended.outcome, application }));

  if (request.requestedAt === undefined) {
    // A draft holds no lock, so Muster may have been redeployed since. Refuse a plan made from an older configuration.
    if (
      request.terms !== undefined &&
      !areSameTerms(request.terms, createTerms(getOperationConfig(config, id), plan.kind, application))
    ) {
      return refuseStaleDraft(operation, 'muster.yaml was changed and deployed since its plan was made');
    }
    if (draftAge_s > DRAFT_TTL_S)
      return refuseStaleDraft(operation, `its plan is ${Math.round(draftAge_s / 60)} minutes old`);
  }

  if (input.shownRevision !== null || !isAwaitingRecheck(operation)) return undefined;
  return draftAge_s > HOME_CHECKS_TIMEOUT_S
    ? refuseStaleDraft(operation, 'its checks of home did not finish')
    : toRefusedRequest(refuse('seen-once'));
}

/** Returns the reason and the chosen method, or what is wrong with the input. */
function checkInput(
  operation: Operation,
  input: RequestInput,
  draftAge_s: number,
): Result<EventData['operation-requested'], RefusedRequest> {
  const { plan, facts, request } = operation;
  const regionRefusal = KIND_TRAITS[plan.kind].needsApproval
    ? checkTypedConfirmation(input.region, buildTargetRegionConfirmation(plan))
    : undefined;
  if (regionRefusal !== undefined) return err(toRefusedRequest(regionRefusal, 'region'));

  const reason = input.reason.trim();
  if (reason === '') return err(toRefusedRequest(refuse('reason-missing'), 'reason'));

  const choiceId = input.choice || (facts.stay === undefined ? 'proposed' : STAY_CHOICE);
  if (choiceId === STAY_CHOICE) return err(toRefusedRequest(refuse('stays'), 'choice'));
  const chosen = request.choices.find(({ choice }) => choice === choiceId);
  if (chosen === undefined) return err(refuseStaleDraft(operation, 'it offers another method now'));

  // A method that can lose data needs a second check of home, which runs while the requester reads the plan. A
  // requester who submits earlier must submit again. If the checking function died, the request is accepted after
  // `SECOND_SAMPLE_WITHIN_S`.
  const isSecondSamplePending =
    (chosen.facts.home?.lookedAt.length ?? MAX_HOME_SAMPLES) <= 1 && draftAge_s <= SECOND_SAMPLE_WITHIN_S;
  const needsSecondSample = isSecondSamplePending && request.requestedAt === undefined && canLoseData(chosen.plan);
  return needsSecondSample ? err(toRefusedRequest(refuse('seen-once'))) : ok({ reason, choice: chosen.choice });
}
