import { getApprovalRule } from '../../core/approvals/rule.ts';
import { findSoloVote, haveAllPagesFailed, listUnansweredRounds } from '../../core/approvals/solo-approval.ts';
import type { ApprovalConfig, Config } from '../../core/base/config/schema.ts';
import { KIND_TRAITS } from '../../core/base/kinds.ts';
import type { EventData } from '../../core/events/events.ts';
import {
  findOpenVetoWindow,
  formatArmedHold,
  getVetoWindowEnd,
  isApprovedByMuster,
} from '../../core/operation/armed.ts';
import type { ApprovalRound, Vote } from '../../core/operation/folds/rounds.ts';
import { isGroupRound, needsGroupApproval } from '../../core/operation/groups/groups.ts';
import { listAskedTogether } from '../../core/operation/groups/wave-stages.ts';
import { getCurrentRound, type Operation } from '../../core/operation/operation.ts';
import { publishPagerMessage } from '../aws/pager.ts';
import type { RetryPolicy } from '../base/clients.ts';
import { toCallFailure } from '../base/errors.ts';
import { logError } from '../base/log.ts';
import { loadGroupOperations } from '../ledger/group-operations.ts';
import type { StepDependencies } from './dependencies.ts';
import { recordPageOutcome } from './page-outcome.ts';

interface PageText {
  readonly subject: string;
  readonly text: string;
}

/** Formats pager messages. The entry point injects it, because it shares code with the Slack messages. */
interface PageFormatter {
  formatDuePage(
    operation: Operation,
    config: Config,
    now: string,
    why: string,
    members?: readonly Operation[],
  ): PageText;
  formatSoloApproval(operation: Operation, config: Config, vote: Vote): PageText;
  formatResolvedPage(operation: Operation, config: Config): PageText;
}
export type PagingDependencies = StepDependencies & { readonly pageFormatter: PageFormatter };

export interface DuePage {
  readonly round: number;
  /** The escalation stage, counted from 1. */
  readonly stage: number;
  readonly stages: number;
  readonly why: string;
}

const PAGE_RETRY_INTERVAL_MS = 60_000;

/**
 * Returns the pager notification that is due for the open approval round, if any. It is due at once if the previous
 * round expired, or if the request could not be posted in Slack (`postingProblem`). Missed escalation stages are
 * skipped, and a failed one is due again after a minute. Pure.
 */
export function findDuePage(
  operation: Operation,
  rule: ApprovalConfig,
  now_ms: number,
  postingProblem?: string,
): DuePage | undefined {
  const round = getCurrentRound(operation);
  if (round === undefined || round.decision !== undefined || operation.ended !== undefined) return undefined;
  const isUrgent = postingProblem !== undefined || shouldPageAtOnce(operation, round);
  const armedPages = planArmedPages(operation, round, rule);
  const stageMinutes = armedPages?.stageMinutes ?? (isUrgent ? [0, ...rule.page_minutes] : rule.page_minutes);
  const elapsed_minutes = (now_ms - Date.parse(round.askedAt)) / 60_000;
  const stage = stageMinutes.filter((after_minutes) => elapsed_minutes >= after_minutes).length;
  const isRetryDue =
    round.pageFailedAt !== undefined && now_ms - Date.parse(round.pageFailedAt) >= PAGE_RETRY_INTERVAL_MS;
  if (stage <= (isRetryDue ? 0 : round.lastPageStage)) return undefined;
  const after_minutes = stageMinutes[stage - 1] ?? 0;
  const why =
    after_minutes === 0
      ? (postingProblem ??
        (isApprovedByMuster(operation)
          ? 'Muster cannot go on by itself'
          : 'the request before this one was not answered at all'))
      : `the approval was not completed for ${after_minutes} ${after_minutes === 1 ? 'minute' : 'minutes'}`;
  return { round: round.round, stage, stages: stageMinutes.length, why: armedPages?.why ?? why };
}

/** Limits a non-urgent request to one successfully sent page, however often the request is repeated. */
function limitToOnePage(page: DuePage, { rounds }: Operation): DuePage | undefined {
  if (listUnansweredRounds(rounds, rounds.at(-1)).some(({ sentPageStages }) => sentPageStages?.length))
    return undefined;
  return { ...page, stages: page.stage, why: `${page.why}. This failback can wait, so Muster pages only once` };
}

/**
 * Returns the paging schedule for an automatic promote. Muster pages at once, and again if it withholds its automatic
 * approval. The usual escalation stages count from that moment, or else from the end of the veto window.
 */
function planArmedPages(operation: Operation, round: ApprovalRound, rule: ApprovalConfig) {
  const vetoEndsAt = getVetoWindowEnd(operation, round);
  if (vetoEndsAt === undefined) return undefined;
  const { armedHold, askedAt } = round;
  const windowEnd_minutes = (Date.parse(armedHold?.at ?? vetoEndsAt) - Date.parse(askedAt)) / 60_000;
  const laterStageMinutes = [...(armedHold ? [0] : []), ...rule.page_minutes].map(
    (minutes) => windowEnd_minutes + minutes,
  );
  return {
    stageMinutes: [0, ...laterStageMinutes],
    why: armedHold ? formatArmedHold(armedHold.says) : 'Muster has requested the promote by itself',
  };
}

/** Records that an automatic promote was announced. The first such record starts the time in which people can veto it. */
export async function recordArmedAnnouncement(
  { ledger }: StepDependencies,
  id: string,
  data: EventData['armed-announced'],
): Promise<void> {
  await ledger.append(ledger.op(id), (records) =>
    records.some(({ event }) => event.type === 'armed-announced')
      ? undefined
      : { type: 'armed-announced', by: 'muster', data },
  );
}

const shouldPageAtOnce = (operation: Operation, round: ApprovalRound): boolean =>
  isApprovedByMuster(operation) ||
  operation.rounds.find((earlier) => earlier.round === round.round - 1)?.decision?.outcome === 'expired';

/** How long a request may take to appear in Slack before that counts as a problem. It normally takes seconds. */
const POST_GRACE_MS = 20_000;

/** Returns why the channel does not show the request for approval, or undefined if it does or still may. */
async function findPostingProblem(
  { id, rounds }: Operation,
  { ledger, config, getNow_ms }: StepDependencies,
): Promise<string | undefined> {
  const round = rounds.at(-1);
  if (round === undefined || round.sentPageStages?.length || getNow_ms() - Date.parse(round.askedAt) < POST_GRACE_MS)
    return undefined;
  const postedEvent = (await ledger.read(ledger.view(id))).findLast(
    ({ event }) => event.type === 'message-posted',
  )?.event;
  if (postedEvent?.type !== 'message-posted') return 'Slack has not taken the request for approval';
  return postedEvent.data.channel === config.slack.channel ? undefined : 'Muster cannot write in its Slack channel';
}

/** Returns false if the ledger already has this stage. A retry is always recorded. */
async function tryRecordPage(
  { ledger }: StepDependencies,
  id: string,
  page: DuePage,
  isRetry: boolean,
): Promise<boolean> {
  const { appended } = await ledger.append(ledger.op(id), (records) =>
    !isRetry &&
    records.some(
      ({ event }) =>
        event.type === 'approval-paged' && event.data.round === page.round && event.data.stage >= page.stage,
    )
      ? undefined
      : { type: 'approval-paged', by: 'step:read-approval', data: page },
  );
  return appended !== undefined;
}

/**
 * Pages the approvers, once per stage. The event is normally written before sending, so a crash cannot cause a second
 * page. After a failed page it is written after sending, so that an undelivered page cannot allow a solo approval.
 */
export async function pageIfDue(
  operation: Operation,
  deps: PagingDependencies,
  canWait: (operation: Operation) => boolean = () => false,
): Promise<void> {
  // Never page for the self-test, which has its own alarm and may post to another channel.
  if (KIND_TRAITS[operation.plan.kind].isInternal) return;

  const stagePage = findDuePage(
    operation,
    getApprovalRule(operation),
    deps.getNow_ms(),
    await findPostingProblem(operation, deps),
  );
  if (stagePage === undefined) return;

  // In a group, only the first member that awaits approval sends the page.
  const members = await loadMembersIfGroupRound(operation, deps);
  if (members !== undefined && members.find(needsGroupApproval)?.id !== operation.id) return;

  const canAllWait = (members?.filter(needsGroupApproval) ?? [operation]).every(canWait);
  const duePage = canAllWait ? limitToOnePage(stagePage, operation) : stagePage;
  if (duePage === undefined) return;

  const { pageFailedAt, lastPageStage = 0 } = getCurrentRound(operation) ?? {};
  const isAfterFailure = pageFailedAt !== undefined || haveAllPagesFailed(members ?? [operation]);
  const isRetry = duePage.stage <= lastPageStage;
  if (!isAfterFailure && !(await tryRecordPage(deps, operation.id, duePage, isRetry))) return;

  const now = new Date(deps.getNow_ms()).toISOString();
  const { subject, text } = deps.pageFormatter.formatDuePage(operation, deps.config, now, duePage.why, members);
  try {
    await publishPagerMessage(deps.config, { incidentName: operation.id, subject, text });
  } catch (error) {
    // The approval continues without the page. Slack still has the request, and the thread says that the page failed.
    const data = {
      round: duePage.round,
      stage: duePage.stage,
      error: toCallFailure(error).text,
      ...(isRetry && { isRetry }),
    };
    await deps.ledger.append(deps.ledger.op(operation.id), () => ({
      type: 'approval-page-failed',
      by: 'step:read-approval',
      data,
    }));
    return;
  }

  if (isAfterFailure) await tryRecordPage(deps, operation.id, duePage, isRetry);
  if (findOpenVetoWindow(operation) !== undefined)
    await recordArmedAnnouncement(deps, operation.id, { via: 'page', at: new Date(deps.getNow_ms()).toISOString() });
}

/** Returns the members that share the operation's question, or undefined if the question is its own. */
async function loadMembersIfGroupRound(operation: Operation, { ledger }: StepDependencies) {
  const { group } = operation.request;
  if (group === undefined || !isGroupRound(operation, getCurrentRound(operation))) return undefined;
  return listAskedTogether(operation, await loadGroupOperations(ledger, group));
}

/** One short attempt, so that SNS cannot delay an approved operation. */
export const SINGLE_QUICK_TRY: RetryPolicy = { timeout_ms: 2_000, attempts: 1, isBestEffort: false };

/** Returns whether people were paged for the last decision, or for the unanswered requests before it. Pure. */
export const wereApproversPaged = ({ rounds }: Pick<Operation, 'rounds'>): boolean =>
  listUnansweredRounds(rounds, rounds.at(-1)).some(({ lastPageStage }) => lastPageStage > 0);

/** Opens a separate pager incident when one person has approved alone. Muster never resolves that incident. */
export async function pageSoloApproval(operation: Operation, deps: PagingDependencies): Promise<void> {
  const { config, pageFormatter } = deps;
  const vote = findSoloVote(getCurrentRound(operation));
  if (vote === undefined) return;
  const hasSoloVote = (member: Operation) =>
    getCurrentRound(member)?.votes.some(({ choice }) => choice === vote.choice);
  if (((await loadMembersIfGroupRound(operation, deps))?.find(hasSoloVote) ?? operation).id !== operation.id) return;
  try {
    const sending = publishPagerMessage(
      config,
      { incidentName: `${operation.id}-alone`, ...pageFormatter.formatSoloApproval(operation, config, vote) },
      SINGLE_QUICK_TRY,
    );
    await recordPageOutcome(deps.ledger, operation, sending);
  } catch (error) {
    logError('the page about a decision of one person was not sent', {
      operation: operation.id,
      why: toCallFailure(error).text,
    });
  }
}

/** Resolves the pager incident once no approval is pending. After an automatic promote, people must resolve it. */
export async function resolvePagerIncident(
  operation: Operation,
  { config, pageFormatter }: PagingDependencies,
): Promise<void> {
  const isUnattended = isApprovedByMuster(operation) && operation.rounds.length === 1;
  if (!wereApproversPaged(operation) || isUnattended) return;
  try {
    await publishPagerMessage(
      config,
      { incidentName: operation.id, ...pageFormatter.formatResolvedPage(operation, config), isResolved: true },
      SINGLE_QUICK_TRY,
    );
  } catch (error) {
    // Only log the failure. The approvers have answered, so they can close the incident themselves.
    logError('the page was not cleared', { operation: operation.id, why: toCallFailure(error).text });
  }
}
