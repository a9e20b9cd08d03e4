import { addDays, type Day, formatDay } from '../base/calendar.ts';
import type { Config } from '../base/config/schema.ts';
import type { ReminderIds } from '../slack/inbound.ts';
import { renderReasonInput } from '../slack/messages/inputs.ts';
import { renderModalView } from '../slack/messages/view.ts';
import { type ModalView, type Option, plainText, quotePerson, quoteText, section } from '../wording/block-kit.ts';
import type { NextRehearsal } from './due.ts';
import type { Postponement } from './fold.ts';

/** The application's current reminder state, for a dialog. It may be newer than the reminder whose button was pressed. */
export interface ReminderModalState {
  readonly ids: ReminderIds;
  readonly rehearsal: NextRehearsal;
  readonly postponement: Postponement | undefined;
  readonly currentPerson: string | null;
  readonly nextPerson: string | undefined;
  readonly today: Day;
}

const formatName = ({ people }: Config, personId: string): string => quoteText(people[personId]?.name ?? personId, 80);

function formatCurrentSchedule(config: Config, { ids, rehearsal, postponement, today }: ReminderModalState): string {
  const subjectText =
    ids.group === undefined
      ? `The drill of *${ids.reminder}* ${rehearsal.dueOn < today ? 'was' : 'is'} due ${formatDay(rehearsal.dueOn, today)}.`
      : `This reminder is about the group *${ids.group}*.`;
  if (postponement === undefined || postponement.remindOn <= today) return subjectText;
  const drillText = ids.group === undefined ? 'it' : `the drill of *${ids.reminder}*`;
  const verb = postponement.kind === 'planned' ? `planned ${drillText} for` : 'snoozed its reminders until';
  const reasonText = postponement.reason === '' ? '' : ` (${quotePerson(postponement.reason)})`;
  return `${subjectText} ${formatName(config, postponement.by)} ${verb} ${formatDay(postponement.remindOn, today)}${reasonText}. What you choose here replaces that.`;
}

/**
 * Returns the range of days in which a drill can be scheduled: from today until 30 days after the due date or today,
 * whichever is later.
 */
export const getPlannableRange = (
  { dueOn }: Pick<NextRehearsal, 'dueOn'>,
  today: Day,
): readonly [first: Day, last: Day] => [today, addDays(dueOn > today ? dueOn : today, 30)];

export const renderScheduleModal = (config: Config, state: ReminderModalState): ModalView =>
  renderModalView(
    'reminder-schedule',
    state.ids,
    'Schedule a drill',
    [
      section(
        `${formatCurrentSchedule(config, state)}\nOn that day Muster reminds you to start it. It does not start by itself.`,
      ),
      {
        type: 'input',
        block_id: 'day',
        label: plainText('Day', 75),
        element: { type: 'datepicker', action_id: 'value', initial_date: addDays(state.today, 1) },
      },
    ],
    'Schedule',
  );

const SNOOZE_OPTIONS = { '1': '1 day', '7': '1 week' } as const;
export const isSnoozeOption = (days: string): days is keyof typeof SNOOZE_OPTIONS =>
  Object.hasOwn(SNOOZE_OPTIONS, days);

export function renderSnoozeModal(config: Config, state: ReminderModalState): ModalView {
  const options = Object.entries(SNOOZE_OPTIONS).map(
    ([value, label]): Option => ({ text: plainText(label, 75), value }),
  );
  const element = { type: 'radio_buttons', action_id: 'value', options } as const;
  const [initialOption] = options;
  return renderModalView(
    'reminder-snooze',
    state.ids,
    'Snooze',
    [
      section(formatCurrentSchedule(config, state)),
      {
        type: 'input',
        block_id: 'days',
        label: plainText('For how long?', 75),
        element: initialOption === undefined ? element : { ...element, initial_option: initialOption },
      },
      renderReasonInput(),
    ],
    'Snooze',
  );
}

export function renderPassTurnModal(
  config: Config,
  state: ReminderModalState & { readonly nextPerson: string },
): ModalView {
  const turnText =
    state.currentPerson === null
      ? 'No one has the turn now.'
      : `It is the turn of ${formatName(config, state.currentPerson)}.`;
  const text = `${formatCurrentSchedule(config, state)}\n${turnText} *${formatName(config, state.nextPerson)}* is next. Muster tells them.`;
  return renderModalView('reminder-pass', state.ids, 'Pass to next', [section(text)], 'Pass');
}
