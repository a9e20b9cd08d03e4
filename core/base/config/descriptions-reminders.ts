/** The section of descriptions.ts about reminders to rehearse. */
export const REMINDER_DESCRIPTIONS = {
  description: 'When Muster reminds people to rehearse: before the day, on it, and weekly afterwards.',
  keys: {
    every_days: 'Days from a rehearsal that passed to the next one. At most 1000. 0: no reminders.',
    remind_days: 'Days before the date on which reminders are sent. At most 5 values.',
    rota: 'Keys of `people` who take turns. Default: the approvers. Muster skips people who have left Slack, and says so.',
    timeZone: 'An IANA time zone for days and quiet hours, such as `Europe/Lisbon`.',
    'quietHours.from': 'Start of the hours without reminders.',
    'quietHours.to':
      'End of the hours without reminders. The same time as `from` means no quiet hours. At least two hours of the day must remain.',
  },
  containerKeys: {
    quietHours: 'The hours without reminders.',
  },
};
