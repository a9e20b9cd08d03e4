import { withPendingPlan } from '../approvals/rounds.ts';
import type { Config } from '../base/config/schema.ts';
import { groupBy } from '../base/group-by.ts';
import { mayDeleteDatabase } from '../base/mode.ts';
import { known } from '../base/observed.ts';
import { formatCount } from '../base/units.ts';
import { getMoveRules, isWriterMove, leavesOldWriter } from '../data/kinds.ts';
import { getRebuild } from '../data/rebuild.ts';
import { getLargestLoss_s } from '../data/stores.ts';
import type { PlanChoice } from '../events/events.ts';
import { type GroupRequest, isWaveRequest } from '../events/group-request.ts';
import { hasFurtherEntrances } from '../operation/entrances.ts';
import { isAwaitingRecheck } from '../operation/folds/drafts.ts';
import { needsOwnDecision } from '../operation/groups/groups.ts';
import { needsOwnFailback } from '../operation/groups/wave-stages.ts';
import { findHomeRecovery } from '../operation/home-recovery.ts';
import type { Operation } from '../operation/operation.ts';
import { isMoveFromHome, type Plan } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { areWritesUntried, pickAvailabilityWording } from '../plan/untried-writes.ts';
import { formatDecisionWarnings, listCutWarnings, WHOLE_WARNINGS_HEADING } from '../slack/messages/decision.ts';
import { listCurrentRollbackAdvice } from '../slack/messages/partial-outage.ts';
import { formatPlainSummary } from '../slack/messages/root.ts';
import { getApprovalStage } from '../slack/messages/stage.ts';
import { canFailbackWait } from '../steps/diagnosis/waiting-failback.ts';
import { listHomeReadinessDoubts } from '../steps/preflight/doubts.ts';
import { mayFailbackBeUrgent } from '../steps/preflight/wave-wait.ts';
import { formatList, quoteProse, quoteText } from '../wording/block-kit.ts';
import { formatLossShort } from '../wording/loss.ts';
import { capitalize, formatExpectedDowntime, quoteFirstSentence, withFullStop } from '../wording/text.ts';

/** The data for one application's line in a group's message or dialog. */
export type MemberPlan = Pick<PlanChoice, 'plan' | 'facts'> & {
  readonly warnings: readonly string[];
  /** `database.mayDelete` is false. */
  readonly isDeletedByPeople?: boolean;
  /** True for a failback's first stage, which loses nothing. The approval of its move shows the loss. */
  readonly isPreparation?: boolean;
};

export function toMemberPlan(operation: Operation, config: Config): MemberPlan {
  const pending = withPendingPlan(operation);
  const app = getApprovedApp(pending);
  const stage = getApprovalStage(pending);
  const doubts = stage?.isLast ? listHomeReadinessDoubts(pending, app) : [];
  const doubtLines = doubts.map((doubt) => `:warning: ${withFullStop(quoteText(capitalize(doubt), 240))}`);
  return {
    plan: pending.plan,
    facts: pending.facts,
    warnings: [...doubtLines, ...formatDecisionWarnings(pending, config, 0)],
    isPreparation: stage?.isLast === false,
    isDeletedByPeople: app !== undefined && !mayDeleteDatabase(app),
  };
}

/** Returns the line that names the stage of a wave's members. It calls home ready only if that holds for all of them. */
export function listStageLines(members: readonly Operation[]): readonly string[] {
  const pending = members.map(withPendingPlan);
  const doubted = pending.find((member) => listHomeReadinessDoubts(member, getApprovedApp(member)).length > 0);
  const shown = doubted ?? pending.find((member) => !canFailbackWait(member)) ?? pending[0];
  const stage = shown && getApprovalStage(shown);
  return stage === undefined ? [] : [doubted && stage.isLast ? stage.shortLine : stage.line];
}

export const hasMemberRecovered = (member: Operation): boolean =>
  findHomeRecovery(withPendingPlan(member)) !== undefined;

const formatRecoveredLabel = (isUntried: boolean): string =>
  `:warning: *${pickAvailabilityWording(isUntried).serving} again:*`;

export const RECOVERED_LABELS: readonly string[] = [false, true].map(formatRecoveredLabel);

/** Returns a line that names the members whose outage has ended. The others may need them to move, so it gives no advice. */
export function listRecoveryLines(members: readonly Operation[]): readonly string[] {
  const recovered = members.filter(hasMemberRecovered);
  const label = formatRecoveredLabel(recovered.some((member) => areWritesUntried(getApprovedApp(member))));
  const names = recovered.map(
    (member) => `${member.application}${hasFurtherEntrances(member) ? ' (main entrance)' : ''}`,
  );
  const shownCount = names.slice(0, 3).join().length > 40 ? 1 : 3;
  return names.length === 0 ? [] : [`${label} ${formatList(names, shownCount)}.`];
}

/** Returns each advice against a move once, with the names of the members that it concerns. */
export function listRollbackLines(members: readonly Operation[]): readonly string[] {
  const namesByAdvice = new Map<string, string[]>();
  for (const member of members)
    for (const advice of listCurrentRollbackAdvice(withPendingPlan(member)))
      namesByAdvice.set(advice, [...(namesByAdvice.get(advice) ?? []), member.application]);
  return [...namesByAdvice].map(([advice, names]) => `${formatList(names, 3)}: ${advice}`);
}

export const formatOwnMoveAdvice = ({ application, kind }: Plan): string =>
  `Decide on it by itself: \`/dr ${kind} ${application}\`.`;

function findOwnFailbackReason({ plan, facts }: Pick<PlanChoice, 'plan' | 'facts'>): string | undefined {
  if (getRebuild(plan) !== undefined) return `Its database in ${plan.to} must be created again.`;
  if (needsOwnFailback(plan)) return 'Its move may lose data.';
  return mayFailbackBeUrgent(facts.users) ? 'Not all of its users are served.' : undefined;
}

/** Returns why a plan must be approved separately from its group, or undefined if the group's approval can cover it. */
export function findLeftOutReason({ plan, facts }: Pick<PlanChoice, 'plan' | 'facts'>): string | undefined {
  const advice = formatOwnMoveAdvice(plan);
  if (isAwaitingRecheck({ plan, facts })) return `Its checks of ${plan.from} did not finish. ${advice}`;
  if (facts.stay !== undefined)
    return `Muster proposes not to move it. ${quoteFirstSentence(facts.stay, 70)}. ${advice}`;
  if (!isMoveFromHome(plan)) return findOwnFailbackReason({ plan, facts })?.concat(` ${advice}`);
  return needsOwnDecision(plan) ? `Its database in ${plan.from} stays writable after this move. ${advice}` : undefined;
}

/**
 * Returns the expected data loss as a sort key. An unknown database loss ranks highest. A move that loses no database
 * writes, but whose other data is not measured, ranks just above zero.
 */
function rankLoss({ plan, facts }: MemberPlan): number {
  if (plan.database.method === 'switchover' && !facts.expectedLoss_s.known) return Number.MAX_VALUE;
  const { isLossless, losslessReason } = getMoveRules(plan);
  const largestLoss_s = getLargestLoss_s(isLossless ? known(0) : facts.expectedLoss_s, facts.data);
  if (largestLoss_s.known) return losslessReason === null && facts.data === undefined ? 0.5 : largestLoss_s.value;
  return isLossless ? 0.5 : Number.MAX_VALUE;
}

export const sortByWorstLoss = (plans: readonly MemberPlan[]): readonly MemberPlan[] =>
  plans.toSorted((a, b) => rankLoss(b) - rankLoss(a));

/** Returns a group's summary: how many applications move, are forced, have warnings or are left out, and the worst loss. */
export function formatGroupSummary(
  { members, leftOut }: GroupRequest,
  plans: readonly MemberPlan[],
): readonly string[] {
  const [worst] = sortByWorstLoss(plans);
  if (worst === undefined) return ['*No application can move.*'];
  const plannedMembers = members.filter(({ application }) =>
    plans.some(({ plan }) => plan.application === application),
  );
  const waveCount = new Set(plannedMembers.map(({ wave }) => wave)).size;
  const forcedCount = plans.filter(({ plan }) => plan.forced).length;
  const warnedCount = plans.filter(({ warnings }) => warnings.length > 0).length;
  const countTexts = [
    `*${formatCount(plans.length, 'application')}* to ${worst.plan.to}${waveCount > 1 ? ` in ${waveCount} waves` : ''}`,
    ...(forcedCount === 0 ? [] : [`*${forcedCount === plans.length ? '' : `${forcedCount} `}by force*`]),
    ...(warnedCount === 0 ? [] : [`${warnedCount} with warnings`]),
    ...(leftOut.length === 0 ? [] : [`*${leftOut.length} left out*`]),
  ];
  const countLine = `${countTexts.join(', ')}.`;
  if (worst.isPreparation) return [countLine];

  // Include the unmeasured stores of every application, because each may lose more than the worst measured store.
  const storeLosses = plans.flatMap(({ facts }) =>
    (facts.data ?? []).filter(
      ({ isUnconfirmed, loss }) => facts === worst.facts || isUnconfirmed || loss === 'not-measured',
    ),
  );
  const worstLossText = formatLossShort(worst.plan, { expectedLoss_s: worst.facts.expectedLoss_s, data: storeLosses });
  return [countLine, `*Worst loss:* ${worstLossText}.`, ...listStaleDatabaseWarnings(plans)];
}

function listStaleDatabaseWarnings(plans: readonly MemberPlan[]): readonly string[] {
  const stale = plans.filter(({ plan }) => isMoveFromHome(plan) && getMoveRules(plan).oldDatabaseAfterMove === 'stale');
  if (stale.length === 0) return [];
  const wayBack = formatWayBack(stale);
  return [stale.some(({ plan }) => leavesOldWriter(plan)) ? `*You risk two writers.* ${wayBack}` : wayBack];
}

function formatWayBack(stale: readonly MemberPlan[]): string {
  const byPeopleCount = stale.filter(({ isDeletedByPeople }) => isDeletedByPeople).length;
  if (byPeopleCount === stale.length)
    return `The way back can take hours, and you must first delete ${formatCount(byPeopleCount, 'old database')}.`;
  const byPeopleNote = byPeopleCount === 0 ? '' : ` You must first delete ${byPeopleCount} more.`;
  return `The way back deletes ${formatCount(stale.length - byPeopleCount, 'old database')}, and can take hours.${byPeopleNote}`;
}

/** Returns a line for each application, the worst loss first, and then for each that is left out. */
export function formatMemberLines(group: GroupRequest, plans: readonly MemberPlan[]): readonly string[] {
  const { members, leftOut } = group;
  const lastWave = Math.max(...members.map(({ wave }) => wave));
  const lines = sortByWorstLoss(plans).map(({ plan, facts, isPreparation, warnings }) => {
    const wave = isWaveRequest(group)
      ? undefined
      : members.find(({ application }) => application === plan.application)?.wave;
    const method = isWriterMove(plan)
      ? (getMoveRules(plan).methodTitle?.toLowerCase() ?? plan.database.method)
      : 'no database';
    const moveText = `${wave !== undefined && lastWave > 1 ? `wave ${wave}, ` : ''}from ${plan.from}, ${method}`;
    const lossAndDowntime = isPreparation
      ? `downtime later ${formatExpectedDowntime(facts)}`
      : `${formatLossShort(plan, facts)}; downtime ${formatExpectedDowntime(facts)}${(wave ?? 1) === 1 ? '' : ' once its wave begins'}`;
    return [`• *${plan.application}* (${moveText}): ${lossAndDowntime}.`, ...warnings].join(' ');
  });
  const leftOutLines = leftOut.map(({ application, wave, why, isAwaited, isInStandby }) => {
    const laterWavesNote =
      wave >= lastWave || isInStandby
        ? ''
        : isAwaited
          ? ' Later waves wait for it.'
          : ' *Later waves do not wait for it.*';
    return `• *${application} is left out.* ${quoteProse(why, 300)}${laterWavesNote}`;
  });
  return [...lines, ...leftOutLines];
}

/** Returns the whole text of the warnings that the members' lines cut. Members with the same warning share a line. */
export function formatWholeWarningLines(members: readonly Operation[]): readonly string[] {
  const warnings = members.flatMap((member) =>
    listCutWarnings(withPendingPlan(member)).map((text) => ({ text, application: member.application })),
  );
  const lines = [...groupBy(warnings, ({ text }) => text)].map(
    ([text, alike]) =>
      `• *${formatList(
        alike.map(({ application }) => application),
        5,
      )}:* ${text}`,
  );
  return lines.length === 0 ? [] : [WHOLE_WARNINGS_HEADING, ...lines];
}

/** Returns a one-line summary of each member's operation, in place of the member's own final message. */
export const formatMemberSummaryLines = (
  members: readonly Operation[],
  config: Config,
  now: string,
): readonly string[] => members.map((member) => `• ${quoteText(formatPlainSummary(member, config, now), 1_200)}`);
