import type { ApplicationConfig } from '../base/config/schema.ts';
import { isSameResource } from '../base/resources.ts';
import { findIntentHolder, isFencing } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { findBake } from '../slack/bake.ts';

/**
 * Returns the standby services that the last move stopped, and whose auto scaling Muster will resume. Workers resume
 * with the next promote. Other services resume when the fence is lifted or `bake_minutes` have passed. Pure.
 */
export function listServicesSuspendedByMuster(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
): readonly string[] {
  const move = findIntentHolder(newestFirst);
  if (move?.plan.from !== app.standby) return [];
  const isRestartPending =
    move.home.scaledIn === undefined &&
    (move.ended === undefined || isFencing(move) || findBake(newestFirst, app) !== undefined);
  const acts = [...[...move.steps.values()].flatMap((step) => step.acts), ...move.home.fenceActs];
  return app.services
    .filter((service) => isRestartPending || isWorkerService(service))
    .filter((service) =>
      acts.some(({ change }) => change?.region === app.standby && isSameResource(change.resource, service)),
    )
    .map(({ name }) => name);
}
