import { getMoveRules } from '../../data/kinds.ts';
import type { EventData } from '../../events/events.ts';
import type { Plan } from '../../plan/plan.ts';
import type { NoReturn } from './abort.ts';

/**
 * Returns a point of no return if the writer is in the target region, no matter who moved it. Uses the latest
 * observation of the database or, if there is none, the writer that the plan adopted.
 */
export function findObservedNoReturn({
  plan,
  database,
  request: { draftedAt },
}: {
  readonly plan: Plan;
  /** Where the writer was according to AWS's last answer. */
  readonly database: (Pick<EventData['database-observed'], 'writer'> & { readonly at: string }) | undefined;
  readonly request: { readonly draftedAt: string };
}): NoReturn | undefined {
  if (getMoveRules(plan).decidingStep !== 'promote-database') return undefined;
  const act = { kind: 'writer-seen', region: plan.to } as const;
  if (database !== undefined && database.writer !== null) {
    return database.writer === plan.to ? { how: 'seen', act, at: database.at } : undefined;
  }
  const { method, writerArn, targetArn } = plan.database;
  return method === 'adopt' && writerArn === targetArn ? { how: 'seen', act, at: draftedAt } : undefined;
}
