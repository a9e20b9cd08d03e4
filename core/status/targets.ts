import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { mayMove } from '../base/mode.ts';
import type { Observed } from '../base/observed.ts';
import type { StepId } from '../base/step-rules.ts';
import type { DatabasePlan } from '../data/database-plan.ts';
import { getMoveRules, hasDatabase } from '../data/kinds.ts';
import { listStores } from '../data/stores.ts';
import { listDrillChecks } from '../flows/drill-checks.ts';
import { findMoveJobs, mayJobsWait } from '../jobs/move-jobs.ts';
import { hasDecidedPlacement } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { estimateDowntime } from '../plan/downtime.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { findLateLoss } from '../steps/report/late-writers.ts';
import { formatList } from '../wording/block-kit.ts';
import { findProbableLoss, formatDowntime, formatUpperBound, getDowntimeRange } from '../wording/figures.ts';
import { formatDuration, formatDurationRange, getElapsed_s } from '../wording/text.ts';

/** Whether a move out of a lost home can meet one of `targets` today. It is no part of the verdict "ready". */
export interface TargetStatus {
  readonly objective: 'RTO' | 'RPO';
  readonly target_s: number;
  /** `met` and `missed` were measured in a move. `at risk` and `not proven` rest on an estimate, or on nothing. */
  readonly answer: 'met' | 'missed' | 'at risk' | 'not proven';
  /** The evidence, as plain text. */
  readonly why: string;
  /** Set for `not proven`: what would prove the target, as a sentence. */
  readonly proof?: string;
  /** The id of the move that `why` cites. */
  readonly move?: string;
}

/** A measurement or an estimate. `most_s` is null if nothing bounds it. */
interface Figure {
  readonly least_s: number;
  readonly most_s: number | null;
  readonly text: string;
}

const MAX_PROOF_AGE_S = 365 * 86_400;

const isEndedPromote = (operation: Operation): boolean =>
  isMoveFromHome(operation.plan) && hasDecidedPlacement(operation);
const isTooOld = ({ ended }: Operation, now: string): boolean => getElapsed_s(ended?.at ?? now, now) > MAX_PROOF_AGE_S;

/** Returns whether the moves before this one say nothing more about the targets. */
export const outdatesEarlierMoves = (move: Operation, now: string): boolean =>
  isEndedPromote(move) && (move.plan.forced || isTooOld(move, now));

export const isPassedStandbyDrill = ({ ended, plan }: Operation): boolean =>
  KIND_TRAITS[plan.kind].hasVerdict && ended?.outcome === 'succeeded';

/**
 * Compares `targets` with the moves and the drills in `evidence`, each newest first. No figure is stored, because a loss
 * can be refuted later. `liveLag_ms` replaces the lag of the last drill. Pure.
 */
export function assessTargets(
  app: ApplicationConfig,
  evidence: Observed<readonly Operation[]>,
  now: string,
  liveLag_ms?: number,
): readonly TargetStatus[] | undefined {
  if (app.targets === undefined) return undefined;
  const rto = { objective: 'RTO', target_s: app.targets.rto_minutes * 60 } as const;
  const rpo = { objective: 'RPO', target_s: app.targets.rpo_s } as const;
  if (!evidence.known)
    return [rto, rpo].map((one) => ({ ...one, answer: 'not proven', why: `the ledger was not read: ${evidence.why}` }));

  const promotes = evidence.value.filter(isEndedPromote);
  const drill = evidence.value.find(isPassedStandbyDrill);
  const assess = (target_s: number, estimate: Figure, move: Operation | undefined, measure: typeof measureLoss) => {
    const unproven =
      estimate.least_s > target_s
        ? ({ answer: 'at risk' } as const)
        : ({ answer: 'not proven', proof: describeProof(app, target_s, estimate, move) } as const);
    if (move?.ended === undefined) return { ...unproven, why: estimate.text };

    const { least_s, most_s, text } = measure(move);
    const { forced } = move.plan;
    const why = `${text} in the ${forced ? 'forced' : 'planned'} move of ${formatEndDay(move)}; ${estimate.text}`;
    // A drill ends a miss, because another move would interrupt users. It proves nothing.
    const isDrilledSince = (drill?.ended?.at ?? '') > move.ended.at;
    if (least_s > target_s && !isDrilledSince) return { answer: 'missed', why, move: move.id } as const;

    // A planned move waits neither for an alert nor for a failover, so the whole estimate must fit too.
    const fits = [most_s, forced ? estimate.least_s : estimate.most_s].every((one) => one !== null && one <= target_s);
    const isMet = fits && mayMove(app) && !isTooOld(move, now);
    return { ...(isMet ? ({ answer: 'met' } as const) : unproven), why, move: move.id };
  };

  // A planned move loses nothing whatever the lag, so it counts only if that was refuted.
  const lossMove = promotes.find((move) => move.plan.forced || findLateLoss(move) !== undefined);
  return [
    { ...rto, ...assess(rto.target_s, estimateRecovery(app, drill), promotes[0], measureDowntime) },
    { ...rpo, ...assess(rpo.target_s, estimateLoss(app, drill, liveLag_ms), lossMove, measureLoss) },
  ];
}

/** Names the least disruptive move that can give "met". */
function describeProof(app: ApplicationConfig, target_s: number, { most_s }: Figure, cited?: Operation): string {
  if (!mayMove(app)) return 'Only a move can prove it, and that needs mode: move.';
  if (most_s !== null && most_s <= target_s) return 'A live drill within the target would prove it.';
  if (cited?.plan.forced) return 'A later rescue would prove it, if its upper bound is within the target.';
  const otherWay = most_s === null ? '' : `, unless you raise the target to ${Math.ceil(most_s / 60)} min`;
  return `No drill can prove it${otherWay}. A forced move in an outage would, if it stays within the target.`;
}

const formatEndDay = (operation: Operation | undefined): string | undefined => operation?.ended?.at.slice(0, 10);

function measureDowntime({ ended }: Operation): Figure {
  const outage = ended?.report?.outage;
  if (!outage) return { least_s: 0, most_s: null, text: 'not measured' };
  return { ...getDowntimeRange(outage), text: formatDowntime(outage) };
}

/** The report's bound leaves out queues, and the stores that it could not measure. */
function measureLoss(move: Operation): Figure {
  const { data = [], rpo_s = null } = move.ended?.report ?? {};
  const least_s = findProbableLoss(move)?.lag_s ?? 0;
  const probably = least_s > 0 ? ` (probably ${formatDuration(least_s)})` : '';
  const late = findLateLoss(move);
  if (late !== undefined || rpo_s === null)
    return { least_s, most_s: null, text: `${late?.figure ?? 'an unknown loss'}${probably}` };

  const jobs = findMoveJobs(move);
  const queues = (jobs?.queues ?? []).filter(
    (queue) => queue.note?.mayLackJobs || mayJobsWait(jobs && { ...jobs, queues: [queue] }),
  );
  const stores = data.filter(({ loss, isUnconfirmed }) => loss === 'not-measured' || isUnconfirmed);
  const names = [...stores.map(({ name }) => name), ...queues.map(({ queue }) => queue)];
  const text = `${formatUpperBound(rpo_s)}${probably}`;
  if (names.length === 0) return { least_s, most_s: rpo_s, text };
  return { least_s, most_s: null, text: `${text}, but an unknown loss of ${formatList(names, 3)}` };
}

const findLargestFigure = (drill: Operation | undefined, step: StepId): number | undefined =>
  (drill ? listDrillChecks(drill) : [])
    .flatMap((check) => (check.step === step && check.figure ? check.figure.value : []))
    .toSorted((a, b) => b - a)[0];

/** The standby starts while the database fails over, so the slower of the two counts. */
function estimateRecovery(app: ApplicationConfig, drill: Operation | undefined): Figure {
  const database = { kind: app.database.kind, method: hasDatabase(app) ? 'failover' : 'none' } as DatabasePlan;
  const [low_s, high_s] = getMoveRules({ database }).durationRange_s;
  const start_s = findLargestFigure(drill, 'scale-test');
  const slowest_s = [Math.max(low_s, start_s ?? 0), Math.max(high_s, start_s ?? 0)] as const;
  const { expectedDowntime_s, isDowntimeOpen } = estimateDowntime(app, { kind: 'promote', database }, slowest_s);
  const start = start_s ? ` (the standby started in ${formatDuration(start_s)} on ${formatEndDay(drill)})` : '';
  return {
    least_s: expectedDowntime_s[0],
    most_s: isDowntimeOpen ? null : expectedDowntime_s[1],
    text: `estimated ${formatDurationRange(expectedDowntime_s)}${isDowntimeOpen ? ' or more' : ''} after the approval${start}`,
  };
}

/** A lag is the likely loss, and no bound. A drill has no figure for a read replica. */
function estimateLoss(app: ApplicationConfig, drill: Operation | undefined, liveLag_ms?: number): Figure {
  const lag_ms = liveLag_ms ?? findLargestFigure(drill, 'check-database');
  if (lag_ms === undefined) return { least_s: 0, most_s: null, text: 'no drill has measured a replication lag' };
  const when = liveLag_ms === undefined ? `on ${formatEndDay(drill)}` : 'now';
  const scope = listStores(app).length > 0 ? ', without tables and buckets' : '';
  const least_s = lag_ms / 1000;
  return { least_s, most_s: null, text: `replication lag ${formatDuration(least_s)} ${when}${scope}` };
}

/** Returns one plain line for each objective. */
export const formatTargets = (targets: readonly TargetStatus[] = []): readonly string[] =>
  targets.map(({ objective, target_s, answer, why, proof, move }) => {
    const advice = answer === 'missed' ? ` Remove the cause that the report of ${move} shows, and run a drill.` : '';
    return `${objective} of ${formatDuration(target_s)} ${answer}: ${why}.${proof ? ` ${proof}` : advice}`;
  });
