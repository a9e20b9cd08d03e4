import type { ApplicationConfig, ServiceConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { canRestartService } from '../../compute/kinds.ts';
import { restartsTasks } from '../../config/task-restart.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { NO_DATABASE_REASON } from '../../data/none/rules.ts';
import { listComputeCalls } from '../../plan/capacity/capacity-calls.ts';
import type { PlanWithFacts } from '../../plan/plan.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

/** Returns what people must restart themselves, or undefined if Muster can restart all these services. */
export function formatManualRestart(services: readonly ServiceConfig[]): string | undefined {
  const names = services.filter((service) => !canRestartService(service)).map(({ name }) => name);
  return names.length === 0
    ? undefined
    : `Muster cannot restart ${names.join(', ')}: do it yourself after the promotion, or old database connections may hang`;
}

/**
 * Returns whether traffic moves only after the restart. By default that holds while the old region can serve users
 * through the new writer. Users who are down, or in the target already, gain nothing by waiting, so the step then only
 * starts the deployments.
 */
export const isRestartAwaited = (app: ApplicationConfig, { facts, plan }: PlanWithFacts): boolean =>
  app.restartTasks !== undefined ||
  (plan.database.method === 'switchover' &&
    facts.verdict === 'healthy' &&
    plan.oneRegion === undefined &&
    !servesBoth(app));

export const restartTasks: StepDefinition<'restart-tasks'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['restart-tasks'],
  id: 'restart-tasks',
  comment: 'Replaces tasks that may have connections to a writer that is gone.',
  side: 'to',
  permissions: ['replace-tasks:to', 'restart-for-partners:to'],
  describe: (plan, app) => {
    if (!restartsTasks(app)) return describeUnneededStep('switched off in muster.yaml (restartTasks)');
    if (getMoveRules(plan).oldDatabaseAfterMove === 'unchanged') return describeUnneededStep(NO_DATABASE_REASON);
    if (app.services.length === 0) return describeUnneededStep('the application has no services');
    const note = formatManualRestart(app.services) ?? 'only tasks older than the promotion';
    return describeReversibleStep(plan.to, listComputeCalls(app.services, 'restart'), note);
  },
};
