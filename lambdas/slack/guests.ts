import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import type { Slack } from './slack.ts';

/** The longest time that an unresponsive Slack lookup can delay a status or an abort. */
const LOOKUP_WAIT_MS = 1_500;

/** Returns the result of a lookup at Slack, or undefined if it is late. */
export const awaitLookup = <T>(lookup: Promise<T>): Promise<T | undefined> =>
  withWaitBudget<T | undefined>(startWaitBudget(LOOKUP_WAIT_MS), lookup, undefined);

/** Removes guests from the recipients of a direct message. Keeps an account if its lookup fails. */
export async function dropGuests(
  slack: Pick<Slack, 'readAccount'>,
  users: readonly string[],
): Promise<readonly string[]> {
  const accounts = await Promise.all(users.map((user) => awaitLookup(slack.readAccount(user))));
  return users.filter((_, index) => !(accounts[index]?.ok && accounts[index].value.isGuest));
}
