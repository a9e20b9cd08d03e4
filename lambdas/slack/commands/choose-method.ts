import { findIdentity } from '../../../core/base/people.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { renderDraftModal } from '../../../core/slack/messages/draft-modal.ts';
import { withChosenPlan } from '../../../core/slack/messages/modals.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import type { ModalView } from '../../../core/wording/block-kit.ts';
import { loadActiveLocks } from '../../flows/person-locks.ts';
import { isDraftOf, isFromDraftDialog } from '../../flows/request.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import type { RequestContext } from '../context.ts';
import type { DialogState } from '../slack-payloads.ts';

/** Returns a plan's dialog as it reads for the method that the requester has just chosen. It changes nothing. */
export async function loadChosenPlanModal(
  { config, ledger, terminal }: RequestContext,
  user: string,
  { ids, values }: DialogState,
): Promise<ModalView> {
  const draft = ids && (await loadOperation(ledger, ids.operation));
  const personId = findIdentity(config, user)?.id ?? '';
  if (draft === undefined || !isDraftOf(draft, personId) || !isFromDraftDialog(draft, ids?.draftNonce))
    return renderRefusalModal(refuse('button-unknown'));

  const [now, locks] = [new Date().toISOString(), await loadActiveLocks(ledger, draft.application)];
  return renderDraftModal(withChosenPlan(draft, values), config, now, values['reason'], locks, terminal !== undefined);
}
