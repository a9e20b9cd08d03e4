import type { StoreObserved } from '../../../core/aws/stores.ts';
import type { StoreConfig } from '../../../core/base/config/data.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, type Observed, unknown } from '../../../core/base/observed.ts';
import { estimateStoreLosses } from '../../../core/data/evaluate.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import { type StoreLoss, unmeasuredLoss } from '../../../core/data/store.ts';
import { findDeclaredStores, largestLoss_s } from '../../../core/data/stores.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { getStepData } from '../../../core/engine/step-result.ts';
import {
  computeReportedLoss,
  findHomeSilentSince,
  type HomeResponse,
  type ReportedLoss,
} from '../../../core/plan/loss.ts';
import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import { preflight } from '../../../core/steps/preflight/definition.ts';
import type { PromoteDatabaseData } from '../../../core/steps/promote-database/definition.ts';
import { observeStores } from '../../data/stores.ts';
import { INTERACTIVE_LIMITS } from '../../plan/limits.ts';
import { sampleHome } from '../../plan/observe.ts';

type Loss = ReportedLoss & { readonly data?: readonly StoreLoss[] };

/** Returns the largest measured loss of the database and the stores. Pure. */
export function computeLoss(
  operation: Operation,
  database: PromoteDatabaseData | undefined,
  homeNow: HomeResponse,
  data: readonly StoreLoss[] | undefined,
): Loss {
  const { plan } = operation;
  const databaseLoss =
    getMoveRules(plan).oldSide === 'unchanged' ? undefined : computeDatabaseLoss(operation, database, homeNow);
  if (databaseLoss?.rpo_s === null) return { ...databaseLoss, ...(data === undefined ? {} : { data }) };
  const largest = largestLoss_s(databaseLoss === undefined ? undefined : known(databaseLoss.rpo_s), data);
  return {
    rpo_s: largest.known ? largest.value : null,
    how: largest.known ? (databaseLoss?.how ?? 'the largest loss of any store') : `not measured: ${largest.why}`,
    ...(data === undefined ? {} : { data }),
  };
}

/** Returns since when home was silent in two checks: around the approval, or for a plan that replaced the first one. */
export function findSilentSince(operation: Operation): string | undefined {
  const { facts, steps } = operation;
  const isReplaced = operation.lostRegion !== undefined && facts.observedAt > (steps.get('preflight')?.endedAt ?? '');
  if (!isReplaced) return getStepData(operation, preflight)?.silentSince ?? undefined;
  return findHomeSilentSince(facts, { at: facts.observedAt, lag: facts.lag, home: 'silent' });
}

/** Returns the database's maximum loss. If it relies on home's silence, home must still be silent now. */
function computeDatabaseLoss(
  operation: Operation,
  database: PromoteDatabaseData | undefined,
  homeNow: HomeResponse,
): ReportedLoss {
  const { plan, facts } = operation;
  if (database === undefined) return { rpo_s: null, how: 'not measured' };
  if (database.by === 'switchover')
    return { rpo_s: 0, how: `${getMoveRules(plan).losslessReason} until everything is copied` };
  const { copiedUntil } = database;
  const fence = getLatestFenceVerdict(operation);
  const silentSince = findSilentSince(operation);
  const { answeredAt: homeAnsweredAt } = operation.home;
  const hasAnsweredSince = silentSince !== undefined && homeAnsweredAt !== undefined && homeAnsweredAt > silentSince;
  const isSilent = homeNow === 'silent' && !hasAnsweredSince && (fence === undefined || fence.fence === 'unreachable');
  // A data point newer than the silence shows that home was back in between.
  const wasBack = silentSince !== undefined && copiedUntil !== null && copiedUntil > silentSince;
  return computeReportedLoss({
    from: plan.from,
    copiedUntil: copiedUntil === null ? unknown(database.why) : known(copiedUntil),
    silentSince: isSilent && !wasBack ? silentSince : undefined,
    fencedAt: fence?.fence === 'fenced' ? fence.at : undefined,
    writesAcross: facts.writesAcross ?? undefined,
  });
}

/**
 * Returns the loss of each store. If home was lost and stayed silent, it wrote nothing after the first check, and that
 * bound holds. Otherwise Muster reads the stores again.
 */
export async function observeStoreLoss(operation: Operation, app: ApplicationConfig, now_ms: number) {
  const stores = findDeclaredStores(app);
  if (stores === undefined) return undefined;
  const { plan, facts, rounds } = operation;
  const { answeredAt: homeAnsweredAt } = operation.home;
  // The figures of a planned start say nothing about a forced move.
  const { observedAt, data } = rounds.find((round) => round.plan.forced)?.facts ?? facts;
  const wasSilent = facts.verdict === 'lost' && (homeAnsweredAt === undefined || homeAnsweredAt < observedAt);
  if (plan.forced && wasSilent && data !== undefined) return data;
  const { home_ms, standby } = INTERACTIVE_LIMITS;
  const limits = { source_ms: home_ms, targetRetry: standby, until_ms: now_ms + TIMEOUT_MS };
  const [observation, home] = await Promise.all([
    observeStores(stores, app, plan, now_ms, limits),
    plan.forced || plan.from !== app.home || stores.length === 0 ? undefined : sampleHome(app, INTERACTIVE_LIMITS),
  ]);
  return assessStoreLoss(operation, stores, observation, home?.verdict === 'lost');
}

/** A planned move loses nothing only while the region that it left still delivers its copies. Pure. */
export function assessStoreLoss(
  { plan, steps, facts }: Operation,
  stores: readonly StoreConfig[],
  observation: readonly Observed<StoreObserved>[],
  isSourceLost: boolean,
): readonly StoreLoss[] {
  const move = { from: plan.from, to: plan.to, isForced: plan.forced || isSourceLost };
  const losses = estimateStoreLosses(stores, observation, move, facts.data);
  if (steps.get('await-sync')?.outcome !== 'skipped') return losses;
  // S3's metrics do not show the objects that no rule has copied.
  const skipped = unmeasuredLoss('people did not wait until its objects were copied');
  return losses.map((loss) => (loss.kind === 's3-bucket' && loss.loss === 'none' ? { ...loss, ...skipped } : loss));
}

/** People wait for the result. */
const TIMEOUT_MS = 5_000;
