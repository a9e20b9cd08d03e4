import type { ApplicationConfig } from '../base/config/schema.ts';
import type { Operation } from '../operation/operation.ts';
import type { MoveFacts } from '../plan/assessment/next-move.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { isOutage, summarizeUsers, type UsersObserved } from '../plan/placement/users.ts';
import { collectWatchEvidence, type WatchEvidence } from './availability.ts';
import { findMoveObstacle } from './move-obstacle.ts';
import type { WatchUpdate } from './notifications.ts';
import { getProbeFacts } from './probe-text.ts';
import { findSetBackTool } from './reverted-changes.ts';

type Evidence = Omit<WatchEvidence, 'looked'> & { readonly users?: UsersObserved };
type Regions = Pick<ApplicationConfig, 'home' | 'standby'>;

/**
 * Returns whether the update is only about Muster's missing permissions. False for an external alert or a partial
 * failure, which may be real even though Muster's checks are denied.
 */
export const isAboutRights = (event: WatchUpdate): boolean =>
  event.lacksRights === true && 'service' in event && event.service === 'at-risk' && !event.isPartial;

export const toAlertFacts = (event: WatchUpdate, app: Regions): MoveFacts => toFacts(event, app, isAboutRights(event));

/** Returns the facts that an alert about this placement would have. `promote` has left the application in the standby. */
export function toPlacementFacts(
  placement: Placement,
  app: ApplicationConfig,
  promote: Operation | undefined,
  passedWhilePassive?: readonly string[],
): MoveFacts {
  const evidence = collectWatchEvidence(placement, app, promote ? app.standby : app.home, passedWhilePassive);
  const users = summarizeUsers(placement);
  return toFacts(
    { ...evidence, ...findMoveObstacle(app, placement, undefined), ...findSetBackTool(placement, app, promote), users },
    app,
    'unknown',
  );
}

function toFacts(evidence: Evidence, { home, standby }: Regions, lacksAccess: boolean | 'unknown'): MoveFacts {
  const { failingRegion, objection, silentTargets = [], users } = evidence;
  const { doOnlyUsersFail } = getProbeFacts(evidence);
  const doUsersFail = users ? isOutage(users) : evidence.hasFailedCheck === true;

  // A take-out or a second promote removes a known cause, whatever the checks of the target show.
  const isCauseUnknown = failingRegion === undefined && evidence.setBack === undefined;
  const isNoBetter = (region: string): boolean =>
    isCauseUnknown && (silentTargets.includes(region) || (objection?.to === region && objection.shouldStay));

  const place = findPlace(evidence, { home, standby });
  const failingSide = failingRegion?.otherRegion === home ? 'standby-fails' : 'home-fails';
  return {
    place,
    home: 'unknown',
    rotation: failingRegion ? failingSide : 'none',
    // The alert shows a move that answers it beside its advice, with a button to approve that move.
    runningKind: evidence.wasFailbackOpen && place === 'standby' ? 'failback' : 'unknown',
    doUsersFail,
    isAlertOpen: true,
    isStandbyIdle: evidence.idleStandby !== undefined,
    canRebuildStandby: 'unknown',
    isDrillDue: 'unknown',
    obstacles: {
      'no-access': lacksAccess,
      unconfirmed: false,
      'home-unreachable': silentTargets.includes(home),
      'unmovable-records': evidence.unmovableRecords !== undefined,
      disputed: evidence.isDataDisputed === true,
      // `dataAdvice` also covers a missing standby.
      'unusable-database': evidence.dataAdvice !== undefined,
      'no-standby': 'unknown',
      'dead-address': evidence.deadAddress !== undefined,
      'writes-need-check': isCauseUnknown && evidence.writeAdvice !== undefined,
      'routed-nowhere': doUsersFail && users?.routedTo.length === 0 && users.writer !== home && doOnlyUsersFail,
      'standby-no-better': isNoBetter(standby),
      'home-no-better': isNoBetter(home),
      'planned-refusal': false,
    },
  };
}

function findPlace(evidence: Evidence, { home, standby }: Regions): MoveFacts['place'] {
  const { isAway, isMovedByHand, setBack, silentTargets, users } = evidence;
  if (setBack !== undefined) return 'set-back';
  if (!isAway) return isMovedByHand ? 'unadopted' : 'home';
  if (users?.routedTo.join() !== home) return 'standby';
  // If the standby itself fails, Route 53 falls back to the fenced home. Nothing was set back then.
  const isFallback =
    users.writer !== home && !silentTargets?.includes(home) && getProbeFacts(evidence).failingRegions.includes(standby);
  return isFallback ? 'standby' : 'set-back';
}
