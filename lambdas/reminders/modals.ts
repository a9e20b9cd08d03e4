import { addDays, formatDay, toLocalTime } from '../../core/base/calendar.ts';
import type { Identity } from '../../core/base/people.ts';
import { assertNever, type Refusal, refuse } from '../../core/base/refusals.ts';
import { err, ok, type Result } from '../../core/base/result.ts';
import type { NewEvent } from '../../core/events/events.ts';
import { formatRequestCommand } from '../../core/plan/requests.ts';
import { getNextRehearsal } from '../../core/reminders/due.ts';
import { parseReminderAction, type ReminderAction } from '../../core/reminders/ids.ts';
import { formatMention } from '../../core/reminders/reminder-message.ts';
import {
  getPlannableRange,
  isSnoozeOption,
  type ReminderModalState,
  renderPassTurnModal,
  renderScheduleModal,
  renderSnoozeModal,
} from '../../core/reminders/reminder-modals-message.ts';
import { getRehearsalInterval, getRota } from '../../core/reminders/round.ts';
import { findCurrentTurn, listTurns, pickSuccessor } from '../../core/reminders/turns.ts';
import type { ReminderIds, SubmissionResponse } from '../../core/slack/inbound.ts';
import { renderRefusalModal } from '../../core/slack/messages/view.ts';
import { escapeEntities, type ModalView, quotePerson, quoteText } from '../../core/wording/block-kit.ts';
import {
  checkDayInRange,
  type FindFeatureModal,
  isSubmissionRecorded,
  replaceWithRefusal,
  toFieldError,
} from '../slack/commands/modals.ts';
import { identifyPerson, type RequestContext } from '../slack/context.ts';
import type { SubmissionPayload } from '../slack/slack-payloads.ts';
import { loadRehearsalHistory, type RehearsalHistory } from './rehearsal-history.ts';

interface ModalStateWithHistory extends ReminderModalState {
  readonly history: RehearsalHistory;
}

/** Returns the application's current drill schedule, or a refusal if the reminder is obsolete. */
async function loadModalState(
  context: RequestContext,
  ids: ReminderIds,
  now_ms: number,
): Promise<Result<ModalStateWithHistory, Refusal>> {
  const { config } = context;
  const { reminder: application, after: lastPassedDrillId } = ids;
  if (config.applications[application] === undefined) {
    return err(refuse('reminder-unknown', { word: application, known: Object.keys(config.applications).join(', ') }));
  }
  const { day: today } = toLocalTime(now_ms, config.drills.timeZone);
  const history = await loadRehearsalHistory(context, application, today);
  const { reminders, lastPassedDrill } = history;
  const rehearsal = getNextRehearsal(getRehearsalInterval(config, application), lastPassedDrill, reminders, today);
  if (rehearsal.lastPassedDrillId !== lastPassedDrillId)
    return err(refuse('reminder-over', { application, due: formatDay(rehearsal.dueOn, today) }));
  const turn = findCurrentTurn(reminders, lastPassedDrillId);
  const nextPerson = pickSuccessor(getRota(config, application), turn, listTurns(reminders, lastPassedDrillId));
  return ok({
    ids,
    rehearsal,
    postponement: reminders.postponement,
    currentPerson: turn?.person ?? null,
    nextPerson,
    today,
    history,
  });
}

/**
 * Returns the dialog for a reminder's button, or a refusal dialog. Returns undefined for `start`, which uses the dialog
 * of `/dr drill`.
 */
async function openReminderModal(
  context: RequestContext,
  action: ReminderAction,
  { user, reminder: reminderIds }: { readonly user: string; readonly reminder: ReminderIds },
  now_ms: number,
): Promise<ModalView | undefined> {
  const [person, state] = await Promise.all([
    identifyPerson(context, user, 'listed'),
    loadModalState(context, reminderIds, now_ms),
  ]);
  if (!person.ok) return renderRefusalModal(person.failure);
  if (!state.ok) return renderRefusalModal(state.failure);
  switch (action) {
    case 'start':
      return undefined;
    case 'schedule':
      return renderScheduleModal(context.config, state.value);
    case 'snooze':
      return renderSnoozeModal(context.config, state.value);
    case 'pass':
      return state.value.nextPerson === undefined
        ? renderRefusalModal(refuse('nobody-else'))
        : renderPassTurnModal(context.config, { ...state.value, nextPerson: state.value.nextPerson });
    default:
      return assertNever(action);
  }
}

/**
 * Handles a submitted dialog about a reminder. Validates the choice against the current ledger, records it
 * idempotently, and reports it in the thread.
 */
async function submitReminder(
  context: RequestContext,
  action: ReminderAction,
  payload: SubmissionPayload,
  now_ms: number,
): Promise<SubmissionResponse> {
  const { reminder: reminderIds, user, values, viewId } = payload;
  if (reminderIds === undefined) return replaceWithRefusal(refuse('button-unknown'));
  const [person, state] = await Promise.all([
    identifyPerson(context, user, 'listed'),
    loadModalState(context, reminderIds, now_ms),
  ]);
  if (!person.ok) return replaceWithRefusal(person.failure);
  if (!state.ok) return replaceWithRefusal(state.failure);
  const commonFields = { after: reminderIds.after, slackUser: user, click: viewId };
  const choiceResult = toChoiceEvent(action, state.value, values, commonFields);
  if (!choiceResult.ok) {
    const { block, refusal } = choiceResult.failure;
    return block === undefined ? replaceWithRefusal(refusal) : toFieldError(block, refusal);
  }
  const event = { ...choiceResult.value, by: person.value.id } as NewEvent;
  const { appended } = await context.ledger.append(context.ledger.drill(reminderIds.reminder), (records) =>
    isSubmissionRecorded(records, viewId) ? undefined : event,
  );
  if (appended !== undefined)
    await postToThread(context, state.value, formatChoice(context, state.value, person.value, event));
  return null;
}

function toChoiceEvent(
  action: ReminderAction,
  { rehearsal, today, currentPerson, nextPerson }: ModalStateWithHistory,
  values: SubmissionPayload['values'],
  commonFields: { readonly after: string | null; readonly slackUser: string; readonly click: string },
): Result<Omit<NewEvent, 'by'>, { readonly refusal: Refusal; readonly block?: string }> {
  switch (action) {
    case 'schedule': {
      const day = values['day'] ?? '';
      const refusal = checkDayInRange(day, getPlannableRange(rehearsal, today), today);
      return refusal === undefined
        ? ok({ type: 'rehearsal-planned', data: { ...commonFields, on: day } })
        : err({ refusal, block: 'day' });
    }
    case 'snooze': {
      const reason = (values['reason'] ?? '').trim();
      if (reason === '') return err({ refusal: refuse('reason-missing'), block: 'reason' });
      const days = values['days'] ?? '';
      if (!isSnoozeOption(days)) return err({ refusal: refuse('button-unknown') });
      const until = addDays(today, Number(days));
      return ok({ type: 'reminder-snoozed', data: { ...commonFields, until, reason } });
    }
    case 'pass':
      return nextPerson === undefined
        ? err({ refusal: refuse('nobody-else') })
        : ok({ type: 'turn-passed', data: { ...commonFields, from: currentPerson, to: nextPerson } });
    case 'start':
      return err({ refusal: refuse('button-unknown') });
    default:
      return assertNever(action);
  }
}

function formatChoice(
  { config }: RequestContext,
  { ids, today }: ModalStateWithHistory,
  { name }: Identity,
  event: NewEvent,
): string {
  const [subject, task] =
    ids.group === undefined ? [`*${ids.reminder}*`, 'drill'] : [`the group *${ids.group}*`, 'failback'];
  switch (event.type) {
    case 'rehearsal-planned':
      return `${quoteText(name)} planned the drill of ${subject} for ${formatDay(event.data.on, today)}. A reminder comes on that day.`;
    case 'reminder-snoozed':
      return `${quoteText(name)} snoozed the reminders of ${subject} until ${formatDay(event.data.until, today)}: ${quotePerson(event.data.reason)}`;
    case 'turn-passed':
      return `${formatMention(config, event.data.to)}, the ${task} of ${subject} is yours now: ${quoteText(name)} passed it on.`;
    default:
      return '';
  }
}

/** Replies in the thread of the application's newest reminder. A failure is only logged: the choice is already recorded. */
async function postToThread(
  { config, slack }: RequestContext,
  { history }: ModalStateWithHistory,
  text: string,
): Promise<void> {
  const message = history.reminders.sentReminders.findLast((reminder) => reminder.message !== undefined)?.message;
  const result = await slack.postMessage(
    message?.channel ?? config.slack.channel,
    { text, blocks: [] },
    { threadTs: message?.ts },
  );
  if (!result.ok) console.error(`not told in the thread: ${escapeEntities(JSON.stringify(result.failure))}`);
}

export const findReminderModal: FindFeatureModal = (name) => {
  const action = parseReminderAction(name);
  return (
    action && {
      open: async (context, { user, reminder }, now_ms) => {
        if (reminder === undefined) return renderRefusalModal(refuse('button-unknown'));
        const modal = await openReminderModal(context, action, { user, reminder }, now_ms);
        return modal ?? formatRequestCommand('drill', reminder.reminder);
      },
      submit: (context, payload, now_ms) => submitReminder(context, action, payload, now_ms),
    }
  );
};
