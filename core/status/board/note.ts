import { mayDrill, mayMove } from '../../base/mode.ts';
import type { Verdict } from '../../events/verdict.ts';
import { formatPlannedRefusal } from '../../evidence/verdict/format.ts';
import type { NextMove } from '../../plan/assessment/next-move.ts';
import { mayUsersFail } from '../../plan/assessment/watch-findings.ts';
import { ROLLBACK_ADVICE, ROLLBACK_FIRST } from '../../plan/placement/rollback-advice.ts';
import { formatWriteNote } from '../../plan/placement/users.ts';
import { formatLeftToDo, sortFollowUps } from '../../slack/messages/left-to-do.ts';
import { escapeEntities, quoteText } from '../../wording/block-kit.ts';
import { capitalize } from '../../wording/text.ts';
import { describePageFailure } from '../smoke-tests.ts';
import type { BoardFacts } from './facts.ts';

const MAX_REASON_LENGTH = 160;
const FUTILE_MOVE_OBSTACLES: readonly NextMove['obstacle'][] = [
  'standby-no-better',
  'home-no-better',
  'writes-need-check',
];

/** A reason may begin with the name of a region or a service, so it follows a colon and keeps its case. */
const quoteCause = (text: string): string => `${quoteText(text, MAX_REASON_LENGTH).replace(/\.$/, '')}.`;

/** Returns the worst thing that people must repair or do, in mrkdwn, or undefined if there is none. */
export function findFault(facts: BoardFacts): string | undefined {
  const { blockers, faults, followUps, isAway, operation, users } = facts;
  const listTasks = (entries: typeof followUps) => sortFollowUps(entries).filter(({ sort }) => sort === 'do');
  const openFollowUps = operation === undefined ? followUps : [];
  // Functions that were seen stopped say more than the advice to check what was skipped.
  const [task] = listTasks(openFollowUps.filter(({ kind }) => kind !== 'skipped' || !users?.stoppedFunctions));
  const otherCount = listTasks(openFollowUps).length - 1;
  const { doNow } = formatLeftToDo(task ? [task] : [], isAway);
  const pageFailure = users && describePageFailure({ followUps, users });

  return [
    ...blockers,
    doNow && `${doNow}${otherCount === 0 ? '' : ` The details have ${otherCount} more.`}`,
    // An entrance's name begins this sentence, so it keeps its case.
    users?.entranceFailure && `${escapeEntities(users.entranceFailure)}.`,
    users?.stoppedFunctions && `${users.stoppedFunctions}.`,
    pageFailure && `It passes its health check, but ${pageFailure}.`,
    ...faults,
    findRefusal(facts),
  ].find((sentence) => typeof sentence === 'string');
}

/** A row at home that is not ready offers no move, and has its own reason. */
function findRefusal({ isAway, operation, verdict }: BoardFacts): string | undefined {
  if (verdict === 'pending' || operation !== undefined || (!isAway && verdict.answer !== 'ready')) return undefined;
  return verdict.plannedRefusal && formatPlannedRefusal(verdict.plannedRefusal);
}

/** Returns the row's one remark, in mrkdwn: the one that changes what the reader does next. */
export function chooseNote(facts: BoardFacts, next: NextMove): string | undefined {
  const { blockers, mayRollbackHelp, stayAdvice, stayReason, twoWriters, users } = facts;
  const blocker = blockers.find((sentence) => typeof sentence === 'string');
  if (twoWriters !== undefined) return [escapeEntities(twoWriters), blocker].filter(Boolean).join(' ');
  if (users?.isUnconfirmed) return 'One check got no answer. A second one follows.';
  if (blocker !== undefined) return blocker;

  const fault = findFault(facts);
  const isOutage = users !== undefined && mayUsersFail(users);
  const reason = formatWorstReason(facts, next, isOutage);
  const writeNote = users && describeWrites(users);

  if (stayAdvice !== undefined) return [fault, stayAdvice].filter(Boolean).join(' ');
  if (!isOutage) {
    // The row's "NOT ready" keeps its reason beside a fault, because users may already be in that standby.
    const isNotReady = facts.verdict !== 'pending' && facts.verdict.answer === 'not-ready';
    return [isNotReady && reason, fault ?? writeNote].filter(Boolean).join(' ') || reason;
  }

  const isWithheld = stayReason !== undefined && next.obstacle !== undefined && next.obstacle !== 'busy';
  if (!isWithheld && !FUTILE_MOVE_OBSTACLES.includes(next.obstacle))
    return mayRollbackHelp ? ROLLBACK_ADVICE : (fault ?? writeNote ?? reason);

  const warning =
    stayReason === undefined
      ? ['*A move may not help.*', writeNote ?? fault ?? reason]
      : ['*A move may not help:*', quoteCause(stayReason)];
  return [...warning, mayRollbackHelp && ROLLBACK_FIRST].filter(Boolean).join(' ');
}

/** Returns what is known of failing writes. A closed name is left out, because the row's line about users allows for it. */
function describeWrites({ isNameClosed: _, ...users }: NonNullable<BoardFacts['users']>): string | undefined {
  return escapeEntities(formatWriteNote(users)).trim() || undefined;
}

/** Returns why the standby is not ready. That does not matter while the application is away, or an operation has it. */
function formatWorstReason(facts: BoardFacts, { move }: NextMove, isOutage: boolean): string | undefined {
  const { app, isAway, operation, verdict } = facts;
  const [worst]: Verdict['reasons'] = verdict === 'pending' ? [] : verdict.reasons;
  if (worst === undefined || isAway || (operation !== undefined && move === undefined)) return undefined;
  // Fixes are long, so they are left to the details. The first sentence of a drill's explains the row's button.
  const [drillAdvice] = worst.needsDrill && mayDrill(app) && !isOutage ? worst.fix.split('. ') : [];
  return `Why: ${quoteCause(worst.what)}${drillAdvice ? ` ${quoteCause(capitalize(drillAdvice))}` : ''}`;
}

/** Returns what people must not do because of an earlier move, in mrkdwn. */
export function formatCaution({ app, followUps, isAway, operation }: BoardFacts): string | undefined {
  if (operation !== undefined && !isAway) return undefined;
  const { avoid } = formatLeftToDo(sortFollowUps(followUps), isAway);
  const isUnguarded = isAway && !mayMove(app) && followUps.every(({ kind }) => kind !== 'fence');
  const workersAdvice = isUnguarded && `Muster stops nothing in ${app.home}: see that its workers stay off.`;
  return [avoid, workersAdvice].filter(Boolean).join(' ') || undefined;
}
