import { createVotingContext, evaluateQuorum } from '../../../core/approvals/quorum.ts';
import { getApprovalRule } from '../../../core/approvals/rule.ts';
import { toEvents } from '../../../core/events/events.ts';
import { MUSTER_IDENTITY } from '../../../core/operation/armed.ts';
import { readDraft } from '../../../core/operation/folds/drafts.ts';
import { getCurrentRound } from '../../../core/operation/operation.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import { canFailbackWait } from '../../../core/steps/diagnosis/waiting-failback.ts';
import { wakeExecution } from '../../aws/executions.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { type PagingDependencies, pageIfDue } from '../../runner/paging.ts';
import { pollVetoWindow } from './veto-window.ts';

/**
 * Requests the approval, once per round, and records the state machine's task token on every invocation. The vote that
 * completes the quorum returns that token. The state times out after 30 s and `read-approval` then reads the ledger, so
 * a token that is never returned loses nothing.
 */
export async function requestApproval(input: StepInput, deps: PagingDependencies): Promise<StepResult> {
  const { config, environment, ledger } = deps;
  const startedAt_ms = deps.getNow_ms();

  await ledger.append(ledger.op(input.operation), (records) => {
    const wasApprovalAsked = records.some((record) => record.event.type === 'approval-asked');
    const draft = readDraft(toEvents(records));
    if (wasApprovalAsked || draft === undefined) return undefined;

    const requestEvent = records.find((record) => record.event.type === 'operation-requested')?.event;
    const choice = requestEvent?.type === 'operation-requested' ? requestEvent.data.choice : 'proposed';
    const planChoice = draft.choices.find((candidate) => candidate.choice === choice) ?? draft.choices[0];
    const rule = getApprovalRule({ plan: planChoice.plan, request: draft });
    // Add the veto window, so that people get the full approval time if Muster then withholds its automatic approval.
    const veto_s = requestEvent?.by === MUSTER_IDENTITY ? (draft.terms.app?.armed?.veto_s ?? 0) : 0;
    const deadline = new Date(deps.getNow_ms() + (veto_s + rule.expires_minutes * 60) * 1000).toISOString();

    return {
      type: 'approval-asked',
      by: 'step:request-approval',
      data: {
        round: 1,
        planHash: planChoice.planHash,
        deadline,
        why: null,
        nonce: deps.createNonce(),
        plan: planChoice.plan,
        facts: planChoice.facts,
      },
    };
  });

  const { token } = input;
  if (token !== undefined) {
    await ledger.append(ledger.op(input.operation), (records) => {
      const roundNumber = records.filter((record) => record.event.type === 'approval-asked').length;
      return { type: 'approval-waiting', by: 'step:request-approval', data: { round: roundNumber, token } };
    });

    // A vote may have come before its token was in the ledger, so check once more.
    const operation = await loadOperation(ledger, input.operation);
    const round = operation === undefined ? undefined : getCurrentRound(operation);
    if (operation === undefined || round === undefined)
      throw new Error(`the ledger knows no operation ${input.operation}`);

    const now = new Date(deps.getNow_ms()).toISOString();
    const isDecided =
      round.decision !== undefined ||
      evaluateQuorum(createVotingContext(config, operation), round, now).state !== 'pending';
    if (isDecided || operation.ended !== undefined) await wakeExecution(environment, token);
    else {
      await pageIfDue(operation, deps, canFailbackWait);
      if (operation.request.requester === MUSTER_IDENTITY) await pollVetoWindow(deps, operation.id, startedAt_ms);
    }
  }

  return { status: 'again', wait_s: 1 };
}
