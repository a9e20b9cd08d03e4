import { RESYNCING_REASON } from '../../../core/data/unfinished-copy.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { findApproval_ms, SAMPLE_EVERY_MS } from '../rules/rule.ts';
import { findKeptDatabase, type Stage } from '../stage.ts';
import { type IsKept, readKeptWrites } from './kept-writes.ts';
import type { Truth } from './truth.ts';

/** People gave up so much of what `region` had committed until an instant. */
interface ApprovedLoss {
  readonly region: string;
  readonly until_ms: number;
  readonly loss_ms: number;
}

/**
 * Returns the time until which a `keep` gives up writes knowingly. If its dialog opened while all users were beside
 * the kept database, people expect no later write in the other one, unless the plan warned of that.
 * If Muster said that no user has written there, they expect none at all.
 */
export function findKnownUntil_ms(
  { facts, plan, request }: Operation,
  history: readonly Pick<Truth, 'at_ms' | 'committedIn' | 'routedTo'>[],
): number {
  const stayed = facts.lastWriter?.usersStayed;
  const drafted_ms = Date.parse(request.draftedAt);
  const sample = history.findLast(({ at_ms }) => at_ms <= drafted_ms);
  const wasUnused = sample?.routedTo === plan.to && !sample.committedIn.includes(plan.from);
  const wasWarned = facts.warnings?.some((warning) => warning.includes('may write to the database that you give up'));
  if (stayed !== undefined && stayed.writeRisk === undefined && !wasWarned) return 0;
  return wasUnused && !wasWarned ? drafted_ms : Number.POSITIVE_INFINITY;
}

/** An approval covers no write after the writer's move, also if its request called the loss unknown. */
const listApprovedLosses = (stage: Stage, app: RunningApplication, history: readonly Truth[]): ApprovedLoss[] =>
  stage.listOperations(app).flatMap((operation) => {
    const { facts, noReturn, plan, steps, ended } = operation;
    const isGivenUp = findKeptDatabase(plan) !== undefined;
    const approved_ms = findApproval_ms(operation);
    if (!(isGivenUp || (plan.forced && noReturn)) || approved_ms === undefined) return [];
    const moved_ms = Date.parse(steps.get('promote-database')?.endedAt ?? ended?.at ?? '') || stage.now_ms();
    const ofOldWriter = {
      region: plan.from,
      until_ms: isGivenUp ? Math.min(moved_ms, findKnownUntil_ms(operation, history)) : moved_ms,
      loss_ms: !isGivenUp && facts.expectedLoss_s.known ? facts.expectedLoss_s.value * 1000 : Number.POSITIVE_INFINITY,
    };
    // An unfinished copy has replaced the standby's volume, so it also lacks what the standby committed as an earlier writer.
    const isCopyUnfinished = !facts.expectedLoss_s.known && facts.expectedLoss_s.why === RESYNCING_REASON;
    return isCopyUnfinished ? [ofOldWriter, { ...ofOldWriter, region: plan.to, until_ms: approved_ms }] : [ofOldWriter];
  });

/** Returns for each sample the share of users' writes that were acknowledged and are gone, beyond the approved losses. */
export function computeLostShares(
  history: readonly Pick<Truth, 'at_ms' | 'committedIn' | 'failingShare'>[],
  isKept: IsKept,
  approved: readonly ApprovedLoss[],
): number[] {
  const unspent = approved.map((loss) => ({ ...loss }));
  return history.map(({ at_ms, committedIn, failingShare }) => {
    const lostIn = committedIn.filter((region) => !isKept(at_ms, region));
    const loss = unspent.find(({ region, until_ms }) => lostIn.includes(region) && at_ms <= until_ms);
    const unapproved = lostIn.filter((region) => region !== loss?.region || loss.loss_ms <= 0);
    if (loss !== undefined) loss.loss_ms -= SAMPLE_EVERY_MS;
    return unapproved.length === 0 ? 0 : ((1 - failingShare) * unapproved.length) / committedIn.length;
  });
}

/**
 * Returns the share of lost writes for each sample. Call it at the end of a run. A write counts as lost if the writer
 * lacks it, even if a snapshot has it.
 */
export function measureLostShares(stage: Stage, app: RunningApplication, history: readonly Truth[]): number[] {
  const writer = history.findLast((sample) => sample.writer !== undefined)?.writer ?? app.config.home;
  return computeLostShares(history, readKeptWrites(app, writer), listApprovedLosses(stage, app, history));
}
