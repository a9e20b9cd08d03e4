import type { ApplicationConfig, ServiceConfig } from '../../base/config/schema.ts';
import { keepsOldWriterRunning } from '../../data/kinds.ts';
import type { Operation } from '../../operation/operation.ts';
import { findServiceStartStep } from '../../plan/capacity/capacity-calls.ts';
import type { Plan } from '../../plan/plan.ts';
import { canTargetWriteToOldDatabase } from '../../plan/switches.ts';
import { getApprovedApp } from '../../plan/terms.ts';

export const isWriterMoved = ({ steps }: Operation): boolean => steps.get('promote-database')?.status === 'done';

/** Returns whether the writer has moved, or AWS has accepted the promotion of a replica, which no one can cancel. */
export function isWriterLeaving({ plan, steps }: Operation): boolean {
  const { status, acts = [] } = steps.get('promote-database') ?? {};
  const isAccepted = acts.some(({ act, acceptedAt }) => act.kind === 'move-writer' && acceptedAt !== undefined);
  return status === 'done' || (keepsOldWriterRunning(plan) && isAccepted);
}

/** Returns whether `scale-out` leaves the start to `set-switches`. A later round's facts cannot take that back. */
export const isOpenedAfterSwitches = ({ facts, rounds }: Operation): boolean =>
  facts.opensAfterSwitches === true || rounds.some((round) => round.facts.opensAfterSwitches);

/**
 * Returns whether `set-switches` has taken the target's capacity over from `scale-out`, to replace all its tasks. It
 * does so for a lost home too, whose database may wake before a switch has moved.
 */
export function isTargetRestarted(operation: Operation): boolean {
  const { plan, steps } = operation;
  const app = getApprovedApp(operation);
  if (app === undefined || !canTargetWriteToOldDatabase(app, plan) || !isWriterLeaving(operation)) return false;
  // Do not restart if the writer and the `switches` entries had both moved already, because the tasks may be serving
  // users.
  return (
    plan.database.method !== 'adopt' ||
    isOpenedAfterSwitches(operation) ||
    steps.get('set-switches')?.acts.some(({ act }) => act.kind !== 'register-proxy') === true ||
    steps
      .get('fence')
      ?.acts.some(({ act, change }) => change?.region === plan.to || act.kind === 'ask-to-stop-writes') === true
  );
}

/** Returns the services that `set-switches` restarts. The others start after it. */
export const listRestartedServices = (plan: Plan, { services }: ApplicationConfig): readonly ServiceConfig[] =>
  services.filter((service) => findServiceStartStep(service, plan) === 'scale-out');

/** Returns whether the target's tasks start only when their database takes writes, and not during its promotion. */
export const shouldStartAfterPromotion = ({ restartTasks, verify }: ApplicationConfig): boolean =>
  restartTasks === true || verify.needsWriter === true;
