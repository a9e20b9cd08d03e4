import type { Operation } from '../operation/operation.ts';
import { getCurrentUserObservation } from '../operation/users.ts';
import { formatFailedPages } from '../plan/health/smoke-tests.ts';
import type { ApplicationStatus } from './data.ts';

type Users = ApplicationStatus['users'];

/** Adds the smoke tests that keep a running rescue from calling home recovered. */
export function addPagesFailingAtHome(users: Users, runningOperation: Operation | undefined): Users {
  const failedPages = runningOperation && getCurrentUserObservation(runningOperation)?.failedPages;
  return failedPages ? { ...users, failedPages } : users;
}

/** Returns a clause about the smoke tests that a move saw fail, or undefined. The status itself sends none. */
export function describePageFailure({
  followUps,
  users,
}: Pick<ApplicationStatus, 'followUps' | 'users'>): string | undefined {
  if (users.failedPages !== undefined) return formatFailedPages(users.failedPages, 'fail');

  const task = followUps.find((followUp) => followUp.kind === 'smoke-test');
  return task && `${formatFailedPages(task.names, 'failed')} after its move to ${task.to}`;
}
