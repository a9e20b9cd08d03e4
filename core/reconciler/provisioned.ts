import type { ApplicationConfig, ServiceConfig } from '../base/config/schema.ts';
import { isSameResource } from '../base/resources.ts';
import { isAdjustmentDue } from '../operation/adjustment-due.ts';
import { findFenceHolder } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { listAllActs } from '../operation/undo.ts';
import { listServicesToFence } from '../plan/capacity/capacity-calls.ts';
import { isMove } from '../plan/plan.ts';
import { isTargetRestarted } from '../steps/set-switches/restart.ts';

/** The reconciler restores 150 functions a minute. */
const RESTORE_TIME_MS = 5 * 60_000;

/** Returns the latest time at which a move, or the reconciler after it, may have started a function. */
function findLastStart_ms(operations: readonly Operation[]): number {
  const records = operations
    .filter(({ plan }) => isMove(plan))
    .flatMap((move) => [
      ...(['prewarm', 'scale-out'] as const).flatMap((step) => move.steps.get(step)?.acts ?? []),
      ...move.notes.filter(({ note }) => note.kind === 'capacity-reached'),
      ...[move.ended, move.rollback, move.home.restoration, move.home.restarted, move.home.scaledIn],
    ]);
  return Math.max(0, ...records.flatMap((record) => (record === undefined ? [] : Date.parse(record.at))));
}

const findOpenMove = (operations: readonly Operation[]): Operation | undefined =>
  operations.find(({ ended, plan }) => ended === undefined && isMove(plan));

/** Returns whether a running move may yet stop functions in the region. A restore beside a stop could lose the tag. */
function mayStopIn(move: Operation, region: string): boolean {
  const lastStart = isTargetRestarted(move) ? 'set-switches' : 'scale-out';
  return move.plan.to !== region || move.abort !== undefined || move.steps.get(lastStart)?.status !== 'done';
}

/** Returns the time of the start after which the service's provisioned concurrency is due, or undefined if it is not. Pure. */
export function findDueRestore_ms(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  { service, region }: { readonly service: ServiceConfig; readonly region: string },
  now_ms: number,
): number | undefined {
  const wasChanged = newestFirst
    .flatMap(listAllActs)
    .some(({ change }) => change?.region === region && isSameResource(change.resource, service));
  const [openMove, fenceHolder] = [findOpenMove(newestFirst), findFenceHolder(newestFirst)];
  const isFenced = fenceHolder?.plan.from === region && listServicesToFence(fenceHolder.plan, app).includes(service);
  if (!wasChanged || isFenced || (openMove !== undefined && mayStopIn(openMove, region))) return undefined;

  const start_ms = findLastStart_ms(newestFirst);
  return isAdjustmentDue(start_ms, undefined, now_ms) ? start_ms : undefined;
}

/** Returns whether the reconciler has not had the time to restore provisioned concurrency. Pure. */
export const mayRestoreBePending = (operations: readonly Operation[], now_ms: number): boolean =>
  findOpenMove(operations) !== undefined || now_ms - findLastStart_ms(operations) < RESTORE_TIME_MS;
