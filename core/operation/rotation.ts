import type { Dials } from '../aws/dials.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import type { StepId } from '../base/step-rules.ts';
import { getRunMode } from '../plan/live-drill.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { hasReachedGoal } from './goal-state.ts';
import { findIntentHolder, isSuccessfulMove } from './intent.ts';
import type { Operation } from './operation.ts';

const hasActed = ({ steps }: Operation, step: StepId): boolean => (steps.get(step)?.acts.length ?? 0) > 0;

/**
 * Returns whether a take-out or put-back has taken the standby out of rotation or put it back, or found that already
 * done. Its capacity changes are not rolled back after that.
 */
export const hasSetRotation = (operation: Operation): boolean =>
  operation.notes.some(({ note }) => note.kind === 'rotation-set') ||
  (operation.plan.rotation !== undefined && operation.noReturn !== undefined);

/** Returns whether the standby was put back, and the application then failed its last check. */
export const isPutBackUnconfirmed = ({ plan, steps }: Operation): boolean =>
  plan.rotation?.isOut === false && steps.get('set-rotation')?.outcome === 'unconfirmed';

/**
 * Returns the newest take-out if no put-back has followed it. The routing setting in AWS remains the source of truth,
 * because people may have changed it by hand. Pure.
 */
export function findStandingTakeOut(newestFirst: readonly Operation[]): Operation | undefined {
  const newest = newestFirst.find(hasSetRotation);
  return newest?.plan.rotation?.isOut ? newest : undefined;
}

/** Returns whether the newest move of the record sets has led all users to the standby. Pure. */
export function areUsersPromoted(newestFirst: readonly Operation[]): boolean {
  const hasMovedUsers = (move: Operation): boolean =>
    isSuccessfulMove(move) ||
    hasReachedGoal(move, 'switch-traffic') ||
    // A failback counts from its first traffic change, because home may have users from then on.
    (!isMoveFromHome(move.plan) && hasActed(move, 'switch-traffic'));
  const move = newestFirst.find(hasMovedUsers);
  return move !== undefined && isMoveFromHome(move.plan);
}

/**
 * Returns the put-back or failback that made both regions serve again, and when its `bake_minutes` end. Undefined if a
 * newer operation has changed that. Pure.
 */
export function findReturnToBothRegions(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
): { readonly operation: Operation; readonly bakeEnd_ms: number } | undefined {
  const intentHolder = findIntentHolder(newestFirst);
  const operation = newestFirst.find((candidate) => candidate === intentHolder || hasSetRotation(candidate));
  if (!servesBoth(app) || operation?.ended === undefined) return undefined;
  // A put-back whose last check has failed is in force all the same.
  if (operation.ended.outcome !== 'succeeded' && !isPutBackUnconfirmed(operation)) return undefined;
  if (operation.plan.rotation?.isOut || isMoveFromHome(operation.plan)) return undefined;
  return { operation, bakeEnd_ms: Date.parse(operation.ended.at) + app.bake_minutes * 60_000 };
}

/**
 * Returns whether Muster may have scaled one region up to serve all users. The sum of both regions' counts then
 * overstates the load. Pure.
 */
export function hasRaisedCounts(newestFirst: readonly Operation[], app: ApplicationConfig, now_ms: number): boolean {
  const [newest] = newestFirst;
  if (newest !== undefined && newest.ended === undefined && getRunMode(newest.plan) !== 'rehearsal') return true;
  const intentHolder = findIntentHolder(newestFirst);
  if (intentHolder === undefined && !newestFirst.some(hasSetRotation)) return false;
  return now_ms < (findReturnToBothRegions(newestFirst, app)?.bakeEnd_ms ?? Number.POSITIVE_INFINITY);
}

/**
 * Returns the original Global Accelerator traffic dials, as the step first recorded them. A retry records them again,
 * possibly with one dial already changed.
 */
const findDialsBefore = ({ steps }: Operation, step: StepId): Dials | undefined =>
  steps.get(step)?.acts.find(({ change }) => change?.dialsBefore !== undefined)?.change?.dialsBefore;

/**
 * Returns the traffic dials from before this take-out or after this put-back, when both regions were serving. Undefined
 * if the operation changed no dial.
 */
export function findDialsOfRotation(operation: Operation): Dials | undefined {
  const { rotation } = operation.plan;
  const dialsBefore = findDialsBefore(operation, 'set-rotation');
  return dialsBefore && (rotation?.isOut ? dialsBefore : rotation?.dials);
}

/** Returns the traffic dials from before this promote, or undefined if the promote did not set home's dial to 0. */
export function findDialsBeforePromote(operation: Operation): Dials | undefined {
  const dialsBefore = findDialsBefore(operation, 'switch-traffic');
  return isMoveFromHome(operation.plan) && dialsBefore?.[operation.plan.from] ? dialsBefore : undefined;
}
