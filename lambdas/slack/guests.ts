import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import type { Slack } from './slack.ts';

/** A silent Slack delays a status or an abort by this much. */
const LOOKUP_WAIT_MS = 1_500;

/** Returns the result of a lookup at Slack, or undefined if it is late. */
export const awaitLookup = <T>(lookup: Promise<T>): Promise<T | undefined> =>
  withWaitBudget<T | undefined>(startWaitBudget(LOOKUP_WAIT_MS), lookup, undefined);

/** Returns the accounts that may get a direct message. An account stays if Slack does not say that it is a guest's. */
export async function dropGuests(
  slack: Pick<Slack, 'readAccount'>,
  users: readonly string[],
): Promise<readonly string[]> {
  const accounts = await Promise.all(users.map((user) => awaitLookup(slack.readAccount(user))));
  return users.filter((_, index) => !(accounts[index]?.ok && accounts[index].value.isGuest));
}
