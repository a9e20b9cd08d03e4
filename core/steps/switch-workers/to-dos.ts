import type { Operation } from '../../operation/operation.ts';
import { getStepData } from '../../runner/step-data.ts';
import { switchWorkers, type WorkersData } from './definition.ts';
import { wasLateWorkerStarted, wereLateWorkersStarted } from './worker-starts.ts';

export function listWorkerStartToDos(operation: Operation): readonly string[] {
  if (wereLateWorkersStarted(operation)) return [];
  const step = operation.steps.get('switch-workers');
  if (step?.outcome === 'unconfirmed' && step.data === undefined)
    return [`check that the workers run in ${operation.plan.to}. Muster could not confirm it (${step.detail})`];
  const { idle: idleWorkers = [] } = getStepData(operation, switchWorkers) ?? {};
  return idleWorkers
    .filter(({ worker }) => !wasLateWorkerStarted(operation, 'workers', worker))
    .map(({ worker, why }) => `start the worker ${worker} in ${operation.plan.to} (${why})`);
}

/** Returns the old region's workers that the step did not see disabled, and that no later note shows disabled. */
export const listStrandedWorkers = (operation: Operation): WorkersData['stranded'] =>
  (getStepData(operation, switchWorkers)?.stranded ?? []).filter(
    ({ worker }) => !operation.notes.some(({ note }) => note.kind === 'old-worker-disabled' && note.worker === worker),
  );

export const formatStrandedWorkers = (operation: Operation): readonly string[] =>
  listStrandedWorkers(operation).map(({ worker, why }) => `the worker ${worker} in ${operation.plan.from} (${why})`);

/** Returns a to-do for each worker left running in the old region. Empty after a forced move, whose fence stops them. */
export const listWorkerStopToDos = (operation: Operation): readonly string[] =>
  operation.plan.forced ? [] : formatStrandedWorkers(operation).map((worker) => `disable ${worker}`);

/** Returns the stored report's list, without the workers that the reconciler has since seen in the right state. */
export function listOpenReportToDos(operation: Operation): readonly string[] {
  const list = (move: Operation): readonly string[] => [...listWorkerStartToDos(move), ...listWorkerStopToDos(move)];
  const [initial, open] = [list({ ...operation, notes: [] }), list(operation)];
  return (operation.ended?.report?.toDo ?? []).filter((toDo) => open.includes(toDo) || !initial.includes(toDo));
}
