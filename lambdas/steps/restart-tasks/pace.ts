import type { TaskObserved, TasksObserved } from '../../compute/client.ts';

/** Each stop is a ledger event and a call, so one poll makes no more than these. */
const MAX_STOPS_AT_ONCE = 20;

interface RestartProgress {
  readonly promotedAt_ms: number;
  readonly awaitedCount: number;
  /** The tasks of this service that the step has tried to stop. */
  readonly stoppedArns: readonly string[];
}

export const isStartedBefore = (task: TaskObserved, promotedAt_ms: number): boolean =>
  task.startedAt_ms !== undefined && task.startedAt_ms < promotedAt_ms;

/**
 * Chooses the old tasks to stop now, for a service that cannot be redeployed. They stop one at a time until a new task
 * is healthy, because new tasks may all fail. Two thirds stay healthy, unless the service is small or shows no health.
 */
export function chooseTasksToStop(
  { tasks, desiredCount = 0 }: TasksObserved,
  { promotedAt_ms, awaitedCount, stoppedArns }: RestartProgress,
): readonly TaskObserved[] {
  const isOld = (task: TaskObserved): boolean => isStartedBefore(task, promotedAt_ms);
  // The order is fixed, so an outdated list from ECS leads to the same tasks again.
  const oldTasks = tasks
    .filter(isOld)
    .toSorted((a, b) => (a.startedAt_ms ?? 0) - (b.startedAt_ms ?? 0) || a.arn.localeCompare(b.arn));
  const runningTasks = tasks.filter(({ isRunning }) => isRunning);
  const newTasks = runningTasks.filter((task) => !isOld(task));

  // A service may run many more tasks than the move awaits, and may be unable to reach its desired count.
  const goneCount = new Set(stoppedArns.filter((arn) => !tasks.some((task) => task.arn === arn))).size;
  const areStopsReplaced =
    runningTasks.length >= awaitedCount && (runningTasks.length >= desiredCount || newTasks.length >= goneCount);
  const singleStopCount = areStopsReplaced ? 1 : 0;

  const fullCount = Math.max(awaitedCount, Math.min(desiredCount, oldTasks.length + goneCount), tasks.length);
  const thirdCount = Math.floor(fullCount / 3);
  const healthyCount = runningTasks.filter(({ isHealthy }) => isHealthy).length;
  if (thirdCount <= 1 || healthyCount === 0) return oldTasks.slice(0, singleStopCount);

  const spareCount = healthyCount - (fullCount - thirdCount);
  if (spareCount <= 0) return oldTasks.filter(({ isHealthy }) => !isHealthy).slice(0, singleStopCount);

  const hasHealthyReplacement = goneCount > 0 && newTasks.some(({ isHealthy }) => isHealthy);
  return oldTasks.slice(0, hasHealthyReplacement ? Math.min(spareCount, MAX_STOPS_AT_ONCE) : singleStopCount);
}
