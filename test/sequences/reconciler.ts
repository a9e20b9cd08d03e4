import { getLastHomeVerdict } from '../../core/operation/folds/lost-region.ts';
import { isFencing } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getCurrentUserObservation } from '../../core/operation/users.ts';
import { isAwaitingResumption } from '../../core/runner/resume.ts';
import { HOME } from '../core/fixture.ts';
import { getNow_ms, readOperation, record, STREAMS } from './ledger.ts';
import { observeFenceState, observeUsers } from './observations.ts';
import { isHomeWriting, stopTasks, type World } from './world.ts';

const by = 'muster:reconciler';
/** A ledger that stays silent for much longer counts as an interruption of Muster. */
const HEARTBEAT_MS = 45_000;

/** Models one run of the reconciler, which records what has changed and keeps home fenced. */
export function reconcile(world: World): void {
  const operation = readOperation(world);
  world.wroteUntilLastCheck_s = world.wroteUntil_s;
  world.wasActiveAtLastCheck = world.home !== 'lost' && isHomeWriting(world);
  if (world.home !== 'lost' && world.effect === undefined) world.hasWrittenInSilence = false;

  recordPlacement(world, operation);
  if (isFencing(operation)) enforceFence(world, operation);

  const lastEventAt = world.streams.get(STREAMS.op)?.at(-1)?.event.at ?? '';
  if (getNow_ms(world) - Date.parse(lastEventAt) > HEARTBEAT_MS)
    record(world, { type: 'reconciler-ran', by, data: {} });
}

function recordPlacement(world: World, operation: Operation): void {
  const isLost = world.home === 'lost';
  if (!operation.plan.forced && isLost !== (operation.lostRegion !== undefined))
    record(world, { type: 'region-observed', by, data: { region: HOME, isLost } });
  if (operation.plan.forced && world.home !== getLastHomeVerdict(operation))
    record(world, { type: 'home-observed', by, data: { verdict: world.home, says: '' } });

  const users = observeUsers(world);
  if (getCurrentUserObservation(operation)?.canWrite !== users.canWrite)
    record(world, { type: 'users-observed', by, data: users });
  if (isAwaitingResumption(operation, getNow_ms(world)))
    record(world, { type: 'reconciler-ran', by, data: { observedAt: users.at } });
}

function enforceFence(world: World, operation: Operation): void {
  const fence = observeFenceState(world);
  const hasFailedStop = (fence === 'draining' && world.homeApis === 'refusing') || undefined;
  if (fence !== 'unreachable') world.hasRefusedFence = hasFailedStop === true;
  if (fence === 'draining' && !hasFailedStop) {
    stopTasks(world);
    world.jobStopsAt_s = Math.min(world.jobStopsAt_s, world.now_s);
  }

  if (fence !== operation.home.fence?.fence || hasFailedStop !== operation.home.fence.hasFailedStop)
    record(world, {
      type: 'fence-observed',
      by,
      data: { fence, detail: '', atWork: [], ...(hasFailedStop && { hasFailedStop }) },
    });
}
