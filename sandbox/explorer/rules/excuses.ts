import { getSide } from '../../../core/base/side.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isWorker } from '../../world/kinds/compute.ts';
import { getDatabaseKind } from '../../world/kinds/databases.ts';
import { frontOf } from '../../world/seed-balancers.ts';
import { MINUTE_MS, movesUsers, type Stage } from '../stage.ts';
import { findApproval_ms, type Scene, type Span } from './rule.ts';
import { listSetBackSpans, PAGE_DUE_MS } from './set-backs.ts';
import { listTakeoverSpans } from './takeovers.ts';

/** Muster cannot know of a fault that began so shortly before its call. */
const LAST_LOOK_MS = 30_000;

export interface ApprovedMove {
  readonly operation: Operation;
  readonly approved_ms: number;
  /** The upper estimate of the move's downtime, even if the request said "at least". */
  readonly promised_ms: number;
  /**
   * The time of the move's point of no return, or of an earlier fence or write stop that cut users off. NaN if there
   * was neither.
   */
  readonly committed_ms: number;
  /** The approval of the next move that changed something, or the end of the run. */
  readonly until_ms: number;
}

export function listApprovedMoves({ stage, app }: Scene): ApprovedMove[] {
  const moves = stage.listOperations(app).flatMap((operation) => {
    const { facts, noReturn, plan, steps } = operation;
    const approved_ms = movesUsers(plan) ? findApproval_ms(operation) : undefined;
    if (approved_ms === undefined) return [];
    const fencedAt = plan.forced || getDatabaseKind(app).staysWritable ? steps.get('fence')?.acts[0]?.at : undefined;
    const [committedAt = ''] = [noReturn?.at, fencedAt, steps.get('stop-writes')?.acts[0]?.at].toSorted();
    return {
      operation,
      approved_ms,
      promised_ms: facts.expectedDowntime_s[1] * 1000,
      committed_ms: Date.parse(committedAt),
    };
  });
  return moves.map((move) => ({ ...move, until_ms: findNextMove_ms(moves, move.approved_ms) ?? stage.now_ms() }));
}

const findNextMove_ms = (moves: readonly Omit<ApprovedMove, 'until_ms'>[], after_ms: number): number | undefined =>
  moves.find(({ approved_ms, operation }) => approved_ms > after_ms && operation.noReturn !== undefined)?.approved_ms;

const listRegionLosses = ({ regionChanges }: Stage): Span[] =>
  regionChanges
    .filter(({ serves }) => !serves)
    .map(({ region, at_ms }) => ({
      from_ms: at_ms,
      to_ms:
        regionChanges.find((one) => one.region === region && one.serves && one.at_ms >= at_ms)?.at_ms ??
        Number.POSITIVE_INFINITY,
    }));

/** Returns the times in which Muster does not answer for what users lose. */
export type Excuse = (scene: Scene, moves: readonly ApprovedMove[]) => readonly Span[];
export type MoveExcuse = (move: ApprovedMove, scene: Scene) => readonly Span[];

const applyToEachMove =
  (excuse: MoveExcuse): Excuse =>
  (scene, moves) =>
    moves.flatMap((move) => excuse(move, scene));

/** These excuses cover failed and lost writes. */
export const FULL_EXCUSES: Readonly<Record<string, Excuse>> = {
  /** No other warning, and no Skip of a later step, overrules anything. */
  overruled: applyToEachMove(({ operation: { facts, steps }, approved_ms, until_ms }) => {
    const isOverruled =
      facts.stay !== undefined ||
      facts.assessment?.objections.some(({ code }) => code === 'records-not-movable') ||
      steps.get('preflight')?.outcome === 'skipped' ||
      [...steps.values()].some(({ isGateSkipped }) => isGateSkipped);
    return isOverruled ? [{ from_ms: approved_ms, to_ms: until_ms }] : [];
  }),

  'own-steps': applyToEachMove(({ operation: { steps, ended }, until_ms }) =>
    [steps.get('own-capacity'), steps.get('own-ready')].flatMap((step) =>
      step
        ? { from_ms: Date.parse(step.startedAt), to_ms: Date.parse(step.endedAt ?? ended?.at ?? '') || until_ms }
        : [],
    ),
  ),

  'unchecked-target': applyToEachMove((move, scene) => {
    const { operation, committed_ms, promised_ms, until_ms } = move;
    const later = scene.history.filter(({ at_ms }) => at_ms >= committed_ms);
    const healed = later.find(({ faultShares }) => faultShares[operation.plan.to] === 0);
    if (healed === later[0] || canCheckTarget(move, scene) || isRejectionPlain(move, scene)) return [];
    return [{ from_ms: committed_ms, to_ms: (healed?.at_ms ?? until_ms) + promised_ms }];
  }),

  'changed-by-hand': ({ history, stage }, moves) =>
    endAtNextMove(
      listChanges_ms(stage, 'hand').map((from_ms) => ({ from_ms, to_ms: stage.now_ms() })),
      moves,
    ).flatMap((span) => listTakeoverSpans(stage, history, span)),

  'set-back': (scene, moves) => endAtNextMove(listToolTakeovers(scene), moves),
};

/** Returns whether `muster.yaml` lets Muster tell a broken target from one that only waits for the move. */
function canCheckTarget(
  { operation: { facts, plan }, approved_ms }: ApprovedMove,
  { app, history, setup, stage }: Scene,
): boolean {
  const { drill, listener, standby, verify, watch } = app.config;
  const front = frontOf(app.config, getSide(app.config, plan.to));
  if (verify.needsWriter === true || (front !== undefined && isWorker(front))) return false;
  // Behind a closed load balancer Muster sees only target health, and the drawn faults leave targets healthy.
  if (setup['closed'] === 'drop' || (setup['closed'] === '403' && verify.headers === undefined)) return false;
  if (plan.to !== standby) return true;
  if (listener !== undefined && drill?.host === undefined) return false;
  const { failingShare = 0, faultShares, isDown, writer } = history.findLast(({ at_ms }) => at_ms <= approved_ms) ?? {};
  const isCold = front?.idle.desired === 0;
  // No move waits for a first task while all users are down.
  if (verify.needsWriter === false) return !(isCold && plan.forced && isDown);
  // While most users are served, people can be asked about first tasks that fail. Near half, Muster's few checks may err.
  if (isCold) return failingShare < 1 / 3;
  // Without the key, a warm page counts only if it has passed before, and RDS or a check shows that the writer works.
  const isWriterHidden =
    facts.verdict === 'lost' ||
    (stage.wasHindered('database', approved_ms, approved_ms) && (faultShares?.[plan.from] ?? 0) >= 0.9);
  return watch && setup['needsWriter'] !== 'unsaid' && (writer === undefined || !isWriterHidden);
}

/** Returns whether the target rejected every request in plain view, while all users were served where they were. */
function isRejectionPlain(
  { operation: { plan }, approved_ms, committed_ms }: ApprovedMove,
  { app, history, setup }: Scene,
): boolean {
  const { listener, services, steps, switches } = app.config;
  const isIdle = services.some((service) => isWorker(service) || service.idle.desired === 0);
  if (isIdle || listener || steps || switches?.length || setup['closed'] === 'drop' || setup['closed'] === '403')
    return false;
  const first = history.findLastIndex(({ at_ms }) => at_ms <= approved_ms);
  return history
    .slice(first)
    .filter(({ at_ms }) => at_ms < committed_ms)
    .every(
      ({ failingShare, faultShares, rejectingRegions }) =>
        failingShare === 0 && faultShares[plan.to] === 1 && rejectingRegions.includes(plan.to),
    );
}

/** A take-out or a put-back does not answer for what breaks after it. Route 53 needs some minutes after each fault. */
function listFaultsAfterRotation({ app, stage }: Scene): Span[] {
  const first = stage.listOperations(app).find(({ plan, noReturn }) => plan.rotation && noReturn);
  const rotated_ms = Date.parse(first?.noReturn?.at ?? '');
  return [...stage.faultSpans, ...listRegionLosses(stage)]
    .filter(({ from_ms }) => from_ms >= rotated_ms - LAST_LOOK_MS)
    .map(({ from_ms, to_ms }) => ({ from_ms, to_ms: to_ms + 3 * MINUTE_MS }));
}

/** The twin cannot repeat what people or tools did to a moved application. The next move takes it back from them. */
const endAtNextMove = (spans: readonly Span[], moves: readonly ApprovedMove[]): Span[] =>
  spans.map(({ from_ms, to_ms }) => ({ from_ms, to_ms: Math.min(to_ms, findNextMove_ms(moves, from_ms) ?? to_ms) }));

const listChanges_ms = ({ diary }: Stage, by: 'hand' | 'tool'): number[] =>
  diary.filter(({ kind }) => kind === by).map(({ at_ms }) => at_ms);

function listToolTakeovers({ app, stage }: Scene): Span[] {
  const changedAt_ms = listChanges_ms(stage, 'tool');
  // Where Muster cannot page, it is up to people to notice.
  const unpageable_ms = changedAt_ms.filter(
    (at_ms) =>
      !app.config.watch ||
      (['paging', 'observing'] as const).some((ability) => stage.wasHindered(ability, at_ms, at_ms + PAGE_DUE_MS)),
  );
  const pagedAt_ms = [...stage.pagedAt_ms, ...unpageable_ms].sort((a, b) => a - b);
  return listSetBackSpans({ changedAt_ms, pagedAt_ms, repairAskedAt_ms: stage.repairAskedAt_ms });
}

/** Returns the times of faults that began after a move had committed itself. A recovery is no fault. */
function listFaultsAfterMoves(scene: Scene, moves: readonly ApprovedMove[]): Span[] {
  const faults = [...scene.stage.faultSpans, ...listRegionLosses(scene.stage)];
  return moves.flatMap(({ committed_ms, promised_ms, until_ms }) =>
    faults
      .filter(({ from_ms }) => from_ms >= committed_ms - LAST_LOOK_MS && from_ms < until_ms)
      .map(({ from_ms, to_ms }) => ({ from_ms, to_ms: to_ms + promised_ms })),
  );
}

/** These excuses cover failed writes, and only those lost ones that Muster has announced. */
export const LATER_FAULTS: Readonly<Record<string, Excuse>> = {
  'later-fault': listFaultsAfterMoves,
  'fault-after-rotation': listFaultsAfterRotation,
};
