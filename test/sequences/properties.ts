import { canOfferAbort } from '../../core/approvals/open-choices.ts';
import { isApprovedByMuster } from '../../core/operation/armed.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { PAGE_REPEAT_MINUTES } from '../../core/operation/page-repeat.ts';
import { doesDeclineReplan } from '../../core/operation/stopped-call.ts';
import { findDueMovePage } from '../../core/reconciler/waiting-move.ts';
import { getNow_ms } from './ledger.ts';
import { findOpenRequest, hasQuestion } from './people.ts';
import { getLoss_s, type World } from './world.ts';

/** What must hold on every path. */
export const PROPERTIES = {
  'loss-at-try': 'No try can lose more than was approved.',
  'loss-at-move': 'When the writer moves, no more is lost than was approved.',
  'no-try-after-abort': 'Muster makes no try after an abort.',
  'no-move-after-abort': 'The writer does not move after a confirmed abort.',
  'abort-closes': 'Abort is closed once the writer moves.',
  'abort-opens': 'Abort is open once no try can still take effect.',
  'step-goes-on': 'The step does not fail.',
  question: 'While users are down and Muster does not try, it asks people.',
  page: 'A question pages while users are down.',
  'hold-is-explained': 'If Muster stops trying while it offers the next method, it says why, and which answer helps.',
  'answer-helps': 'Once AWS works, the advised answers move the writer, or give a healthy home back.',
  'one-approval': 'Once AWS works, one more approval is enough.',
  'approval-is-needed': 'Users do not wait for a new approval while the old one covers the loss.',
} as const;

export type Property = keyof typeof PROPERTIES;

/** Takes note that a property does not hold in this world. */
export type Report = (property: Property, world: World) => void;

/** A request without a limit counts as approving nothing here, so that it needs a named exception. */
export const exceedsApproval = (world: World, wroteUntil_s?: number): boolean =>
  getLoss_s(world, wroteUntil_s) > (world.approvedLoss_s ?? 0);

/** Judges every try as if it took effect, because Muster cannot know which one will. */
export function judgeTry(world: World, canLose: boolean, report: Report): void {
  if (canLose && exceedsApproval(world)) report('loss-at-try', world);
  if (world.isAbortRequested) report('no-try-after-abort', world);
}

export function judgeEnd(world: World, operation: Operation, report: Report): void {
  const { effect, end } = world;
  if (end === 'failed') report('step-goes-on', world);
  if (end === 'aborted' && effect !== undefined) report('no-move-after-abort', world);
  if (end !== 'moved') return;

  if (canOfferAbort(operation)) report('abort-closes', world);
  // `judgeTry` has already reported a try that exceeded the approval when it was made.
  if (effect?.canLose && !effect.wasExcessive && exceedsApproval(world)) report('loss-at-move', world);
}

/** 30 s until the next try would be due, 30 s for the last one's effect, and two polls. */
const TRIES_OVER_AFTER_S = 95;

/** A try is about to follow an approval or a restart of the step. */
const haveTriesStopped = ({ approvedAt_s, now_s, stepAwayUntil_s, triedAt_s }: World): boolean =>
  now_s - Math.max(triedAt_s, approvedAt_s, stepAwayUntil_s) > TRIES_OVER_AFTER_S;

export function judgeAbort(world: World, operation: Operation, report: Report): void {
  if (world.end !== undefined || world.effect !== undefined || world.isAbortRequested) return;
  if (haveTriesStopped(world) && !canOfferAbort(operation)) report('abort-opens', world);
}

/** Judges a world in which users are still down, although AWS would have accepted the call for minutes. */
export function judgeOutage(world: World, operation: Operation, report: Report): void {
  if (!hasQuestion(operation)) {
    report('question', world);
    return;
  }

  // `notify` sends the first page of an automatic promote, so only the reconciler's repeat shows here.
  const pageWithin_minutes = 1 + (isApprovedByMuster(operation) ? PAGE_REPEAT_MINUTES : 0);
  if (!findDueMovePage(operation, undefined, getNow_ms(world) + pageWithin_minutes * 60_000)) report('page', world);

  const request = findOpenRequest(operation);
  if (request === undefined || !operation.plan.forced) return;
  if (!request.isRenewal && !doesDeclineReplan(operation)) report('hold-is-explained', world);

  const hasApprovalEnded = world.path.includes('expire') || world.path.includes('decline');
  if (!hasApprovalEnded && !exceedsApproval(world)) report('approval-is-needed', world);
}
