import { SELF_TEST } from '../../../core/base/kinds.ts';
import { getOperationConfig, SELF_TEST_USER } from '../../../core/operation/self-test.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { createTerms, hashTerms } from '../../../core/plan/terms.ts';
import { createSelfTestPlan } from '../../../core/status/self-test/self-test.ts';
import { hashText } from '../../base/digest.ts';
import { recordDraft } from '../../flows/draft.ts';
import { requestOperation } from '../../flows/request.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { createOperationId } from '../../ledger/operation-id.ts';

/** The requester of every self-test. This identity may not approve its own request. */
const REQUESTER = 'schedule';

/**
 * Starts the daily self-test. It uses the draft, lock, request and state machine of any operation, but changes nothing.
 * It has no dialog, so its draft is requested at once.
 */
export async function startSelfTest(
  deps: Dependencies,
  request: { readonly at_s: number; readonly triggerId: string },
): Promise<void> {
  const { config, environment, ledger } = deps;
  const id = createOperationId(SELF_TEST, request.at_s, request.triggerId);
  const terms = createTerms(getOperationConfig(config, id), SELF_TEST, SELF_TEST);
  const { plan: emptyPlan, facts } = createSelfTestPlan(environment.region);
  const plan = { ...emptyPlan, terms: hashTerms(terms, hashText) };
  const choices = [{ choice: 'proposed', plan, planHash: hashPlan(plan, hashText), facts }] as const;
  const sender = { requester: REQUESTER, requesterSlack: SELF_TEST_USER, viewId: null };
  await recordDraft(deps, id, { application: SELF_TEST, choices, terms, ...sender });
  const operation = await loadOperation(ledger, id);
  const input = { requester: REQUESTER, shownRevision: 0, region: plan.to, reason: 'daily' };
  const result = operation && (await requestOperation(deps, operation, input, Date.now()));
  if (result?.kind !== 'refused' || result.lockHolderId === undefined) return;
  const why = `the self-test before it, ${result.lockHolderId}, has not ended`;
  await ledger.append(ledger.op(id), (records) =>
    records.some((record) => record.event.type === 'operation-ended')
      ? undefined
      : { type: 'operation-ended', by: REQUESTER, data: { outcome: 'refused', why } },
  );
}
