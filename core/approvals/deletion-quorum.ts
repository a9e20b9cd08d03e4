import { type Refusal, refuse } from '../base/refusals.ts';
import type { Plan } from '../plan/plan.ts';
import type { Terms } from '../plan/terms.ts';

/** Returns a refusal if the plan will ask for a deletion that its approvers could never complete. */
export function checkDeletionQuorum(
  { application, database, kind }: Plan,
  { approvers, deletion }: Terms,
  requester: string,
): Refusal | undefined {
  if (deletion === undefined || database.rebuild?.stale == null) return undefined;
  const ableCount = approvers.filter(({ id }) => deletion.requesterCounts || id !== requester).length;
  return ableCount >= deletion.people
    ? undefined
    : refuse('deletion-lacks-approvers', {
        application,
        command: kind,
        able: String(ableCount),
        needed: String(deletion.people),
      });
}
