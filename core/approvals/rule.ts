import type { ApprovalConfig } from '../base/config/schema.ts';
import { getDatabaseDeletion } from '../data/rebuild.ts';
import type { ApprovalRound } from '../operation/folds/rounds.ts';
import type { Operation } from '../operation/operation.ts';
import type { HasTerms } from '../plan/terms.ts';
import { isSafeUnfence } from '../plan/two-writers.ts';

/**
 * Returns the approval rule of a round, by default the newest round. Normally this is the rule stored when the
 * operation was drafted. Other rules apply to a plan that deletes a database, chooses between two databases, or
 * unfences a home that is the only writer.
 */
export function getApprovalRule(
  { plan, request: { terms }, rounds = [] }: Pick<Operation, 'plan'> & HasTerms & Partial<Pick<Operation, 'rounds'>>,
  round: Pick<ApprovalRound, 'plan'> | undefined = rounds.at(-1),
): ApprovalConfig {
  const roundPlan = round?.plan ?? plan;
  const { rule } = terms;
  // If the terms have no deletion rule, require at least two approvers besides the requester.
  const { deletion: deletionRule = { ...rule, people: Math.max(rule.people, 2), requesterCounts: false } } = terms;
  if (getDatabaseDeletion(roundPlan) !== undefined) return deletionRule;

  if (roundPlan.database.choice !== undefined) {
    // Choosing which database to keep needs two people, unless the application has only one approver.
    const { alone_after_minutes: _, ...ruleWithoutSolo } = rule;
    const needsSecond = rule.people < 2 && terms.approvers.length > 1;
    return needsSecond ? { ...ruleWithoutSolo, people: 2, requesterCounts: true } : ruleWithoutSolo;
  }

  return isSafeUnfence(roundPlan) ? { ...rule, people: 1, requesterCounts: true } : rule;
}

/** Returns a warning if one person alone can move the application, or undefined if at least two are needed. */
export const formatSingleApproverWarning = (rule: ApprovalConfig): string | undefined =>
  rule.people > 1
    ? undefined
    : `ONE PERSON DECIDES ALONE: approvals in muster.yaml require only 1 person${rule.requesterCounts ? ', and the requester counts' : ''}. No second person would notice a mistake or a stolen account.`;
