import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { refusesMove, shouldOfferDrill } from '../events/verdict.ts';
import { canRebuildStandby } from '../flows/follow-ups.ts';
import { chooseNextMove, isAtHome, type MoveFacts, type NextMove, pickByMove } from '../plan/assessment/next-move.ts';
import { mayUsersFail } from '../plan/assessment/watch-findings.ts';
import { doesOnlyApplicationFail, findMaintenanceAdvice } from '../plan/placement/rollback-advice.ts';
import { isOutage } from '../plan/placement/users.ts';
import { isMove } from '../plan/plan.ts';
import type { ApplicationStatus, DrillsStatus } from './data.ts';

export type StatusFacts = Omit<ApplicationStatus, 'says'>;

export const isDrillDue = (drills: DrillsStatus | null): boolean =>
  drills?.due != null && (drills.passed === null || drills.due <= drills.today);

/**
 * Returns whether the application is already promoted, so that another promote could at most add capacity or a fence.
 * The planner answers that from AWS alone, so it holds without a ledger too.
 */
export const isPromoted = (status: Omit<StatusFacts, 'state'>): boolean =>
  status.isMovedByHand === true ||
  status.failsInStandby === true ||
  status.outageObstacles?.includes('routed-nowhere') === true ||
  status.writerDown !== undefined ||
  (status.promote.ready ? status.shortServices !== undefined : status.promote.code === 'already-promoted');

/** Returns whether the application runs in the standby, with no running operation that could move it. */
export const isAwayFromHome = (status: StatusFacts): boolean => isLockOpenToPromote(status) && isPromoted(status);

/** Returns whether only the writer shows that people have moved the application. */
export const isOnlyWriterLocated = (status: StatusFacts): boolean =>
  status.users.isUnlocated === true && status.database?.writer === status.standby.region;

export const canPromoteEnd = (kind: OperationKind): boolean => KIND_TRAITS[kind].yieldsLockTo === 'promote';

const isLockOpenToPromote = ({ operation }: StatusFacts): boolean =>
  operation === null || canPromoteEnd(operation.kind);

/**
 * Returns whether home or the application fails during an operation that a promote would end, such as a reprotect,
 * which may run for hours.
 */
export const isPromoteDueDuringOperation = (status: StatusFacts): boolean =>
  status.operation !== null &&
  isLockOpenToPromote(status) &&
  !isAwayFromHome(status) &&
  (status.home.verdict === 'lost' || mayUsersFail(status.users));

function findPlace(status: StatusFacts): MoveFacts['place'] {
  const homePlace = status.isBackByHand ? 'back-by-hand' : 'home';
  if (!isPromoted(status)) return status.twoWriters ? 'set-back' : homePlace;
  // While users fail in the standby, it would not help to adopt the move.
  return status.isMovedByHand && status.promote.ready && !isOutage(status.users) ? 'unadopted' : 'standby';
}

export function getNextMove(status: StatusFacts): NextMove {
  const { home, outageObstacles = [], promote, standby, users } = status;
  const place = findPlace(status);
  const isAdoption = place === 'unadopted';

  return chooseNextMove({
    place,
    home: home.verdict ?? 'unknown',
    rotation: ({ in: 'none', failing: 'standby-fails', out: 'standby-out' } as const)[standby.rotation ?? 'in'],
    runningKind: status.operation?.kind ?? null,
    doUsersFail: isOutage(users),
    isAlertOpen: users.alertSince !== undefined,
    isStandbyIdle: status.idleStandby !== undefined,
    canRebuildStandby: status.followUps.some(canRebuildStandby),
    isDrillDue:
      (status.state === 'ready' || status.state === 'not-ready') &&
      (users.entranceFailure ?? users.writeDoubt) === undefined &&
      shouldOfferDrill(status.verdict, isDrillDue(status.drills)),
    obstacles: {
      'no-access': status.unread !== null || home.verdict === null,
      unconfirmed: !isAdoption && (home.isUnconfirmed === true || users.isUnconfirmed === true),
      'home-unreachable':
        home.verdict === 'lost' ||
        home.parts.some(({ part, verdict }) => part === 'controlPlane' && verdict === 'lost'),
      'unmovable-records': status.unmovableRecords !== undefined,
      disputed: status.dispute !== undefined,
      'unusable-database': status.writerDown !== undefined,
      'no-standby': !promote.ready,
      'dead-address': status.deadAddress !== undefined,
      'writes-need-check': status.repairs !== undefined || outageObstacles.includes('writes-need-check'),
      'routed-nowhere': outageObstacles.includes('routed-nowhere'),
      'standby-no-better': !isAdoption && promote.ready && promote.stay !== null,
      'home-no-better': status.homeDatabaseDown !== undefined || outageObstacles.includes('home-no-better'),
      'planned-refusal': refusesMove(status.verdict, 'failback'),
    },
  });
}

/** Returns whether the status's own check confirms an open alert about an application that has not moved yet. */
export const isOutageAlerted = (status: StatusFacts): boolean =>
  status.users.alertSince !== undefined && isOutage(status.users) && !status.users.isUnconfirmed && !isPromoted(status);

/**
 * Returns the move for a button. It need not wait for the second check once the watch has confirmed the outage: the
 * alert has the same button, and its dialog checks again. A doubt about the standby waits unless home is lost.
 */
export function getOfferedMove(status: StatusFacts): NextMove {
  const { isUnconfirmed: _, ...home } = status.home;
  const mayStay = home.verdict !== 'lost' && status.verdict.reasons.some(({ source }) => source === 'standby');
  return getNextMove(isOutageAlerted(status) && !mayStay ? { ...status, home } : status);
}

export const mayRollbackHelp = (status: StatusFacts): boolean =>
  mayHomeFailByItself(status) && doesOnlyApplicationFail(status.home.parts);

export const findHomeMaintenance = (status: StatusFacts): string | undefined =>
  mayHomeFailByItself(status) ? findMaintenanceAdvice(status.home.parts) : undefined;

/** Returns whether a release or maintenance may explain home's errors. Once a move is approved, Muster may cause them. */
function mayHomeFailByItself(status: StatusFacts): boolean {
  const { fence, home, operation, repairs } = status;
  if (operation !== null && isMove(KIND_TRAITS[operation.kind].sides) && !operation.isUnapproved) return false;
  if (!isAtHome(findPlace(status)) || fence?.region === home.region) return false;
  if (status.database && status.database.writer !== home.region) return false;
  return repairs === undefined && !home.isUnconfirmed;
}

export const isAdoptionDue = (status: StatusFacts): boolean =>
  pickByMove(getNextMove(status).move, { promote: status.isMovedByHand === true }) ?? false;

/** Returns the first obstacle to a failback that has a sentence of its own. */
export const getNamedObstacle = (status: StatusFacts): { readonly why: string; readonly next: string } | undefined =>
  status.dispute ?? status.writerDown ?? status.homeDatabaseDown ?? status.deadAddress;
