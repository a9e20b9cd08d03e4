import { getDeclineEffect } from '../../approvals/rounds.ts';
import { needsWritesStopped } from '../../data/kinds.ts';
import { getLargestLoss_s, hasUnconfirmedStore } from '../../data/stores.ts';
import { doesTestStillFail } from '../../operation/after-abort.ts';
import { findApprovedRound, type Operation } from '../../operation/operation.ts';
import { doesDeclineStopTries, isSwitchoverRunning } from '../../operation/stall.ts';
import { doesDeclineReplan, findStopBehindOffer } from '../../operation/stopped-call.ts';
import { describeRecovery, isRecoveryNews } from '../../plan/assessment/recovery.ts';
import type { Plan, PlanWithFacts } from '../../plan/plan.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { formatStillDownNote } from '../../wording/loss.ts';
import { formatDuration, quoteFirstSentence } from '../../wording/text.ts';
import { formatSuspectHome } from './home-outage.ts';
import { formatStoppedCall } from './stopped-call.ts';

/**
 * Returns why approval is requested again, or undefined in the first round. `includesLossFigure` is true if the text
 * states the data loss. Without `showsReason`, it reports only an increased loss or the effects of a fallback.
 */
export function describePlanChange(
  operation: Operation,
  showsReason: boolean,
): { text: string; includesLossFigure: boolean } | undefined {
  const [round, previousRound] = operation.rounds.toReversed();
  if (round?.why == null) return undefined;

  // The offer blames AWS, but the obstacle is now Muster's own check. No cut may hide that.
  const stop = findStopBehindOffer(operation);
  if (stop !== undefined) {
    const effects = formatFallbackEffects(operation, findApprovedRound(operation)?.plan);
    return { text: `${formatStoppedCall(operation, stop)}${effects}`, includesLossFigure: false };
  }

  const recovery = describeRecovery(round.plan.from, round.facts, getApprovedApp(operation));
  if (
    recovery !== undefined &&
    isRecoveryNews(operation.rounds.slice(0, -1)) &&
    getDeclineEffect(operation) === 'ends'
  ) {
    const change = doesTestStillFail(operation) ? formatSuspectHome(round.plan.from) : `${recovery}. Decline to stay`;
    return { text: `${change}. Approve ${formatMoveEffect(round)}`, includesLossFigure: false };
  }

  const { lossIfStillDown_s } = round.facts;
  const [currentLoss_s, previousLoss_s] = [round, previousRound].map(
    (approvalRound) => approvalRound?.facts.expectedLoss_s,
  );
  const acceptedLoss_s = previousRound?.decision?.outcome === 'approved' ? previousRound.plan.maxLoss_s : null;
  const hasLossGrown =
    currentLoss_s?.known === true &&
    previousLoss_s?.known === true &&
    acceptedLoss_s !== null &&
    (round.isRenewal ? (lossIfStillDown_s ?? currentLoss_s.value) : currentLoss_s.value) > acceptedLoss_s &&
    round.plan.database.method === previousRound?.plan.database.method;

  const [maxLossText, approvedLossText] = [currentLoss_s, previousLoss_s].map((loss) =>
    loss?.known === true ? formatDuration(Math.ceil(loss.value)) : '',
  );
  const fallbackEffects = formatFallbackEffects(operation, previousRound?.plan);
  if (!hasLossGrown && !showsReason)
    return fallbackEffects === ''
      ? undefined
      : { text: fallbackEffects.replace(/^\. /, ''), includesLossFigure: false };
  return hasLossGrown
    ? {
        text: `more writes may be lost, at most ${maxLossText} now${showsReason ? formatStillDownNote(lossIfStillDown_s) : ''}. You approved ${approvedLossText}`,
        includesLossFigure: hasLossGrown,
      }
    : {
        text: `${quoteFirstSentence(round.why, 140)}${fallbackEffects}`,
        includesLossFigure: hasLossGrown,
      };
}

function formatMoveEffect({ facts, plan }: PlanWithFacts): string {
  if (plan.forced) return 'moves by force';
  const loss_s = getLargestLoss_s(facts.expectedLoss_s, facts.data);
  return loss_s.known && loss_s.value === 0 && !hasUnconfirmedStore(facts.data)
    ? 'moves without loss'
    : 'makes a planned move';
}

/** Explains Approve and Decline when Muster proposes a fallback, such as a failover, for a database move that is stuck. */
function formatFallbackEffects(operation: Operation, previousPlan: Plan | undefined): string {
  const { method } = operation.plan.database;
  const effectByMethod = { failover: 'forces a failover', detach: 'detaches the standby' } as const;
  if (
    (method !== 'failover' && method !== 'detach') ||
    previousPlan === undefined ||
    previousPlan.database.method === method
  )
    return '';
  const declineNote = getDeclineEffect(operation) === 'waits' ? `. *Decline* ${formatDeclineEffect(operation)}` : '';
  if (isSwitchoverRunning({ ...operation, plan: previousPlan }))
    return `. *Approve* tries a failover, which AWS will probably refuse until it gives up the switchover${declineNote}`;
  return `. *Approve* ${needsWritesStopped(previousPlan) ? 'promotes the replica by force' : effectByMethod[method]} instead${declineNote}`;
}

function formatDeclineEffect(operation: Operation): string {
  if (doesDeclineReplan(operation)) return 'brings a new plan';
  return doesDeclineStopTries(operation) ? 'stops trying' : 'keeps waiting';
}
