import type { ApplicationConfig } from '../base/config/schema.ts';
import { PENDING_RECHECK } from '../events/verdict.ts';
import { findGroupApprovalTarget } from '../operation/groups/groups.ts';
import { mayUsersFail } from '../plan/assessment/watch-findings.ts';
import { formatNoAnswerYet } from '../plan/placement/home.ts';
import { escapeEntities, formatList } from '../wording/block-kit.ts';
import type { ApplicationStatusInput } from './application.ts';
import {
  type BoardFacts,
  DISPUTE_TEXT,
  formatBackByHand,
  formatMovedByHand,
  formatRoutedNowhere,
  formatUnfenced,
} from './board/facts.ts';
import type { ApplicationStatus } from './data.ts';
import { formatMissingRecords, formatRouting, formatStayAdvice, isOnlyOldDatabaseDown } from './headline.ts';
import { formatBlockedJobs } from './jobs.ts';
import {
  findHomeMaintenance,
  getNamedObstacle,
  getOfferedMove,
  isAdoptionDue,
  isAwayFromHome,
  isPromoted,
  mayRollbackHelp,
} from './move-facts.ts';
import { findListStayReason } from './stay-reason.ts';

/** A status with what it was built from. The board needs a few facts that the status's JSON does not have. */
export interface ObservedApplication {
  readonly app: ApplicationConfig;
  readonly observation: ApplicationStatusInput;
  readonly status: ApplicationStatus;
}

/** Returns what the board shows of a status. Pure. */
export function toStatusBoardFacts({ app, observation, status }: ObservedApplication): BoardFacts {
  const { operation, promote, traffic, users, verdict } = status;
  const { now, recentOperations, verdictRecords } = observation;
  const [newest] = recentOperations;
  const isAway = isAwayFromHome(status);
  const next = getOfferedMove(status);
  const obstacle = isAway ? getNamedObstacle(status) : undefined;
  const isFirstPromote = !isPromoted(status) && (status.twoWriters ?? status.idleStandby) === undefined;
  const plannedStay = promote.ready ? promote.stay : null;

  return {
    application: status.application,
    app,
    users,
    routedTo: [app.home, app.standby].find((region) => region === traffic.led.to),
    home: getHomeCondition(status),
    isAway,
    lacksReplica: status.standby.follows === false,
    verdict: verdict.reasons[0] === PENDING_RECHECK ? 'pending' : verdict,
    next,
    stayReason: isFirstPromote ? (plannedStay ?? findListStayReason(app, observation)) : undefined,
    stayAdvice: operation === null && !isAway ? formatStayAdvice(status) : undefined,
    mayRollbackHelp: mayRollbackHelp(status),
    operation:
      operation === null
        ? undefined
        : {
            kind: operation.kind,
            phase: operation.now,
            needsPeople: operation.needsPeople,
            isApproved: !operation.isUnapproved,
            startedStepCount: newest?.steps.size ?? 0,
            url: operation.url ?? undefined,
            group: newest?.request.group?.name,
            groupTarget: newest && findGroupApprovalTarget(newest),
          },
    twoWriters: status.twoWriters,
    blockers: [
      status.unread !== null && '*Muster could not read its ledger,* so an operation may be under way.',
      status.dispute && DISPUTE_TEXT,
      obstacle && escapeEntities(obstacle.why),
      formatRoutedNowhere(next, app.standby),
    ],
    faults: [
      traffic.unresolved && `DNS has no address for ${formatList(traffic.unresolved, 3)}.`,
      ...(operation === null ? listFaultsAtRest(status) : []),
      formatMissingRecords(status),
      verdictRecords?.known && formatBlockedJobs(recentOperations, app, verdictRecords.value, now),
    ],
    followUps: status.followUps,
    drill: undefined,
    isLocked: status.locks.length > 0,
    isMuted: status.mute !== undefined,
    isArmedOnHold: status.armed !== undefined && status.armedHold !== undefined,
  };
}

function getHomeCondition(status: ApplicationStatus): BoardFacts['home'] {
  const { parts, verdict } = status.home;
  if (verdict === 'lost' || parts.some((one) => one.part === 'frontDoor' && one.verdict === 'lost')) return 'no answer';
  if (verdict === 'healthy' || (verdict === 'impaired' && isOnlyOldDatabaseDown(status))) return 'answers';
  return verdict === 'impaired' ? 'parts fail' : 'unknown';
}

/** Returns the faults that count only while no operation runs, because an operation causes or repairs them. */
function listFaultsAtRest(status: ApplicationStatus): BoardFacts['faults'] {
  const { fence, home, idleStandby, repairs, shortServices, standby, traffic, users } = status;
  const isAway = isAwayFromHome(status);
  // A row's line about users already names their one region, and `serves: both` is meant to have two.
  const isRoutingPlain =
    users.isUnlocated === true ||
    (traffic.leftAtHome === undefined && [home.region, standby.region].includes(traffic.led.to ?? '')) ||
    (traffic.led.to === 'both' && standby.rotation !== undefined && standby.rotation !== 'out') ||
    (traffic.led.to === null && (users.canWrite !== 'all' || users.regions.length > 0));

  return [
    fence !== null && !fence.isConfirmed && !fence.isOpenForUsers && formatUnfenced(fence.region),
    isAdoptionDue(status) && formatMovedByHand(home.region),
    standby.rotation === 'failing' && `${standby.region} fails.`,
    idleStandby && escapeEntities(idleStandby),
    repairs && escapeEntities(repairs),
    findHomeMaintenance(status),
    shortServices && `In ${standby.region}, ${formatList(shortServices, 3)}.`,
    !isRoutingPlain && formatRouting(status),
    !isAway && !mayUsersFail(users) && formatHomeFault(status),
    !isAway && standby.rotation === 'out' && `${standby.region} is OUT of rotation.`,
    formatBackByHand(getOfferedMove(status), status.isBackByHand === true),
  ];
}

function formatHomeFault({ home }: ApplicationStatus): string | undefined {
  if (home.isUnconfirmed) return `${formatNoAnswerYet(home.region)}.`;
  if (home.verdict === 'lost') return `${home.region} does not answer.`;
  if (home.verdict !== 'impaired') return undefined;
  return home.lacksRights ? `Muster lacks rights in ${home.region}.` : `Parts of ${home.region} fail.`;
}
