import { checkRole, findIdentity } from '../../../core/base/people.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { mayHaveMovedApplication } from '../../../core/operation/intent.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isMove } from '../../../core/plan/plan.ts';
import { renderDetailsModal } from '../../../core/report/details/details-modal.ts';
import { DETAILS_ACTION, REPORT_ACTION } from '../../../core/slack/messages/end-summary.ts';
import { ALL_STEPS_ACTION, renderAllStepsModal, withChosenPlan } from '../../../core/slack/messages/modals.ts';
import { renderModalView, renderRefusalModal } from '../../../core/slack/messages/view.ts';
import { type ModalView, packSections } from '../../../core/wording/block-kit.ts';
import { formatMessageUrl } from '../../../core/wording/link.ts';
import { prefixIfDrill } from '../../../core/wording/text.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import { type FindFeatureModal, replaceWithRefusal } from '../../slack/commands/modals.ts';
import type { RequestContext } from '../../slack/context.ts';
import { findRootMessage } from '../../slack/notify/view.ts';
import { queryReport } from '../report.ts';

type ShowOperation = (context: RequestContext, operation: Operation, now_ms: number) => Promise<ModalView>;

const showDetails: ShowOperation = async ({ config, ledger }, operation, now_ms) => {
  const { application, ended, id } = operation;
  if (ended === undefined) return renderRefusalModal(refuse('button-unknown'));
  const isEarlier = (other: Operation): boolean =>
    other.ended !== undefined && other.ended.at < operation.request.draftedAt;
  const isLaterMove = (other: Operation): boolean =>
    other.id !== id &&
    (other.request.requestedAt ?? '') > (operation.request.requestedAt ?? '') &&
    isMove(other.plan) &&
    mayHaveMovedApplication(other);
  const [{ operations }, viewRecords] = await Promise.all([
    loadOperationsBackTo(ledger, application, (other) => other.id === id || isEarlier(other) || isLaterMove(other)),
    ledger.read(ledger.view(id)),
  ]);
  const root = findRootMessage(viewRecords);
  const messageUrl = root && formatMessageUrl(root);
  const promoteId = ended.report?.rescue?.operation ?? id;
  const isPromote = (other: Operation): boolean => other.id === promoteId;
  const promote =
    promoteId === id
      ? undefined
      : (await loadOperationsBackTo(ledger, application, isPromote)).operations.find(isPromote);
  return renderDetailsModal({
    operation,
    ended,
    config,
    messageUrl,
    promote,
    now: new Date(now_ms).toISOString(),
    isOutdated: operations.some(isLaterMove),
  });
};

const showReport: ShowOperation = async (context, { id, plan }) => {
  let text = '';
  for await (const result of queryReport(context, { name: 'report', operation: id })) text = result.text;
  return renderModalView('operation-report', {}, prefixIfDrill(plan, 'Report'), packSections('', text.split('\n'), 3));
};

const SHOW_BY_ACTION: ReadonlyMap<string, ShowOperation> = new Map([
  [DETAILS_ACTION, showDetails],
  [REPORT_ACTION, showReport],
  [ALL_STEPS_ACTION, async (_, operation, now_ms) => renderAllStepsModal(operation, new Date(now_ms).toISOString())],
]);

/** Finds the read-only dialogs with an operation's details. Everyone in `people` may open them. */
export const findDetailsModal: FindFeatureModal = (name) => {
  const show = SHOW_BY_ACTION.get(name);
  if (show === undefined) return undefined;
  return {
    open: async (context, { user, ids, dialog }, now_ms) => {
      const person = checkRole(context.config, 'listed', findIdentity(context.config, user));
      if (!person.ok) return renderRefusalModal(person.failure);
      const operation = ids && (await loadOperation(context.ledger, ids.operation));
      if (operation === undefined) return renderRefusalModal(refuse('button-unknown'));
      return show(context, withChosenPlan(operation, dialog?.values ?? {}), now_ms);
    },
    submit: async () => replaceWithRefusal(refuse('button-unknown')),
  };
};
