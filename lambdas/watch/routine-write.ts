import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { decideRoutineWrite, findEarlyWriteTarget, isRoutineWriteDue } from '../../core/evidence/routine-write.ts';
import { mayHaveTwoWriters } from '../../core/evidence/test-write.ts';
import { findIntendedRegion } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isRegionLost, type Placement } from '../../core/plan/placement/placement.ts';
import { tryCall } from '../base/errors.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { readCurrentPlacement } from '../evidence/placement-history.ts';
import { addWriteWarning, findWriteWarning } from '../evidence/routine-write.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo, loadRecentOperations, readNewestOperationId } from '../ledger/recent-operations.ts';

export interface WriteTarget {
  readonly ledger: Ledger;
  readonly name: string;
  readonly app: ApplicationConfig;
  /** The test writes for which no sample waits. The run awaits them before it ends. */
  readonly backgroundWrites: Promise<unknown>[];
}

const LEDGER_WAIT_MS = 2_000;
/** A background write counts for the next sample, which may belong to the next run. */
const MAX_RESULT_AGE_MS = 120_000;

const backgroundResultByApp = new Map<string, { readonly at_ms: number; readonly warning: string | undefined }>();

const mayPromoteItself = (app: ApplicationConfig, placement: Placement): boolean =>
  app.armed !== undefined && isRegionLost(placement, app.home);

/** Adds the warning of a failed test write to a sample that would say "served". */
export async function addRoutineWrite(
  target: WriteTarget,
  placement: Placement,
  isLastSample = false,
): Promise<Placement> {
  const { name, app } = target;
  const lastResult = backgroundResultByApp.get(name);
  backgroundResultByApp.delete(name);
  if (!isRoutineWriteDue(placement, app)) {
    if (!mayPromoteItself(app, placement)) return placement;
    // A write that hangs after the last sample would keep this run open, and Lambda would postpone the next one.
    if (isLastSample && lastResult !== undefined) backgroundResultByApp.set(name, lastResult);
    else startEarlyWrite(target, placement);
    return placement;
  }
  const readLastWarning = async (): Promise<string | undefined> =>
    lastResult !== undefined && Date.now() - lastResult.at_ms <= MAX_RESULT_AGE_MS
      ? lastResult.warning
      : (await readCurrentPlacement(target.ledger, name))?.placement.writeWarning;
  const operations = await tryLoadMoves(target, placement);
  // An unreadable operation may be draining the database, so it allows no write.
  if (operations !== undefined) {
    const pending = addWriteWarning(placement, app, operations, readLastWarning);
    if (!mayPromoteItself(app, placement) || findIntendedRegion(operations) === app.standby) return pending;
    // An armed promote waits for this sample, so a hanging write would delay it.
    keepForNextSample(
      target,
      pending.then(({ writeWarning }) => writeWarning),
    );
  }
  const writeWarning = await readLastWarning();
  return { ...placement, ...(writeWarning && { writeWarning }) };
}

/** The first sample with all users in the standby can start an armed promote, so it needs the result of an earlier write. */
function startEarlyWrite(target: WriteTarget, placement: Placement): void {
  const { app } = target;
  const loadBalancer = findEarlyWriteTarget(placement, app);
  if (loadBalancer === undefined) return;
  const pendingWarning = tryLoadMoves(target, placement).then((operations) =>
    operations && decideRoutineWrite(placement, operations, app.home) === 'send'
      ? findWriteWarning(app, loadBalancer)
      : undefined,
  );
  keepForNextSample(target, pendingWarning);
}

function keepForNextSample({ name, backgroundWrites }: WriteTarget, pendingWarning: Promise<string | undefined>): void {
  backgroundWrites.push(
    tryCall(pendingWarning.then((warning) => backgroundResultByApp.set(name, { at_ms: Date.now(), warning }))),
  );
}

async function tryLoadMoves(
  { ledger, name, app }: WriteTarget,
  placement: Placement,
): Promise<readonly Operation[] | undefined> {
  // On most days only a running move matters, and that is the newest operation.
  const needsLastMove = mayPromoteItself(app, placement) || mayHaveTwoWriters(placement);
  const pendingHistory = needsLastMove
    ? loadOperationsBackTo(ledger, name).then(({ operations }) => operations)
    : loadRunningOperations(ledger, name);
  const history = await tryCallWithin(LEDGER_WAIT_MS, 'the ledger', pendingHistory);
  return history.ok ? history.value : undefined;
}

/** Each application's newest operation, once it has ended. A quiet minute then does not read its records again. */
const endedIdByApp = new Map<string, string>();

async function loadRunningOperations(ledger: Ledger, name: string): Promise<readonly Operation[]> {
  if (endedIdByApp.has(name) && endedIdByApp.get(name) === (await readNewestOperationId(ledger, name))) return [];
  const { operations } = await loadRecentOperations(ledger, name, 1);
  const [newest] = operations;
  if (newest?.ended === undefined) return operations;
  endedIdByApp.set(name, newest.id);
  return [];
}
