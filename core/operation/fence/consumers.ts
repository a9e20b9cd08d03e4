import type { ApplicationConfig } from '../../base/config/schema.ts';
import { getSide } from '../../base/side.ts';
import { type FenceObservation, isWorkerMissing } from '../../events/fence.ts';
import { areUsersDown } from '../../plan/placement/user-state.ts';
import { isRescueMove } from '../entrances.ts';
import type { Operation } from '../operation.ts';
import { findPlannedStop } from '../planned-stop.ts';
import { listUserObservations } from '../users.ts';
import { secondsSince } from '../waiting.ts';
import type { FenceChange } from './decide.ts';

/** The time for the jobs that a mapping has received just before it was disabled. */
const LAST_JOBS_S = 5;

/**
 * Returns the mappings that a planned stop must see disabled before it stops any service. A mapping goes on receiving
 * jobs for a stopped function, and each receive counts towards the dead-letter queue. Empty unless users are served
 * meanwhile. Pure.
 */
export function listPollingConsumers(
  { workers }: FenceObservation,
  changes: readonly FenceChange[],
  app: ApplicationConfig,
  operation: Operation,
  now_ms: number,
): FenceObservation['workers'] {
  const areUsersWaiting =
    isRescueMove(operation) ||
    findPlannedStop(operation) !== undefined ||
    areUsersDown(listUserObservations(operation).at(-1));
  if (areUsersWaiting) return [];

  const side = getSide(app, operation.plan.from);
  const functionsToStop = app.services
    .filter(({ name }) => changes.some(({ action }) => action.part === 'services' && action.service === name))
    .flatMap(({ [side]: place }) => ('functions' in place ? place.functions : []));
  if (functionsToStop.length === 0) return [];

  return workers.filter(({ worker, result }) => {
    if (!result.ok) return worker.kind === 'event-source-mapping' && !isWorkerMissing(result);
    const { consumer, state } = result.value;
    if (consumer === undefined || !functionsToStop.includes(consumer.name)) return false;
    return (
      state !== 'disabled' ||
      (consumer.changedAt !== undefined && secondsSince(consumer.changedAt, now_ms) < LAST_JOBS_S)
    );
  });
}
