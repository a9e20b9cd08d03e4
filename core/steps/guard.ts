import type { FailedAdjustment } from '../aws/changes.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasTrafficPropagated } from '../engine/fence/lift.ts';
import { isFenceConfirmed } from '../engine/fence/observation.ts';
import { hasReachedGoal } from '../engine/goal-state.ts';
import { getIntent, isMoveUnderWay, isReplacingOldWriter, isSuccessfulMove } from '../engine/intent.ts';
import type { Operation } from '../engine/operation.ts';
import { secondsSince } from '../engine/waiting.ts';
import { CLOSED_CODE } from '../plan/closed.ts';
import {
  canWriteIfRoutedTo,
  getRegionPlacement,
  getUserAccess,
  isRegionLost,
  listPossibleUserRegions,
  type Placement,
} from '../plan/placement.ts';
import { getTrafficRules } from '../traffic/kinds.ts';
import { canOldRegionServeSafely } from './fence/stranded-users.ts';
import { getLatestFenceVerdict } from './fence/verdict.ts';
import { findInterruption } from './interruption.ts';
import { hasRecordSetsLeadingHome } from './switch-traffic/moved.ts';

/** A change that no person has just approved, by what it can do to users. */
export type GuardedChange = { readonly region: string } & (
  | { readonly kind: 'lower-capacity' }
  /** Lowers no count: it raises one, sets bounds, or opens a listener. */
  | { readonly kind: 'keep-capacity' }
  /** Closes listeners and stops everything. */
  | { readonly kind: 'fence'; readonly intentHolder: Operation }
  /** Starts the serving tasks of a fenced region, and opens its listeners, for users whom Muster cannot move. */
  | { readonly kind: 'reopen' }
  | { readonly kind: 'route-users' }
  | { readonly kind: 'start-worker'; readonly section: 'services' | 'workers'; readonly name: string }
  | { readonly kind: 'stop-worker' }
);

export interface GuardFacts {
  readonly app: ApplicationConfig;
  /** Observed a moment ago. */
  readonly placement: Placement;
  /** The operation whose intent is in force. */
  readonly intentHolder: Operation | undefined;
  /** An operation that has the lock, and is not the one that asks. */
  readonly otherRunningOperation: Operation | undefined;
}

const GUARD_CODES = [
  'moved',
  'users-there',
  'writer-there',
  'no-follower',
  'cannot-write',
  'runs-elsewhere',
  'unobserved',
  'deferred',
] as const;
export type GuardRefusal = FailedAdjustment['why'];

const refuse = (code: (typeof GUARD_CODES)[number], says: string): GuardRefusal => ({ code, says });

/** Returns whether the guard held a change back, and not AWS. People must not make such a change by hand. */
export const isRefusedByGuard = ({ why }: FailedAdjustment): boolean => GUARD_CODES.some((code) => code === why.code);

export function checkGuardedChange(change: GuardedChange, facts: GuardFacts): GuardRefusal | undefined {
  const { app, intentHolder, placement, otherRunningOperation } = facts;
  const { kind, region } = change;
  if (otherRunningOperation !== undefined && conflictsWithOperation(change, otherRunningOperation, placement))
    return { code: 'in-use', operation: otherRunningOperation.id };
  if (kind === 'stop-worker') return undefined;
  if (kind === 'fence') return checkFence(change.intentHolder, region, facts);
  if (kind === 'reopen') return checkReopening(facts);
  // Where people have taken the application, Muster may still give back what it took away.
  const externalMove = findExternalMove(facts);
  if (externalMove !== undefined && (kind === 'lower-capacity' || region !== externalMove.to)) {
    return refuse('moved', `the application was moved to ${externalMove.to} outside Muster`);
  }
  // Before its first move, an application belongs at home. A rollback starts nothing there behind a writer that has left.
  const hasWriterLeftHome = intentHolder === undefined && getWriterRegion(placement) === app.standby;
  if (hasWriterLeftHome && region === app.home && (kind === 'keep-capacity' || kind === 'start-worker'))
    return refuse('moved', `the writer was moved to ${app.standby} outside Muster`);
  switch (kind) {
    case 'keep-capacity':
      return undefined;
    case 'lower-capacity':
      return checkRegionUnused(region, placement);
    case 'route-users':
      return checkRoute(region, placement);
    case 'start-worker':
      return checkStoppedInOtherRegion(change, facts);
  }
}

/** An operation that waits for people holds up only what would take its capacity away. */
function conflictsWithOperation({ kind, region }: GuardedChange, operation: Operation, { at }: Placement): boolean {
  const isTargetRegion = operation.plan.to === region;
  if (kind === 'stop-worker')
    return (
      isTargetRegion && isMoveUnderWay(operation) && findInterruption(operation, at)?.backHomeEvidence === undefined
    );
  if (kind === 'fence' || kind === 'reopen') return isTargetRegion && operation.steps.has('scale-out');
  return isMoveUnderWay(operation) || (isTargetRegion && kind === 'lower-capacity');
}

const WRITER_UNKNOWN_REFUSAL = refuse('unobserved', 'Muster cannot see where the writer is');

/** Returns the writer's region, undefined if there is no database, and null if AWS does not name one now. */
export const getWriterRegion = ({ writer }: Placement): string | null | undefined =>
  writer && (writer.known ? writer.value.region : null);

function checkRegionUnused(region: string, placement: Placement): GuardRefusal | undefined {
  const { dns } = placement;
  const writerRegion = getWriterRegion(placement);
  if (writerRegion === region) return refuse('writer-there', `the writer is in ${region}`);
  if (listPossibleUserRegions(placement).includes(region)) {
    return dns.known && dns.value.includes(region)
      ? refuse('users-there', `users are led to ${region}`)
      : refuse('unobserved', 'Muster cannot see where users are led');
  }
  return writerRegion === null ? WRITER_UNKNOWN_REFUSAL : undefined;
}

/** A bake begins with a database that follows. People who detach it may be about to send users there. */
export function checkBakeEnd({ kind, region }: GuardedChange, { writer }: Placement): GuardRefusal | undefined {
  return kind === 'lower-capacity' && writer?.known === true && writer.value.hasNoFollower
    ? refuse('no-follower', `no database in ${region} follows the writer`)
    : undefined;
}

/** Users follow the writer. They may wait for a region to start only if they cannot write where they are either. */
function checkRoute(region: string, placement: Placement): GuardRefusal | undefined {
  const writerRegion = getWriterRegion(placement);
  if (writerRegion === null) return WRITER_UNKNOWN_REFUSAL;
  if (writerRegion !== undefined && writerRegion !== region)
    return refuse('cannot-write', `the writer is in ${writerRegion}`);
  const [canWriteThere, access] = [canWriteIfRoutedTo(placement, region), getUserAccess(placement)];
  const canNoOneWrite = access.known && access.value.canWrite === 'none';
  const areUsersThere = listPossibleUserRegions(placement).join() === region;
  // Behind a closed load balancer without target health, running tasks are all that Muster will ever see.
  const mayServeUnseen =
    !canWriteThere.known &&
    canWriteThere.code === CLOSED_CODE &&
    Object.values(getRegionPlacement(placement, region).services).some(
      (count) => count.known && count.value.running > 0,
    );
  return (canWriteThere.known ? canWriteThere.value : mayServeUnseen) || areUsersThere || canNoOneWrite
    ? undefined
    : refuse('cannot-write', `${region} is not seen to serve users`);
}

function checkStoppedInOtherRegion(
  { region, section, name }: Extract<GuardedChange, { kind: 'start-worker' }>,
  { app, intentHolder, placement }: GuardFacts,
): GuardRefusal | undefined {
  const otherRegion = region === app.home ? app.standby : app.home;
  const observed = getRegionPlacement(placement, otherRegion)[section][name];
  if (observed?.known === true) {
    const { value } = observed;
    const isWorkerOff = 'isEnabled' in value ? !value.isEnabled : value.desired === 0 && value.running === 0;
    return isWorkerOff ? undefined : refuse('runs-elsewhere', `it still runs in ${otherRegion}`);
  }
  // The reconciler stops the worker there as soon as that region answers.
  const isFencedAndLost =
    intentHolder !== undefined &&
    getIntent(intentHolder).fenced.region === otherRegion &&
    isRegionLost(placement, otherRegion);
  return isFencedAndLost ? undefined : refuse('unobserved', `Muster cannot see whether it runs in ${otherRegion}`);
}

/**
 * A fence may close a region that has users, because their writes would be lost. It may close one that has the writer only
 * while its move replaces that writer.
 */
function checkFence(intentHolder: Operation, region: string, facts: GuardFacts): GuardRefusal | undefined {
  const { at, writer } = facts.placement;
  const { fenced } = getIntent(intentHolder);
  if (fenced.region !== region || fenced.parts !== 'everything') {
    return refuse('users-there', `no one has approved a fence of ${region}`);
  }
  if (writer?.known === true && writer.value.region === region && !isReplacingOldWriter(intentHolder, at))
    return refuse('writer-there', `the writer may be in ${region}`);
  // No one brings an application back to a database that a detach has left behind.
  const hasStaleDatabase = writer?.known === true && writer.value.oldRegion === region;
  if (intentHolder.ended === undefined && !hasStaleDatabase && findInterruption(intentHolder, at) !== undefined)
    return refuse('unobserved', `Muster stood still, and people may have brought the application to ${region}`);
  if (writer === undefined) return checkFenceWithoutDatabase(intentHolder, region, facts);
  if (!writer.known && mayWriterHaveBeenForcedBack(intentHolder, region, facts.placement))
    return WRITER_UNKNOWN_REFUSAL;
  // A stale writer that wakes up takes writes that are lost. So a silent API does not hold up the fence of a finished move.
  return writer.known || isReplacingOldWriter(intentHolder, at) || hasReachedGoal(intentHolder, 'promote-database')
    ? undefined
    : WRITER_UNKNOWN_REFUSAL;
}

const checkReopening = ({ app, intentHolder, placement }: GuardFacts): GuardRefusal | undefined =>
  intentHolder !== undefined && canOldRegionServeSafely(intentHolder, app, placement) === true
    ? undefined
    : refuse('cannot-write', 'its services are not seen to reach the writer');

/** The standby's database and application may fail while Muster runs. Users who are back then may have the writer with them. */
function mayWriterHaveBeenForcedBack(intentHolder: Operation, region: string, placement: Placement): boolean {
  const { frontDoor } = getRegionPlacement(placement, intentHolder.plan.to);
  const areUsersBack =
    hasReachedGoal(intentHolder, 'switch-traffic') && listPossibleUserRegions(placement).join() === region;
  return areUsersBack && frontDoor.known && frontDoor.value.result !== 'ok';
}

/** People move the writer or start the capacity first, and users follow some minutes later. */
export const EXTERNAL_MOVE_GRACE_S = 6 * 60;

/** Without a writer, only the users show that people have moved the application. */
function checkFenceWithoutDatabase(
  intentHolder: Operation,
  region: string,
  { app, placement }: GuardFacts,
): GuardRefusal | undefined {
  if (intentHolder.ended === undefined && !hasReachedGoal(intentHolder, 'switch-traffic')) return undefined;
  const refusal = mayUsersHaveDrifted(intentHolder, app, placement) ? undefined : checkRegionUnused(region, placement);
  const verdict = getLatestFenceVerdict(intentHolder);
  if (refusal !== undefined || verdict?.isFromReconciler !== true) return refusal;
  // The reconciler records this refusal as its verdict, which starts the time.
  const isInGracePeriod =
    verdict.atWork?.includes('moved') === true &&
    secondsSince(verdict.at, Date.parse(placement.at)) < EXTERNAL_MOVE_GRACE_S;
  return isFenceConfirmed(verdict.fence) || isInGracePeriod
    ? refuse('moved', `${region} is open again, and users may be on their way`)
    : undefined;
}

/** What left the region where a finished move put it. */
export interface ExternalMove {
  readonly to: string;
  readonly movedParts: readonly ('writer' | 'users')[];
}

/** Returns what people or another tool have moved since the intent was reached, or undefined if nothing was. Pure. */
export function findExternalMove({
  app,
  intentHolder,
  placement,
}: Omit<GuardFacts, 'otherRunningOperation'>): ExternalMove | undefined {
  if (intentHolder === undefined || !isSuccessfulMove(intentHolder)) return undefined;
  const to = getIntent(intentHolder).fenced.region;
  const haveUsersMoved =
    hasReachedGoal(intentHolder, 'switch-traffic') &&
    listPossibleUserRegions(placement).join() === to &&
    !mayUsersHaveDrifted(intentHolder, app, placement);
  const movedParts = [
    ...(getWriterRegion(placement) === to ? (['writer'] as const) : []),
    ...(haveUsersMoved ? (['users'] as const) : []),
  ];
  return movedParts.length === 0 ? undefined : { to, movedParts };
}

/**
 * Returns whether users may be outside the intended region without anyone's doing: by a health check, or by a TTL. After an
 * interruption, people may have decided that they stay there.
 */
export function mayUsersHaveDrifted(intentHolder: Operation, app: ApplicationConfig, { at }: Placement): boolean {
  const { home, traffic } = app;
  if (intentHolder.ended !== undefined && findInterruption(intentHolder, at) !== undefined) return false;
  if (!hasTrafficPropagated(intentHolder, app, Date.parse(at))) return true;
  if (getIntent(intentHolder).users !== home) return hasRecordSetsLeadingHome(intentHolder);
  return getTrafficRules(traffic).canFailOverWithoutMuster;
}
