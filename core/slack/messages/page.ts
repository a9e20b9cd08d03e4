import { getPhase, isAwaitingDecision, listPendingApprovers } from '../../approvals/phase.ts';
import { withPendingPlan } from '../../approvals/rounds.ts';
import type { Config } from '../../base/config/schema.ts';
import { formatNamesById } from '../../base/people.ts';
import { getStepRules, type StepId } from '../../base/step-rules.ts';
import type { Vote } from '../../operation/folds/rounds.ts';
import { getCurrentRound, type Operation } from '../../operation/operation.ts';
import { formatLockCommands, PAGE_REPEAT_MINUTES } from '../../operation/page-repeat.ts';
import { formatUtcTime, prefixIfDrill, replaceSlackDatesWithUtc } from '../../wording/text.ts';
import { formatArmedMoveAnnouncement } from './armed.ts';
import { formatWayBackLines } from './choices.ts';
import { formatLossSentence } from './measured.ts';
import { formatGrowingLossNotice } from './next-action.ts';
import { formatPlainSummary } from './root.ts';
import { formatApproveAloneHint } from './state.ts';
import { describeStoppedStep } from './stopped-call.ts';
import { describeUsers, isLossGrowing } from './users.ts';

export const formatChannelUrl = ({ slack }: Config): string =>
  `https://slack.com/app_redirect?team=${slack.team_id}&channel=${slack.channel}`;

/**
 * Returns what a pager shows: the summary in plain text, and both ways to answer, because the approver may be unable to
 * open Slack.
 */
export function formatApprovalPage(
  operation: Operation,
  config: Config,
  summary: string,
  whyPaged: string,
  waitingOperations: readonly Operation[] = [operation],
): { readonly subject: string; readonly text: string } {
  const round = getCurrentRound(operation);
  const approvers = waitingOperations.flatMap((waiting) =>
    waiting.rounds.slice(-1).flatMap((openRound) => listPendingApprovers(waiting, config, openRound)),
  );
  const approverNames = [...new Map(approvers.map(({ id, name }) => [id, name])).values()];
  const channelUrl = formatChannelUrl(config);
  const announcement = formatArmedMoveAnnouncement(operation);
  if (announcement !== undefined) {
    const vetoText = `To prevent it, press Decline in Slack: ${channelUrl}\nWithout Slack, in a terminal: npx --no-install muster abort ${operation.id}`;
    return {
      subject: replaceSlackDatesWithUtc(announcement),
      text: `${summary}\n${vetoText}\nWithout an answer, Muster moves it.`,
    };
  }
  return {
    subject: `${prefixIfDrill(withPendingPlan(operation).plan, 'Muster')}: ${operation.application} needs your approval by ${formatUtcTime(round?.deadline ?? operation.request.draftedAt)}`,
    text: [
      summary,
      `To answer in Slack: ${channelUrl}`,
      `Without Slack, in a terminal: npx --no-install muster approve ${operation.id} (docs/on-call/no-slack.md, section "Slack is down")`,
      `You are paged because ${whyPaged}. Can approve: ${approverNames.join(', ') || 'no one else is configured'}.`,
      ...(round === undefined ? [] : formatApproveAloneHint(operation, round).map((line) => line.replaceAll('`', ''))),
      'Without an answer, nothing moves.',
    ].join('\n'),
  };
}

/** Returns what a pager shows when one person has decided alone. The others can still stop the operation. */
function formatSoloApprovalPage(
  { id, application }: Operation,
  config: Config,
  { identity, reason = '' }: Vote,
): { readonly subject: string; readonly text: string } {
  const approverName = formatNamesById(config, [identity]);
  return {
    subject: `Muster: ${approverName} moves ${application} ALONE`,
    text: [
      `${approverName} approved ${id} alone, because no one else answered: ${reason}`,
      `To stop it before the point of no return: /dr abort ${application} in Slack, or npx --no-install muster abort ${id}`,
      `To follow it: npx --no-install muster watch ${id}`,
    ].join('\n'),
  };
}

/** Returns what a pager shows once no answer is needed any more. */
function formatResolvedPage(operation: Operation, config: Config): { readonly subject: string; readonly text: string } {
  const { id, application, abort, ended } = operation;
  const { outcome, by = [] } = getCurrentRound(operation)?.decision ?? {};
  const decidedByText = by.length === 0 ? '' : ` by ${formatNamesById(config, by)}`;
  // Another member of a group may have moved on its own team's approval.
  const effectText = id === operation.request.group?.id ? '' : '. Nothing was moved';
  const resolution =
    abort !== undefined
      ? `was aborted by ${formatNamesById(config, [abort.identity])}`
      : outcome === 'expired'
        ? `was not answered in time${effectText}`
        : outcome === undefined || outcome === 'not-needed'
          ? `is over: ${ended?.outcome ?? 'no approval is needed'}`
          : `was ${outcome}${decidedByText}`;
  return {
    subject: `${prefixIfDrill(withPendingPlan(operation).plan, 'Muster')}: ${application} no longer needs your approval`,
    text: `${id} ${resolution}. To follow it: npx --no-install muster watch ${id}`,
  };
}

export function formatStallPage(
  operation: Operation,
  step: StepId,
  config: Config,
): { readonly subject: string; readonly text: string } {
  const { application, id, plan, steps } = operation;
  return {
    subject: `${prefixIfDrill(plan, 'Muster')}: the move of ${application} is stuck and needs your decision`,
    text: [
      `"${getStepRules(step).title}" is stuck in ${steps.get(step)?.region ?? plan.to}: ${steps.get(step)?.pause?.why}`,
      replaceSlackDatesWithUtc(
        `${describeStoppedStep(operation, step) ?? 'Muster keeps trying.'} ${describeUsers(operation)?.sentence ?? ''}`,
      ),
      ...formatWayBackLines(operation).map((line) => line.replaceAll(/[*`]/g, '')),
      `To answer in Slack: ${formatChannelUrl(config)}`,
      `Without Slack, in a terminal: npx --no-install muster watch ${id}`,
    ].join('\n'),
  };
}

/** Returns what a pager shows about a move that waits for a decision, or that does not advance. */
export function formatWaitingMovePage(
  move: Operation,
  config: Config,
  now: string,
  willRepeat: boolean,
): { readonly subject: string; readonly text: string } {
  const { application, id, plan } = move;
  const isAsking = isAwaitingDecision(getPhase(move, config, now));
  const repeatLine = `This page repeats every ${PAGE_REPEAT_MINUTES} minutes while users wait. To stop the pages: ${formatLockCommands(application)}. A running or stuck step then continues, but Muster no longer retries a paused one.`;
  return {
    subject: `${prefixIfDrill(plan, 'Muster')}: the move of ${application} ${isAsking ? 'is stuck and needs your decision' : 'is slow, and users wait'}`,
    text: [
      formatPlainSummary(move, config, now),
      `To ${isAsking ? 'answer' : 'follow it'} in Slack: ${formatChannelUrl(config)}`,
      `Without Slack, in a terminal: npx --no-install muster watch ${id}`,
      ...(willRepeat ? [repeatLine] : []),
    ].join('\n'),
  };
}

export const formatStallOverPage = (
  { application, id, plan }: Operation,
  step: StepId,
  news: 'has ended' | 'continues' = 'has ended',
): { readonly subject: string; readonly text: string } => ({
  subject: `${prefixIfDrill(plan, 'Muster')}: the move of ${application} no longer needs your decision`,
  text: `"${getStepRules(step).title}" ${news}. To see how: npx --no-install muster watch ${id}`,
});

export function formatGrowingLossPage(
  move: Operation,
  config: Config,
): { readonly subject: string; readonly text: string } {
  const { application, ended, id, plan } = move;
  const lines = [
    isLossGrowing(move)
      ? formatGrowingLossNotice(application, plan.from)
      : `Users could write to the old database in ${plan.from} during the move. The new one lacks those writes.`,
    ...(ended === undefined ? formatWayBackLines(move) : [`${formatLossSentence(move)}.`]),
  ];
  return {
    subject: `${prefixIfDrill(plan, 'Muster')}: ${application} may lose more writes than you approved`,
    text: [
      ...lines.map((line) => line.replaceAll(/[*`]/g, '')),
      `To follow it in Slack: ${formatChannelUrl(config)}`,
      `Without Slack, in a terminal: npx --no-install muster watch ${id}`,
    ].join('\n'),
  };
}

export const formatGrowingLossOverPage = (move: Operation): { readonly subject: string; readonly text: string } => ({
  subject: `${prefixIfDrill(move.plan, 'Muster')}: the move of ${move.application} has ended`,
  text: `${formatLossSentence(move)}. To see what is left to do: npx --no-install muster status ${move.application}`,
});

export const PAGE_FORMATTERS = {
  formatDuePage: (operation: Operation, config: Config, now: string, whyPaged: string) =>
    formatApprovalPage(operation, config, formatPlainSummary(operation, config, now), whyPaged),
  formatSoloApproval: formatSoloApprovalPage,
  formatResolvedPage,
};
