import type { Config } from '../../core/base/config/schema.ts';
import {
  type ApplicationReminders,
  type AssignedReminder,
  assignReminders,
  type DueReminder,
} from '../../core/reminders/round.ts';
import type { Slack } from '../slack/slack.ts';

/** Assigns each reminder to a rota member who is still active in Slack. Looks up only the people who would be assigned. */
export async function assignRemindersToActivePeople(
  { config, slack }: { readonly config: Config; readonly slack: Slack },
  dueReminders: readonly DueReminder[],
  allApplications: readonly ApplicationReminders[],
  now: string,
): Promise<readonly AssignedReminder[]> {
  const hasLeftByPerson = new Map<string, boolean>();
  for (;;) {
    const departedPeople = new Set([...hasLeftByPerson].flatMap(([person, hasLeft]) => (hasLeft ? [person] : [])));
    const assignments = assignReminders(dueReminders, allApplications, config, departedPeople, now);
    const uncheckedPeople = new Set(
      assignments.flatMap(({ person }) => (person === null || hasLeftByPerson.has(person) ? [] : [person])),
    );
    if (uncheckedPeople.size === 0) return assignments;
    await Promise.all(
      [...uncheckedPeople].map(async (person) =>
        hasLeftByPerson.set(person, await hasLeftSlack(config, slack, person)),
      ),
    );
  }
}

/**
 * Returns whether all accounts of the person are deactivated or guests. If Slack does not say, the person counts as present,
 * because a needless mention does no harm.
 */
async function hasLeftSlack({ people }: Config, slack: Slack, person: string): Promise<boolean> {
  const accounts = people[person]?.slack ?? [];
  const results = await Promise.all(accounts.map((account) => slack.readAccount(account)));
  return results.every((result) => result.ok && (result.value.isDeactivated || result.value.isGuest));
}
