import { addDays, type Day, toLocalTime } from '../../../core/base/calendar.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Identity } from '../../../core/base/people.ts';
import { type Refusal, refuse } from '../../../core/base/refusals.ts';
import { err, ok, type Result } from '../../../core/base/result.ts';
import { type LedgerRecord, type NewEvent, toEvents } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import {
  type FindingAction,
  parseFindingAction,
  renderFindingModal,
} from '../../../core/report/findings/findings-message.ts';
import { type Finding, foldFindings } from '../../../core/report/findings/fold.ts';
import type { SubmissionResponse } from '../../../core/slack/inbound.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import type { ModalView } from '../../../core/wording/block-kit.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import {
  checkDayInRange,
  type FindFeatureModal,
  isSubmissionRecorded,
  replaceWithRefusal,
  toFieldError,
} from '../../slack/commands/modals.ts';
import { identifyPerson, type RequestContext } from '../../slack/context.ts';
import type { PayloadIds, SubmissionPayload } from '../../slack/slack-payloads.ts';

interface FindingRequest {
  readonly user: string;
  readonly ids: PayloadIds | undefined;
}

/** Authorizes the user and loads the operation that the findings belong to. Anyone listed in `people` is allowed. */
async function authorizeFindingRequest(
  context: RequestContext,
  { user, ids }: FindingRequest,
): Promise<Result<{ readonly person: Identity; readonly operation: Operation }, Refusal>> {
  const person = await identifyPerson(context, user, 'listed');
  if (!person.ok) return person;
  const operation = ids === undefined ? undefined : await loadOperation(context.ledger, ids.operation);
  return operation === undefined ? err(refuse('button-unknown')) : ok({ person: person.value, operation });
}

/**
 * Returns the finding's current state from the ledger, because the Slack message may be stale. Refuses a closed or
 * unknown finding. The value is undefined for the action `add`.
 */
function checkFindingOpen(
  records: readonly LedgerRecord[],
  action: FindingAction,
  ids: PayloadIds | undefined,
): Result<Finding | undefined, Refusal> {
  if (action === 'add') return ok(undefined);
  const finding = foldFindings(toEvents(records)).find(({ id }) => id === ids?.finding);
  if (finding === undefined || finding.operation !== ids?.operation) return err(refuse('button-unknown'));
  return finding.closed === null ? ok(finding) : err(refuse('finding-closed', { how: finding.closed.how }));
}

const getToday = ({ drills }: Config, now_ms: number): Day => toLocalTime(now_ms, drills.timeZone).day;

export async function openFindingModal(
  context: RequestContext,
  action: FindingAction,
  request: FindingRequest,
  now_ms: number,
): Promise<ModalView> {
  const { ledger, config } = context;
  const authorization = await authorizeFindingRequest(context, request);
  if (!authorization.ok) return renderRefusalModal(authorization.failure);
  const findingResult = checkFindingOpen(
    await ledger.read(ledger.drill(authorization.value.operation.application)),
    action,
    request.ids,
  );
  return !findingResult.ok
    ? renderRefusalModal(findingResult.failure)
    : renderFindingModal(action, authorization.value.operation, findingResult.value, config, getToday(config, now_ms));
}

/**
 * Handles a submitted dialog about a finding. Validates the input against the current ledger and records it
 * idempotently. The new event triggers an update of the thread.
 */
export async function submitFinding(
  context: RequestContext,
  action: FindingAction,
  payload: SubmissionPayload,
  now_ms: number,
): Promise<SubmissionResponse> {
  const { ledger, config } = context;
  const { ids, values, viewId } = payload;
  const authorization = await authorizeFindingRequest(context, payload);
  if (!authorization.ok) return replaceWithRefusal(authorization.failure);
  const { person, operation } = authorization.value;
  const findingId = action === 'add' ? `${operation.id}-${viewId.toLowerCase()}` : (ids?.finding ?? '');
  const findingRef = { finding: findingId, operation: operation.id, click: viewId };
  const eventResult = toFindingEvent(action, values, findingRef, person.id, config, getToday(config, now_ms));
  if (!eventResult.ok) return toFieldError(eventResult.failure.block, eventResult.failure.refusal);
  let refusal: Refusal | undefined;
  await ledger.append(ledger.drill(operation.application), (records) => {
    const findingResult = isSubmissionRecorded(records, viewId) ? undefined : checkFindingOpen(records, action, ids);
    refusal = findingResult?.ok === false ? findingResult.failure : undefined;
    return refusal !== undefined || isSubmissionRecorded(records, viewId) ? undefined : eventResult.value;
  });
  return refusal === undefined ? null : replaceWithRefusal(refusal);
}

/** A finding is due within a year. */
const MAX_DUE_DAYS = 365;

function toFindingEvent(
  action: FindingAction,
  values: SubmissionPayload['values'],
  findingRef: { readonly finding: string; readonly operation: string; readonly click: string },
  by: string,
  { people }: Config,
  today: Day,
): Result<NewEvent, { readonly block: string; readonly refusal: Refusal }> {
  if (action === 'assign') {
    const { owner = '', due = '' } = values;
    if (!Object.hasOwn(people, owner)) return err({ block: 'owner', refusal: refuse('owner-missing') });
    const refusal = checkDayInRange(due, [today, addDays(today, MAX_DUE_DAYS)], today);
    return refusal === undefined
      ? ok({ type: 'finding-assigned', by, data: { ...findingRef, owner, due } })
      : err({ block: 'due', refusal });
  }
  const text = (values['reason'] ?? '').trim();
  if (text === '') return err({ block: 'reason', refusal: refuse('words-missing') });
  return action === 'add'
    ? ok({ type: 'finding-opened', by, data: { ...findingRef, what: text } })
    : ok({ type: 'finding-closed', by, data: { ...findingRef, how: text } });
}

export const findFindingModal: FindFeatureModal = (name) => {
  const action = parseFindingAction(name);
  return (
    action && {
      open: (context, request, now_ms) => openFindingModal(context, action, request, now_ms),
      submit: (context, payload, now_ms) => submitFinding(context, action, payload, now_ms),
    }
  );
};
