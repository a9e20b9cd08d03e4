import { addDays, formatDay, toLocalTime } from '../../../core/base/calendar.ts';
import type { Identity } from '../../../core/base/people.ts';
import { assertNever, isRefusal, type Refusal, refuse } from '../../../core/base/refusals.ts';
import { escapeEntities, type ModalView, quoteText } from '../../../core/engine/format/block-kit.ts';
import type { NewEvent } from '../../../core/engine/ledger.ts';
import { getNextRehearsal } from '../../../core/features/reminders/due.ts';
import { parseReminderAction, type ReminderAction } from '../../../core/features/reminders/ids.ts';
import { formatMention } from '../../../core/features/reminders/reminder-message.ts';
import {
  getPlannableRange,
  isSnoozeOption,
  type ReminderModalState,
  renderPassModal,
  renderScheduleModal,
  renderSnoozeModal,
} from '../../../core/features/reminders/reminder-modals-message.ts';
import { getRehearsalInterval, getRota } from '../../../core/features/reminders/round.ts';
import { findTurn, listTurns, pickSuccessor } from '../../../core/features/reminders/turns.ts';
import { formatCommand } from '../../../core/plan/requests.ts';
import type { ReminderIds, SubmissionResponse } from '../../../core/slack/inbound.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import {
  checkDay,
  type FeatureModalLookup,
  fieldError,
  isSubmissionRecorded,
  replaceWithRefusal,
} from '../../slack/commands/modals.ts';
import { identifyPerson, type RequestContext } from '../../slack/context.ts';
import type { SubmissionPayload } from '../../slack/slack-payloads.ts';
import { loadRehearsalHistory, type RehearsalHistory } from './rehearsal-history.ts';

interface ReminderState extends ReminderModalState {
  readonly history: RehearsalHistory;
}

/** The application as it is now, or why its reminder is of no account any more. */
async function requireReminder(
  context: RequestContext,
  ids: ReminderIds,
  now_ms: number,
): Promise<ReminderState | Refusal> {
  const { config } = context;
  const { reminder: application, after } = ids;
  if (config.applications[application] === undefined) {
    return refuse('reminder-unknown', { word: application, known: Object.keys(config.applications).join(', ') });
  }
  const { day: today } = toLocalTime(now_ms, config.drills.timeZone);
  const history = await loadRehearsalHistory(context, application, today);
  const { reminders, passed } = history;
  const rehearsal = getNextRehearsal(getRehearsalInterval(config, application), passed, reminders, today);
  if (rehearsal.after !== after) return refuse('reminder-over', { application, due: formatDay(rehearsal.due, today) });
  const turn = findTurn(reminders, after);
  const next = pickSuccessor(getRota(config), turn, listTurns(reminders, after));
  return { ids, rehearsal, wish: reminders.postponement, person: turn?.person ?? null, next, today, history };
}

/** The dialog of a reminder's button, or why there is none. `start` has that of `/dr drill`, and gets undefined here. */
async function openReminderModal(
  context: RequestContext,
  action: ReminderAction,
  { user, reminder }: { readonly user: string; readonly reminder: ReminderIds },
  now_ms: number,
): Promise<ModalView | undefined> {
  const [person, reminderState] = await Promise.all([
    identifyPerson(context, user, 'listed'),
    requireReminder(context, reminder, now_ms),
  ]);
  const refusal = isRefusal(person) ? person : isRefusal(reminderState) ? reminderState : undefined;
  if (refusal !== undefined || isRefusal(reminderState)) return renderRefusalModal(refusal ?? refuse('button-unknown'));
  switch (action) {
    case 'start':
      return undefined;
    case 'schedule':
      return renderScheduleModal(context.config, reminderState);
    case 'snooze':
      return renderSnoozeModal(context.config, reminderState);
    case 'pass':
      return reminderState.next === undefined
        ? renderRefusalModal(refuse('nobody-else'))
        : renderPassModal(context.config, { ...reminderState, next: reminderState.next });
    default:
      return assertNever(action);
  }
}

/**
 * Handles a submitted dialog about a reminder. It judges the choice against the present ledger, records it once, and
 * reports it in the thread.
 */
async function submitReminder(
  context: RequestContext,
  action: ReminderAction,
  payload: SubmissionPayload,
  now_ms: number,
): Promise<SubmissionResponse> {
  const { reminder, user, values, viewId } = payload;
  if (reminder === undefined) return replaceWithRefusal(refuse('button-unknown'));
  const [person, reminderState] = await Promise.all([
    identifyPerson(context, user, 'listed'),
    requireReminder(context, reminder, now_ms),
  ]);
  if (isRefusal(person)) return replaceWithRefusal(person);
  if (isRefusal(reminderState)) return replaceWithRefusal(reminderState);
  const origin = { after: reminder.after, slackUser: user, click: viewId };
  const choiceResult = toChoiceEvent(action, reminderState, values, origin);
  if ('refusal' in choiceResult) {
    const { block, refusal } = choiceResult;
    return block === undefined ? replaceWithRefusal(refusal) : fieldError(block, refusal);
  }
  const event = { ...choiceResult.event, by: person.id } as NewEvent;
  const { appended } = await context.ledger.append(context.ledger.drill(reminder.reminder), (records) =>
    isSubmissionRecorded(records, viewId) ? undefined : event,
  );
  if (appended !== undefined)
    await postToThread(context, reminderState, formatChoice(context, reminderState, person, event));
  return null;
}

type ChoiceResult = { readonly event: Omit<NewEvent, 'by'> } | { readonly refusal: Refusal; readonly block?: string };

function toChoiceEvent(
  action: ReminderAction,
  { rehearsal, today, person, next }: ReminderState,
  values: SubmissionPayload['values'],
  origin: { readonly after: string | null; readonly slackUser: string; readonly click: string },
): ChoiceResult {
  switch (action) {
    case 'schedule': {
      const day = values['day'] ?? '';
      const refusal = checkDay(day, getPlannableRange(rehearsal, today), today);
      return refusal === undefined
        ? { event: { type: 'rehearsal-planned', data: { ...origin, on: day } } }
        : { refusal, block: 'day' };
    }
    case 'snooze': {
      const reason = (values['reason'] ?? '').trim();
      if (reason === '') return { refusal: refuse('reason-missing'), block: 'reason' };
      const days = values['days'] ?? '';
      if (!isSnoozeOption(days)) return { refusal: refuse('button-unknown') };
      const until = addDays(today, Number(days));
      return { event: { type: 'reminder-snoozed', data: { ...origin, until, reason } } };
    }
    case 'pass':
      return next === undefined
        ? { refusal: refuse('nobody-else') }
        : { event: { type: 'turn-passed', data: { ...origin, from: person, to: next } } };
    case 'start':
      return { refusal: refuse('button-unknown') };
    default:
      return assertNever(action);
  }
}

function formatChoice(
  { config }: RequestContext,
  { ids, today }: ReminderState,
  { name }: Identity,
  event: NewEvent,
): string {
  const application = `*${ids.reminder}*`;
  switch (event.type) {
    case 'rehearsal-planned':
      return `${quoteText(name)} planned the rehearsal of ${application} for ${formatDay(event.data.on, today)}. A reminder comes on that day.`;
    case 'reminder-snoozed':
      return `${quoteText(name)} snoozed the reminders of ${application} until ${formatDay(event.data.until, today)}: ${quoteText(event.data.reason)}`;
    case 'turn-passed':
      return `${formatMention(config, event.data.to)}, the rehearsal of ${application} is yours now: ${quoteText(name)} passed it on.`;
    default:
      return '';
  }
}

/** Below the newest reminder of the application. What was chosen counts, whether Slack takes this or not. */
async function postToThread(
  { config, slack }: RequestContext,
  { history }: ReminderState,
  text: string,
): Promise<void> {
  const message = history.reminders.sent.findLast((reminder) => reminder.message !== undefined)?.message;
  const result = await slack.postMessage(
    message?.channel ?? config.slack.channel,
    { text, blocks: [] },
    { thread: message?.ts },
  );
  if (!result.ok) console.error(`not told in the thread: ${escapeEntities(JSON.stringify(result.failure))}`);
}

export const reminderModals: FeatureModalLookup = (name) => {
  const action = parseReminderAction(name);
  return (
    action && {
      open: async (context, { user, reminder }, now_ms) => {
        if (reminder === undefined) return renderRefusalModal(refuse('button-unknown'));
        const modal = await openReminderModal(context, action, { user, reminder }, now_ms);
        return modal ?? formatCommand('drill', reminder.reminder);
      },
      submit: (context, payload, now_ms) => submitReminder(context, action, payload, now_ms),
    }
  );
};
