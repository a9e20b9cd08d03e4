import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isSameResource } from '../../base/resources.ts';
import { findIntentHolder, isFencing } from '../../engine/intent.ts';
import type { Operation } from '../../engine/operation.ts';
import { isWorkerService } from '../../plan/capacity-calls.ts';
import { findBake } from '../../slack/bake.ts';

/**
 * Returns the services in the standby that the last move has stopped, and whose scaling Muster will resume: that of
 * workers with the next promote, that of the others when the fence or the bake ends. Pure.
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
