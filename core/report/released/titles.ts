import { getStepRules, type StepId } from '../../base/step-rules.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { getRunMode } from '../../plan/live-drill.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import { isMove, type Plan } from '../../plan/plan.ts';
import type { HasTerms } from '../../plan/terms.ts';

// Frozen: the hashes of stored reports cover these words (report.ts).

export const formatPlanTitle = (plan: Plan): string =>
  `${getOperationKindTitle(plan)} of ${plan.application} ${isMove(plan) ? `from ${plan.from} to ${plan.to}` : `in ${plan.to}`}`;

export function getOperationKindTitle(plan: Plan): string {
  const titles: Readonly<Record<string, string>> = {
    'self-test': 'self-test',
    unfence: 'REAL end of the fence',
    drill: 'REHEARSAL (no users are moved)',
  };
  return titles[plan.kind] ?? `${getRunMode(plan) === 'live drill' ? 'LIVE DRILL' : 'REAL'} ${plan.kind}`;
}

const REPLICA_METHOD_TITLES: Readonly<Record<string, string>> = {
  switchover: 'Promote the replica (planned)',
  detach: 'Promote the replica by force',
};

export const hasOwnMethodTitle = (plan: Plan): boolean => getMoveRules(plan).methodTitle !== null;

export const formatMethodTitle = (plan: Plan): string =>
  (hasOwnMethodTitle(plan) ? REPLICA_METHOD_TITLES : METHOD_TITLES)[plan.database.method] ?? '';

const METHOD_TITLES: Readonly<Record<string, string>> = {
  switchover: 'Switchover (planned)',
  failover: 'Failover by force',
  detach: 'Detach the standby',
  adopt: 'Adopt: the writer is already there or on its way',
  none: 'No database',
};

export function getStepTitle(step: StepId, operation?: OperationWithPlan): string {
  const { ownStepPoint } = getStepRules(step);
  return (
    (ownStepPoint && operation && findOwnStep(ownStepPoint, operation.request.terms.app, operation.plan)?.title) ??
    STEP_TITLES[step] ??
    step
  );
}

type OperationWithPlan = HasTerms & { readonly plan: Plan };

const STEP_TITLES: Readonly<Partial<Record<StepId, string>>> = {
  'await-sync': 'Wait until home is in step',
  'check-buckets': 'Check S3 replication',
  'check-database': 'Check the database',
  'check-tables': 'Check the DynamoDB replicas',
  'clean-up': 'Clean up',
  close: 'Close',
  confirm: 'Confirm the message',
  'delete-stale': 'Delete the old database',
  'early-traffic': 'Lead users early',
  fence: 'Fence the old region',
  'health-checks': 'Ask the standby ten times',
  isolate: 'Cut the standby off from home',
  'lift-fence': 'Open the load balancer',
  'own-capacity': 'Own step: capacity',
  'own-ready': 'Own step: ready',
  'own-served': 'Own step: served',
  preflight: 'Check that the plan still holds',
  prewarm: 'Pre-warm the standby',
  'promote-caches': 'Promote the caches',
  'promote-database': 'Promote the database',
  'read-approval': 'Read the votes',
  'recreate-home': 'Make home’s database again',
  report: 'Write the report',
  'request-approval': 'Ask for approval',
  'rescue-snapshot': 'Keep the rescue snapshot',
  'restart-tasks': 'Restart the tasks',
  'restore-infrastructure-code': 'Restore the infrastructure code',
  'scale-out': 'Scale out',
  'scale-test': 'Start a share of the capacity',
  'set-switches': 'Set the switches',
  'smoke-tests': 'Run the smoke tests',
  'snapshot-stale': 'Keep the old database',
  'stop-writes': 'Stop writes in the old region',
  'switch-listener': 'Open the standby load balancer',
  'switch-traffic': 'Move the traffic',
  'switch-workers': 'Start the workers',
  'test-record': 'Point a test name to the standby',
  unfence: 'End the fence of home',
  verify: 'Verify from outside',
};
