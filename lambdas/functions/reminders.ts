import { isInQuietHours, toLocalTime } from '../../core/base/calendar.ts';
import { mergeAwayGroups } from '../../core/reminders/away-groups.ts';
import { MAX_REMINDERS_PER_MESSAGE, type ReminderContent } from '../../core/reminders/reminder-message.ts';
import { findDueReminder, mayRemindOn, takeMostUrgentReminders } from '../../core/reminders/round.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { createLedger } from '../ledger/ledger.ts';
import { emitNotReadyMetric } from '../readiness/not-ready-metric.ts';
import { assignRemindersToActivePeople } from '../reminders/people.ts';
import { loadRehearsalHistory, type RehearsalHistory } from '../reminders/rehearsal-history.ts';
import { type ReminderDependencies, reserveReminder, sendReminders } from '../reminders/send.ts';
import { connectSlack } from '../slack/connect.ts';

/**
 * Runs every hour, and reminds people of due drills and of long-open issues. If one application fails, the others
 * continue. Its reminder stays due, and the alarm on function errors reports the failure.
 */
export async function handler(): Promise<void> {
  setUserAgentTag('reminders');
  const env = readEnvironment();
  const ledger = createLedger(env);
  // Here and not in the run of readiness, which an operation postpones.
  await emitNotReadyMetric({ config, environment: env, ledger });

  const now_ms = Date.now();
  const { day: today, time } = toLocalTime(now_ms, config.drills.timeZone);
  if (isInQuietHours(config.drills.quietHours, time)) return;

  const names = Object.keys(config.applications);
  const { values: ownHistories, failures } = await settleAll(
    names.map((name) => loadRehearsalHistory({ config, ledger }, name, today)),
  );
  const histories = mergeAwayGroups(config, ownHistories, today);
  const dueReminders = histories
    .flatMap((history) => findDueReminder(config, history, today) ?? [])
    .filter((reminder) => mayRemindOn(reminder, today));

  if (dueReminders.length > 0) {
    const slack = await connectSlack(env, config, { retries: 0 });
    const deps: ReminderDependencies = { config, ledger, slack, today };
    const now = new Date(now_ms).toISOString();
    const assignments = await assignRemindersToActivePeople(
      deps,
      takeMostUrgentReminders(dueReminders, MAX_REMINDERS_PER_MESSAGE),
      histories,
      now,
    );

    const reservations = await settleAll(
      assignments.flatMap((assignment) => {
        const history = histories.find(({ application }) => application === assignment.application);
        return history === undefined ? [] : [reserveReminder(deps, history, toReminderContent(assignment, history))];
      }),
    );
    const reminders = reservations.values.filter((reminder) => reminder !== undefined);

    const sendResults = await settleAll(
      reminders.length === 0 ? [] : [sendReminders(deps, reminders, dueReminders.length - assignments.length)],
    );
    failures.push(...reservations.failures, ...sendResults.failures);
  }

  if (failures.length > 0) throw new AggregateError(failures, failures.map(String).join('; '));
}

const toReminderContent = (
  assignment: Omit<ReminderContent, 'lastPassedDrill' | 'lastRecoveryText' | 'openFindingCount'>,
  history: RehearsalHistory,
): ReminderContent => {
  const { lastPassedDrill, lastRecoveryText, openFindingCount } = history;
  return { ...assignment, lastPassedDrill, lastRecoveryText, openFindingCount };
};

async function settleAll<T>(
  promises: readonly Promise<T>[],
): Promise<{ readonly values: readonly T[]; readonly failures: unknown[] }> {
  const results = await Promise.allSettled(promises);
  return {
    values: results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])),
    failures: results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : [])),
  };
}
