import type { Config } from '../../base/config/schema.ts';
import { known } from '../../base/observed.ts';
import { formatCount } from '../../base/units.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { largestLoss_s } from '../../data/stores.ts';
import { isAwaitingRecheck } from '../../engine/drafts.ts';
import { quoteText } from '../../engine/format/block-kit.ts';
import { formatLossShort } from '../../engine/format/loss.ts';
import { formatDowntime } from '../../engine/format/text.ts';
import type { GroupRequest } from '../../engine/group-request.ts';
import type { PlanChoice } from '../../engine/ledger.ts';
import type { Operation } from '../../engine/operation.ts';
import { withPendingPlan } from '../../engine/rounds.ts';
import { formatWarnings } from '../../slack/messages/decision.ts';
import { formatPlainSummary } from '../../slack/messages/root.ts';

/** What a line says of an application. */
export type MemberPlan = Pick<PlanChoice, 'plan' | 'facts'> & { readonly warnings: readonly string[] };

export function toMemberPlan(operation: Operation, config: Config): MemberPlan {
  const pending = withPendingPlan(operation);
  return { plan: pending.plan, facts: pending.facts, warnings: formatWarnings(pending, config, 0) };
}

/** Returns why a plan needs a decision of its own, or undefined if it can go with its group. */
export function findLeftOutReason({ plan, facts }: Pick<PlanChoice, 'plan' | 'facts'>): string | undefined {
  const next = `Decide on it by itself: \`/dr promote ${plan.application}\`.`;
  if (isAwaitingRecheck({ plan, facts })) return `Its checks of ${plan.from} did not finish. ${next}`;
  if (facts.stay !== undefined) return `Muster proposes not to move it: ${plan.from} serves its users. ${next}`;
  return plan.database.method === 'detach'
    ? `Its database in ${plan.from} stays writable after this move. ${next}`
    : undefined;
}

/** An unknown loss of a database is the worst. Where nothing is measured, that ranks just above no loss. */
function rankLoss_s({ plan, facts }: MemberPlan): number {
  const { isLossless, losslessReason } = getMoveRules(plan);
  const loss = largestLoss_s(isLossless ? known(0) : facts.expectedLoss_s, facts.data);
  if (loss.known) return losslessReason === null && facts.data === undefined ? 0.5 : loss.value;
  return isLossless ? 0.5 : Number.MAX_VALUE;
}

export const sortWorstFirst = (plans: readonly MemberPlan[]): readonly MemberPlan[] =>
  plans.toSorted((a, b) => rankLoss_s(b) - rankLoss_s(a));

/** Returns how many applications move, the worst loss, and what else the list below or in the thread has to say. */
export function formatGroupSummary(
  { members, leftOut }: GroupRequest,
  plans: readonly MemberPlan[],
): readonly string[] {
  const [worst] = sortWorstFirst(plans);
  if (worst === undefined) return ['*No application can move.*'];
  const asked = members.filter(({ application }) => plans.some(({ plan }) => plan.application === application));
  const waves = new Set(asked.map(({ wave }) => wave)).size;
  const forced = plans.filter(({ plan }) => plan.forced).length;
  const warned = plans.filter(({ warnings }) => warnings.length > 0).length;
  const counts = [
    `*${formatCount(plans.length, 'application')}* to ${worst.plan.to}${waves > 1 ? ` in ${waves} waves` : ''}`,
    ...(forced === 0 ? [] : [`*${forced === plans.length ? '' : `${forced} `}by force*`]),
    ...(warned === 0 ? [] : [`${warned} with warnings`]),
    ...(leftOut.length === 0 ? [] : [`*${leftOut.length} left out*`]),
  ];
  return [`${counts.join(', ')}.`, `*Worst loss:* ${formatLossShort(worst.plan, worst.facts)}.`];
}

/** Returns a line for each application, the worst loss first, and then for each that is left out. */
export function formatMemberLines({ members, leftOut }: GroupRequest, plans: readonly MemberPlan[]): readonly string[] {
  const lastWave = Math.max(...members.map(({ wave }) => wave));
  const lines = sortWorstFirst(plans).map(({ plan, facts, warnings }) => {
    const wave = members.find(({ application }) => application === plan.application)?.wave;
    const method = plan.database.method === 'none' ? 'no database' : plan.database.method;
    const where = `${lastWave > 1 ? `wave ${wave}, ` : ''}from ${plan.from}, ${method}`;
    const cost = `${formatLossShort(plan, facts)}; downtime ${formatDowntime(facts)}${wave === 1 ? '' : ' once its wave begins'}`;
    return [`• *${plan.application}* (${where}): ${cost}.`, ...warnings].join(' ');
  });
  const others = leftOut.map(({ application, wave, why, isAwaited }) => {
    const order =
      wave >= lastWave ? '' : isAwaited ? ' Later waves wait for it.' : ' *Later waves do not wait for it.*';
    return `• *${application} is left out.* ${quoteText(why, 300)}${order}`;
  });
  return [...lines, ...others];
}

/** Returns what the message of each operation would say at its end. */
export const formatEndLines = (members: readonly Operation[], config: Config, now: string): readonly string[] =>
  members.map((member) => `• ${quoteText(formatPlainSummary(member, config, now), 1_200)}`);
