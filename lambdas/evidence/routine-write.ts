import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Observed } from '../../core/base/observed.ts';
import { decideRoutineWrite, isRoutineWriteDue, listRoutineWriteTargets } from '../../core/evidence/routine-write.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { CONCLUSIVE_WAIT_MS } from '../../core/plan/health/checks.ts';
import type { Placement, TestWrite } from '../../core/plan/placement/placement.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { tryWrite } from './test-write.ts';

/** If 5 % of the writes fail, this many fail in a row once in 8,000 times. */
const MAX_TRIES = 3;

/** Sends a test write if all else says that users are served, and adds a warning if it fails. */
export async function addWriteWarning(
  placement: Placement,
  app: ApplicationConfig,
  newestFirst: readonly Operation[],
  readLastWarning: () => Promise<string | undefined>,
): Promise<Placement> {
  const decision = isRoutineWriteDue(placement, app) ? decideRoutineWrite(placement, newestFirst, app.home) : 'skip';
  if (decision === 'skip') return placement;
  const warnings = await Promise.all(
    decision === 'send'
      ? listRoutineWriteTargets(placement, app).map((target) => findWriteWarning(app, target))
      : [readLastWarning()],
  );
  const writeWarning = warnings.find((warning) => warning !== undefined);
  return { ...placement, ...(writeWarning && { writeWarning }) };
}

const findFailure = (write: Observed<TestWrite>): string | undefined =>
  write.known && !write.value.isAccepted ? write.value.detail : undefined;

/** All tries share one time limit, so that slow failures do not outlast the watch's minute. */
export async function findWriteWarning(
  app: ApplicationConfig,
  target: string | undefined,
): Promise<string | undefined> {
  const waitBudget = startWaitBudget(CONCLUSIVE_WAIT_MS);
  const send = (): Promise<string | undefined> => tryWrite(app, CONCLUSIVE_WAIT_MS, target).then(findFailure);
  let failure = await send();
  for (let count = 1; count < MAX_TRIES && failure !== undefined && waitBudget.getRemaining_ms() > 0; count += 1)
    failure = await withWaitBudget(waitBudget, send(), failure);
  return failure;
}
