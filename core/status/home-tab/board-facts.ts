import { getPhase, isAwaitingDecision } from '../../approvals/phase.ts';
import type { Config } from '../../base/config/schema.ts';
import { shouldOfferDrill } from '../../events/verdict.ts';
import { findGroupApprovalTarget } from '../../operation/groups/groups.ts';
import { findApprovedRound } from '../../operation/operation.ts';
import { chooseNextMove, isAtHome, type MoveFacts, type NextMove } from '../../plan/assessment/next-move.ts';
import { mayUsersFail } from '../../plan/assessment/watch-findings.ts';
import { formatTwoWriters } from '../../plan/placement/old-writer.ts';
import { isMove } from '../../plan/plan.ts';
import { escapeEntities } from '../../wording/block-kit.ts';
import {
  type BoardFacts,
  DISPUTE_TEXT,
  formatBackByHand,
  formatMovedByHand,
  formatRoutedNowhere,
  formatUnfenced,
} from '../board/facts.ts';
import { canPromoteEnd, isDrillDue } from '../move-facts.ts';
import { formatPhase } from '../operation.ts';
import { toOverviewFacts } from './move-facts.ts';
import type { ApplicationOverview } from './overview.ts';

/** Returns what the board shows of the ledger's records. Pure. */
export function toOverviewBoardFacts(overview: ApplicationOverview, config: Config, now: string): BoardFacts {
  const { app, drills, followUps, homeDatabaseFailure, runningOperation: running, users, verdict } = overview;
  const moveFacts = toOverviewFacts(overview, shouldOfferDrill(verdict, isDrillDue(drills)));
  const oldWriterUse = running === undefined ? overview.oldWriterUse : undefined;
  // With two writers, only a status can tell which has the newest data, unless a part of the promote was undone.
  const next = oldWriterUse && moveFacts.place !== 'set-back' ? { move: undefined } : chooseNextMove(moveFacts);
  const phase = running && getPhase(running, config, now);

  const runsAtHome = isAtHome(moveFacts.place);
  const isAway = !runsAtHome && (running === undefined || canPromoteEnd(running.plan.kind));
  const isApproved = running !== undefined && findApprovedRound(running) !== undefined;
  // Once a move is approved, Muster itself may cause home's errors.
  const isMoving = isApproved && isMove(running.plan);
  const homeCondition = overview.doesHomeFail ? 'parts fail' : overview.home;

  return {
    application: overview.application,
    app,
    users: users && {
      ...users,
      outageSince: overview.outageSince,
      ...(overview.writeRefusal && { areWritesUntried: true }),
    },
    routedTo: users?.routedTo.length === 1 ? users.routedTo[0] : undefined,
    home: homeCondition === 'lost' || overview.isHomeSilent ? 'no answer' : homeCondition,
    isAway,
    lacksReplica: followUps.some(({ kind }) => kind === 'standby'),
    verdict,
    next,
    stayReason: runsAtHome && overview.idleStandby === undefined ? overview.stayReason : undefined,
    stayAdvice: undefined,
    mayRollbackHelp: overview.doesOnlyApplicationFail && runsAtHome && !isMoving && overview.repairs === undefined,
    operation: running &&
      phase && {
        kind: running.plan.kind,
        phase: formatPhase(running, phase, now),
        needsPeople: isAwaitingDecision(phase),
        isApproved,
        startedStepCount: running.steps.size,
        url: overview.messageUrl,
        group: running.request.group?.name,
        groupTarget: findGroupApprovalTarget(running),
      },
    twoWriters:
      oldWriterUse && `${formatTwoWriters(oldWriterUse, app)}${overview.isDataDisputed ? '' : ' Delete nothing.'}`,
    blockers: [
      overview.isDataDisputed && running === undefined && DISPUTE_TEXT,
      homeDatabaseFailure && running === undefined && escapeEntities(homeDatabaseFailure),
      next.obstacle === 'dead-address' && escapeEntities(overview.deadAddress?.why ?? ''),
      formatRoutedNowhere(next, app.standby),
    ],
    faults: running === undefined ? listFaultsAtRest(overview, moveFacts.place, next) : [],
    followUps,
    drill: drills.due !== null && isDrillDue(drills) ? { due: drills.due, today: drills.today } : undefined,
    isLocked: overview.locks.length > 0,
    isMuted: overview.mute !== undefined,
    isArmedOnHold: app.armed !== undefined && overview.isArmedOnHold,
  };
}

/** Returns the faults that count only while no operation runs, because an operation causes or repairs them. */
function listFaultsAtRest(
  overview: ApplicationOverview,
  place: MoveFacts['place'],
  next: NextMove,
): BoardFacts['faults'] {
  const { app, followUps, home, idleStandby, repairs, rotation, users } = overview;
  const fence = followUps.find((followUp) => followUp.kind === 'fence' && !followUp.isOpenForUsers);
  const isOutage = users !== undefined && mayUsersFail(users);

  return [
    place === 'set-back' && 'A part of the promote is not in effect.',
    fence && formatUnfenced(fence.region),
    place === 'unadopted' && formatMovedByHand(app.home),
    rotation === 'standby-fails' && `${app.standby} fails.`,
    idleStandby && escapeEntities(idleStandby),
    repairs && escapeEntities(repairs),
    isAtHome(place) && !isOutage && home === 'lost' && `${app.home} does not answer.`,
    rotation === 'home-fails' && !isOutage && `${app.home} fails.`,
    place === 'home' && (rotation === 'out' || rotation === 'out-and-well') && `${app.standby} is OUT of rotation.`,
    formatBackByHand(next, place === 'back-by-hand'),
    overview.blockedJobs,
  ];
}
