import { findIdentity } from '../../core/base/people.ts';
import { refuse } from '../../core/base/refusals.ts';
import { findGroupName, listGroupMembers } from '../../core/config/groups.ts';
import { getRepeatCommandParts } from '../../core/plan/live-drill.ts';
import { renderRefusalModal } from '../../core/slack/messages/view.ts';
import { sleep } from '../base/wait-budget.ts';
import { loadGroupVoteModal } from '../groups/vote.ts';
import { loadOperations } from '../ledger/ledger.ts';
import { awaitJoinView } from '../slack/approve/join.ts';
import { findJoin } from '../slack/commands/submit-plan.ts';
import type { RequestContext } from '../slack/context.ts';
import type { SubmissionPayload } from '../slack/slack-payloads.ts';

/** Gives Slack time to show the receiver's response. Otherwise that response could overwrite the confirmation dialog. */
const ACK_DELAY_MS = 1_000;

/** Fills `JOINING_MODAL` for a person whose request lost the race against another request. Starts no operation. */
export async function fillJoiningModal(context: RequestContext, submission: SubmissionPayload): Promise<void> {
  const { config, ledger, slack } = context;
  const id = submission.ids?.operation;
  if (id === undefined || findIdentity(config, submission.user) === undefined) return;
  await sleep(ACK_DELAY_MS);
  const group = findGroupName(config, id);
  const ids = group === undefined ? [id] : listGroupMembers(config, id).map(({ operation }) => operation);
  const drafts = (await loadOperations(ledger, ids)).filter((draft) => draft !== undefined);
  const join = await findJoin(context, drafts, submission, loadGroupVoteModal);
  const [draft] = drafts;
  if (draft === undefined) return;
  const why = 'another request was faster, and has ended since';
  const refusal = refuse('draft-gone', {
    why,
    ...getRepeatCommandParts(draft.plan),
    ...(group && { application: group }),
  });
  await slack.updateView(submission.viewId, join ? await awaitJoinView(context, join) : renderRefusalModal(refusal));
}
