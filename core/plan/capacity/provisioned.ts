import { needsWritesStopped } from '../../data/kinds.ts';
import type { EarlierEvidence } from '../assessment/assessment.ts';
import type { Plan } from '../plan.ts';

/**
 * Returns the warning of a move that stops functions with provisioned concurrency. CloudFormation fails to update an alias
 * whose configuration is gone (aws/aws-cdk, issue 29992).
 */
export function findDeploymentWarning(plan: Plan, earlier: EarlierEvidence | undefined): string | undefined {
  if (!earlier?.provisionedRegions?.includes(plan.from)) return undefined;

  const isStopped =
    plan.forced || plan.oneRegion !== undefined || plan.database.choice !== undefined || needsWritesStopped(plan);
  return isStopped
    ? `Aliases with provisioned concurrency cannot be deployed in ${plan.from} while it is stopped, so deploy ${plan.to} first`
    : undefined;
}
