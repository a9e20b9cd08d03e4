import type { ApplicationConfig } from '../../base/config/schema.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { getStepRules, isStepId, type StepId } from '../../base/step-rules.ts';
import { listLastingTasks } from '../../flows/follow-ups.ts';
import type { IndexEntry, LastingTask, OperationIndex } from '../../ledger/operation-index.ts';
import { RETRY_WINDOW_HOURS } from '../../operation/adjustment-due.ts';
import { hasReachedGoal } from '../../operation/goal-state.ts';
import { hasOpenedKeptDatabase, isFencing, mayHaveMovedApplication } from '../../operation/intent.ts';
import { findApprovedRound, type Operation } from '../../operation/operation.ts';
import { findDialsOfRotation, hasSetRotation } from '../../operation/rotation.ts';
import { isHomeBackToNormal, planRollback } from '../../operation/undo.ts';
import { isMove } from '../../plan/plan.ts';
import { getApprovedAppOr } from '../../plan/terms.ts';
import { isSuccessfulPractice } from '../../reminders/open-issues.ts';

export interface IndexCandidate extends IndexEntry {
  /** The categories that this operation belongs to. The index keeps the newest operation of each category. */
  readonly sorts?: readonly string[];
}

/** Steps whose results later operations need, even if the step's own operation was aborted. */
const LASTING_STEPS: readonly StepId[] = ['promote-database', 'switch-traffic', 'snapshot-stale'];

/** Limits the size of the index event. A caller that needs older history, which is rare, reads every older operation. */
const MAX_LASTING_ENTRIES = 100;

/** Returns the reason for keeping an operation in the index. `operation` is undefined if it cannot be read. Pure. */
export function classifyOperation(
  operation: Operation | undefined,
  app: ApplicationConfig,
  now_ms: number,
): Omit<IndexCandidate, 'id' | 'seq'> {
  if (operation?.ended === undefined) return { reason: 'open' };
  const { ended, plan, request, rollback } = operation;
  const practice = isSuccessfulPractice(operation) ? ({ isSuccessfulPractice: true } as const) : undefined;
  // Keep the newest drill of each requester, because a later muster.yaml may change which requesters are pipelines.
  const drillSort = `drill by ${request.requester} in ${request.requesterSlack.startsWith('arn:') ? 'AWS' : 'Slack'}`;
  if (KIND_TRAITS[plan.kind].changeOutcome === 'rolled-back')
    return { reason: 'newest', sorts: practice ? [drillSort] : [], ...practice };
  if (hasLastingEffect(operation)) return { reason: 'lasting', ...practice };

  const approvedApp = getApprovedAppOr(app, operation);
  const unrestored = rollback?.left.length === 0 ? [] : planRollback(operation, approvedApp);
  // Allow two retry windows. The second is for a later move that takes over this capacity and releases its minimum.
  const open_ms = (approvedApp.prewarmKept_minutes + 2 * RETRY_WINDOW_HOURS * 60) * 60_000;
  if (unrestored.length > 0 && now_ms <= Date.parse(ended.at) + open_ms) return { reason: 'open' };
  // Keep this operation: it has the only record of the region's settings before it was stopped or its traffic was
  // moved.
  if (unrestored.some(({ kind, role }) => role === 'active' || kind === 'traffic')) return { reason: 'lasting' };
  const sorts = [
    isMove(plan) && 'move',
    findApprovedRound(operation) !== undefined && 'approved',
    hasSetRotation(operation) && 'rotation',
    findDialsOfRotation(operation) !== undefined && 'dials',
    hasActed(operation, 'switch-listener') && 'listener',
    hasActed(operation, 'early-traffic') && 'early traffic',
    ...(rollback?.left ?? unrestored.map(({ change }) => change)).map(({ region }) => `unrestored in ${region}`),
  ];
  return { reason: 'newest', sorts: sorts.filter((sort) => sort !== false) };
}

const hasActed = ({ steps }: Operation, step: StepId): boolean => (steps.get(step)?.acts.length ?? 0) > 0;

/**
 * Returns whether a step may leave changes that matter later. A team's own steps do not count, because no code reads
 * their results from an earlier operation.
 */
const mayLeaveChanges = (step: string): boolean =>
  !isStepId(step) || !(getStepRules(step).isRolledBack || getStepRules(step).ownStepPoint);

function hasLastingEffect(operation: Operation): boolean {
  const { plan, steps } = operation;
  // A take-out or put-back has no lasting effect, because the next one overwrites all of its changes.
  if (plan.rotation !== undefined) return false;
  const hasChangeWithoutRollback = [...steps].some(
    ([id, { acts }]) => mayLeaveChanges(id) && acts.some(({ change }) => !isMove(plan) || change?.region !== plan.from),
  );
  return (
    mayHaveMovedApplication(operation) ||
    isFencing(operation) ||
    hasOpenedKeptDatabase(operation) ||
    isHomeBackToNormal(operation) ||
    hasChangeWithoutRollback ||
    LASTING_STEPS.some((id) => hasActed(operation, id) || hasReachedGoal(operation, id))
  );
}

/** Builds the operation index for a range of sequence numbers, from the operations in that range. Pure. */
export function buildIndex(
  candidates: readonly IndexCandidate[],
  range: Pick<OperationIndex, 'fromSeq' | 'throughSeq'>,
): OperationIndex {
  const seenSorts = new Set<string>();
  const entries: IndexEntry[] = [];
  for (const { sorts = [], ...entry } of candidates.toSorted((a, b) => b.seq - a.seq)) {
    if (entry.reason !== 'newest' || sorts.some((sort) => !seenSorts.has(sort))) entries.push(entry);
    for (const sort of sorts) seenSorts.add(sort);
  }
  const fromSeq = entries.filter(({ reason }) => reason === 'lasting')[MAX_LASTING_ENTRIES - 1]?.seq ?? range.fromSeq;
  return { fromSeq, throughSeq: range.throughSeq, entries: entries.filter(({ seq }) => seq >= fromSeq) };
}

/**
 * Returns the index's tasks, renewed from operations that were just loaded. `recentOperations` are the newest. A task
 * stays in the index after its dismissal, which readers find in lock#. Pure.
 */
export function updateTasks(
  { tasks = [] }: OperationIndex,
  recentOperations: readonly Operation[],
  olderTasks: readonly LastingTask[],
  now_ms: number,
): Required<Pick<OperationIndex, 'tasks' | 'recentMoves'>> {
  const recentMoves = recentOperations.filter(({ ended, plan }) => ended !== undefined && isMove(plan));
  const allTasks = [...tasks, ...olderTasks, ...recentMoves.flatMap(listLastingTasks)];
  const newestTasks = new Map(allTasks.map((task) => [`${task.source} ${task.kind} ${task.operation}`, task]));
  return {
    tasks: [...newestTasks.values()].filter(({ until }) => until === undefined || now_ms <= Date.parse(until)),
    recentMoves: recentMoves.map(({ id }) => id),
  };
}
