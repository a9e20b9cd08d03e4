import { known } from '../base/observed.ts';
import { getMoveRules, isWriterMove } from '../data/kinds.ts';
import { getLargestLoss_s, hasUnconfirmedStore, NO_STORE_REASON } from '../data/stores.ts';
import { getReplicatedUntil } from '../plan/loss.ts';
import { findLagEstimate } from '../plan/loss-estimate.ts';
import type { MovePlan, Plan, PlanFacts } from '../plan/plan.ts';
import { quoteForReport } from './block-kit.ts';
import { formatStoreLosses, formatUnconfirmedLoss, listLateWriteNotices } from './stores.ts';
import { formatDuration, formatSlackDateTime } from './text.ts';

/**
 * Returns what may be lost, in words. An unknown loss is never shown as zero. `plannedAt` is when the facts were
 * observed.
 */
export function formatLoss(plan: MovePlan, facts: PlanFacts, plannedAt: string): string {
  const storesText = formatStoreLosses(facts.data, true) || (formatUnconfirmedLoss(facts.data) ?? '');
  const deliveryNote = listLateWriteNotices(plan, facts.data)
    .map((notice) => `. ${notice.replace(/\.$/, '')}`)
    .join('');
  if (isWriterMove(plan)) {
    const databaseText = formatDatabaseLoss(plan, facts, plannedAt);
    return storesText === '' ? databaseText : `${databaseText}. Beside the database: ${storesText}${deliveryNote}`;
  }
  if (facts.data === undefined) return `*not measured*: ${NO_STORE_REASON}`;
  if (storesText !== '') return `${storesText}${deliveryNote}`;
  return facts.data.length === 0 ? 'none: the application stores no data' : `none: ${plan.to} has all data`;
}

function formatDatabaseLoss(plan: Plan, facts: PlanFacts, plannedAt: string): string {
  const { method } = plan.database;
  if (method === 'switchover' && facts.expectedLoss_s.known)
    return `none: ${getMoveRules(plan).losslessReason} until ${plan.to} has everything`;
  const { expectedLoss_s } = facts;
  if (method === 'adopt')
    return `unknown: ${expectedLoss_s.known ? 'not measured by Muster' : quoteForReport(expectedLoss_s.why)}`;
  if (!expectedLoss_s.known)
    return `*unknown*: ${quoteForReport(expectedLoss_s.why)}. If you approve, you accept a loss that Muster could not measure`;
  const basisText = `${formatBoundBasis(plan, facts, expectedLoss_s.value)} the plan of ${formatSlackDateTime(plannedAt)}`;
  const stillDownText =
    facts.lossIfStillDown_s === undefined
      ? ''
      : `, and ${formatDuration(Math.ceil(facts.lossIfStillDown_s))} if ${plan.from} stays down`;
  return `at most *${formatDuration(Math.ceil(expectedLoss_s.value))}* of writes (${basisText})${stillDownText}`;
}

/** Returns the evidence for a bound. A lag that is no estimate of the loss appears as the time that it proves. */
function formatBoundBasis({ to }: Plan, facts: PlanFacts, bound_s: number): string {
  const lag = findLagEstimate(facts, bound_s);
  if (lag !== undefined)
    return `lag ${formatDuration(lag.lag_ms / 1000)}, measured ${formatDuration(lag.age_s)} before`;
  const replicatedUntil = getReplicatedUntil(facts.lag, facts.observedAt);
  return replicatedUntil.known
    ? `${to} has all writes until ${formatSlackDateTime(replicatedUntil.value)}, according to`
    : 'bound from';
}

/** Returns the possible data loss as short plain text, for a notification or a dialog. */
export function formatLossShort(
  plan: { readonly database: Pick<Plan['database'], 'method'> },
  {
    expectedLoss_s: databaseLoss_s,
    data = [],
    lossIfStillDown_s,
  }: Pick<PlanFacts, 'expectedLoss_s' | 'data' | 'lossIfStillDown_s'>,
): string {
  const { method } = plan.database;
  const unmeasuredCount = data.filter(({ loss }) => loss === 'not-measured').length;
  const maxLoss_s = getLargestLoss_s(method === 'switchover' && databaseLoss_s.known ? known(0) : databaseLoss_s, data);
  if (method === 'adopt') return 'data loss unknown: the database was moved before';
  if (!maxLoss_s.known)
    return method === 'failover' || method === 'detach'
      ? 'data loss UNKNOWN: not measurable'
      : 'data loss not measured';
  if (maxLoss_s.value === 0) return hasUnconfirmedStore(data) ? 'no data loss expected' : 'no data lost';
  const unmeasuredNote =
    unmeasuredCount === 0 ? '' : `, ${unmeasuredCount} store${unmeasuredCount === 1 ? '' : 's'} not measured`;
  return `at most ${formatDuration(Math.ceil(maxLoss_s.value))} of writes lost${unmeasuredNote || formatStillDownNote(getLossIfStillDown_s({ data, lossIfStillDown_s }))}`;
}

/** Returns the largest loss of the database and the stores if home takes no more writes, if the plan states one. */
export function getLossIfStillDown_s({
  data,
  lossIfStillDown_s,
}: Pick<PlanFacts, 'data' | 'lossIfStillDown_s'>): number | undefined {
  const loss_s = lossIfStillDown_s === undefined ? undefined : getLargestLoss_s(known(lossIfStillDown_s), data);
  return loss_s?.known ? loss_s.value : undefined;
}

export const formatStillDownNote = (loss_s: number | undefined): string =>
  loss_s === undefined ? '' : ` (${formatDuration(Math.ceil(loss_s))} if home stays down)`;
