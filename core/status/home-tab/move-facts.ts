import { servesBoth } from '../../base/config/serves.ts';
import { refusesMove } from '../../events/verdict.ts';
import { canRebuildStandby } from '../../flows/follow-ups.ts';
import type { MoveFacts } from '../../plan/assessment/next-move.ts';
import type { Obstacle } from '../../plan/assessment/obstacles.ts';
import { mayUsersFail } from '../../plan/assessment/watch-findings.ts';
import { isOutage } from '../../plan/placement/users.ts';
import type { ApplicationOverview } from './overview.ts';

/** Returns what the ledger's records say about the next move. The move's dialog then checks both regions. Pure. */
export function toOverviewFacts(overview: ApplicationOverview, isDrillDue: MoveFacts['isDrillDue']): MoveFacts {
  const { app, home, rotation, users, watchedFacts } = overview;
  const doUsersFail = users !== undefined && isOutage(users);
  const isFoundInOutage = (obstacle: Obstacle): boolean =>
    users !== undefined && mayUsersFail(users) && watchedFacts?.obstacles[obstacle] === true;
  const mayBothFail = servesBoth(app) && rotation === undefined && overview.location !== 'standby' && doUsersFail;
  return {
    place: findPlace(overview, doUsersFail),
    home,
    rotation: rotation === 'out' || rotation === 'out-and-well' ? 'standby-out' : (rotation ?? 'none'),
    runningKind: overview.runningOperation?.plan.kind ?? null,
    doUsersFail,
    isAlertOpen: users?.alertSince !== undefined,
    isStandbyIdle: overview.idleStandby !== undefined,
    canRebuildStandby: overview.followUps.some(canRebuildStandby),
    isDrillDue,
    obstacles: {
      'no-access': 'unknown',
      unconfirmed: false,
      'home-unreachable': home === 'lost' || watchedFacts?.obstacles['home-unreachable'] === true,
      'unmovable-records': overview.unmovableRecords !== undefined,
      disputed: overview.isDataDisputed,
      'unusable-database': overview.isStandbyDatabaseDown || (overview.isPartedByHand && doUsersFail),
      'no-standby': overview.isPartedByHand || isFoundInOutage('unusable-database'),
      'dead-address': overview.deadAddress !== undefined,
      'writes-need-check': isFoundInOutage('writes-need-check'),
      'routed-nowhere': isFoundInOutage('routed-nowhere'),
      'standby-no-better':
        isFoundInOutage('standby-no-better') || (home !== 'lost' && (mayBothFail || rotation === 'out')),
      'home-no-better': overview.homeDatabaseFailure !== undefined || isFoundInOutage('home-no-better'),
      'planned-refusal': refusesMove(overview.verdict, 'failback'),
    },
  };
}

function findPlace({ location, watchedFacts }: ApplicationOverview, doUsersFail: boolean): MoveFacts['place'] {
  if (location === 'standby') return watchedFacts?.place === 'set-back' ? 'set-back' : 'standby';
  if (watchedFacts?.place !== 'unadopted') return location;
  return doUsersFail ? 'standby' : 'unadopted';
}
