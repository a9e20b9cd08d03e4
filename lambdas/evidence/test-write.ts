import { doesStatusPass, isServerErrorStatus } from '../../core/aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import {
  countConclusiveWriteFailures,
  hasWriteUrlWarning,
  isMoveUnderWay,
  isTestWriteDue,
  isTestWriteSafe,
  mayLostWriterServe,
  mayUnrepairedWriterServe,
  mayWriterStatusBeStale,
} from '../../core/evidence/test-write.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { CONCLUSIVE_WAIT_MS } from '../../core/plan/health/checks.ts';
import type { Placement, TestWrite } from '../../core/plan/placement/placement.ts';
import { toPlacement } from '../../core/plan/placement/to-placement.ts';
import { WRITE_WITHHELD_CODE } from '../../core/plan/placement/user-access.ts';
import { sendWriteRequest } from '../aws/write-request.ts';
import { formatNoAnswer, tryCall } from '../base/errors.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import type { ObserveTopology } from '../plan/observe.ts';
import { getLatestReadiness, readReadinessHistory } from './readiness-history.ts';

/** The application's operations, newest first, or the ledger from which to read them once a write is due. */
type OperationSource =
  | { readonly operations: readonly Operation[] }
  | { readonly ledger: Ledger; readonly name: string };

/** The short timeout for a test write while a person waits for a first response. The second check waits longer. */
const QUICK_WAIT_MS = 600;

/** Adds the result of a test write to the observed `Placement`, if such a write is due and safe. Never rejects. */
export async function addTestWrite(
  placement: Placement,
  app: ApplicationConfig,
  source: OperationSource,
  timeout_ms: number = CONCLUSIVE_WAIT_MS,
): Promise<Placement> {
  // Such a status can last for days, so a slow write must not page.
  if (mayUnrepairedWriterServe(placement)) return addWriteIfSafe(placement, app, source, timeout_ms);
  if (mayWriterStatusBeStale(placement)) return addWriteIfAccepted(placement, app, source);
  return isTestWriteDue(placement) ? addWriteIfSafe(placement, app, source, timeout_ms) : placement;
}

/** Like `addTestWrite`, but also tries a writer whose region looks lost. */
export async function addTestWriteEvenIfLost(
  placement: Placement,
  app: ApplicationConfig,
  source: OperationSource,
  timeout_ms: number = CONCLUSIVE_WAIT_MS,
): Promise<Placement> {
  return mayLostWriterServe(placement)
    ? addWriteIfAccepted(placement, app, source)
    : addTestWrite(placement, app, source, timeout_ms);
}

/** Tries a writer that seems to be down. That try is short, and only a success counts. */
async function addWriteIfAccepted(
  placement: Placement,
  app: ApplicationConfig,
  source: OperationSource,
): Promise<Placement> {
  const tested = await addWriteIfSafe(placement, app, source, QUICK_WAIT_MS);
  const { write } = tested;
  return (write?.known ? write.value.isAccepted : write?.code === WRITE_WITHHELD_CODE) ? tested : placement;
}

async function addWriteIfSafe(
  placement: Placement,
  app: ApplicationConfig,
  source: OperationSource,
  timeout_ms: number,
): Promise<Placement> {
  const pendingHistory =
    'operations' in source ? Promise.resolve(source) : loadOperationsBackTo(source.ledger, source.name);
  const history = await withWaitBudget(startWaitBudget(timeout_ms), tryCall(pendingHistory), undefined);
  const isStatusDoubtful = mayUnrepairedWriterServe(placement) || mayWriterStatusBeStale(placement);
  if (isStatusDoubtful && history?.ok === true && isMoveUnderWay(history.value.operations))
    return { ...placement, write: unknown('no test write is sent during a move', WRITE_WITHHELD_CODE) };
  if (history?.ok !== true || !isTestWriteSafe(placement, history.value.operations, app.home)) return placement;
  const write = await tryWrites(app, timeout_ms, countConclusiveWriteFailures(placement));
  const isInconclusive =
    hasFailed(write) && (await withWaitBudget(startWaitBudget(timeout_ms), isWriteUrlBroken(source), false));
  return {
    ...placement,
    write: isInconclusive ? unknown('verify.writeUrl already failed while the database was well') : write,
  };
}

const hasFailed = (write: Observed<TestWrite>): boolean => write.known && !write.value.isAccepted;

/**
 * Returns a failure only if `count` test writes have failed. They are sent one by one, so that usually only one is
 * stored. Once slow failures have taken half of the timeout, the remaining writes are sent at once.
 */
async function tryWrites(app: ApplicationConfig, timeout_ms: number, count: number): Promise<Observed<TestWrite>> {
  const waitBudget = startWaitBudget(timeout_ms / 2);
  let write = await tryWrite(app, timeout_ms);
  let remaining = count - 1;
  for (; remaining > 0 && hasFailed(write) && waitBudget.getRemaining_ms() > 0; remaining -= 1)
    write = await tryWrite(app, timeout_ms);
  if (!hasFailed(write)) return write;
  const others = await Promise.all(Array.from({ length: remaining }, () => tryWrite(app, timeout_ms)));
  return others.find((one) => one.known && one.value.isAccepted) ?? others.find((one) => !one.known) ?? write;
}

/** Steps and the reconciler may not read the readiness stream, so they go by the plan of the running operation. */
async function isWriteUrlBroken(source: OperationSource): Promise<boolean> {
  if ('operations' in source) return source.operations[0]?.facts.earlier?.isWriteUrlBroken === true;
  const history = await tryCall(readReadinessHistory(source.ledger, source.name, 1));
  return history.ok && hasWriteUrlWarning(getLatestReadiness(history.value));
}

/** Returns an observer for plans and status that adds a test write when it is unclear whether writes work. */
export const withTestWrite =
  (observe: ObserveTopology, source: OperationSource): ObserveTopology =>
  async (name, app, limits) => {
    const topology = await observe(name, app, limits);
    const timeout_ms = limits !== undefined && limits.home_ms < CONCLUSIVE_WAIT_MS ? QUICK_WAIT_MS : CONCLUSIVE_WAIT_MS;
    const { write } = await addTestWriteEvenIfLost(toPlacement(topology, app), app, source, timeout_ms);
    return { ...topology, ...(write && { write }) };
  };

/** Sends one test write. */
export async function tryWrite(
  app: ApplicationConfig,
  timeout_ms: number,
  target?: string,
): Promise<Observed<TestWrite>> {
  const request = await sendWriteRequest(app, timeout_ms, target);
  if (!request.isSent) return unknown(request.why);
  const { result } = request;
  if (result.ok) {
    const { status } = result.value;
    return doesStatusPass(status) || isServerErrorStatus(status)
      ? known({ isAccepted: doesStatusPass(status), detail: `HTTP ${status}` })
      : unknown(`verify.writeUrl answers HTTP ${status}`);
  }
  // A certificate error or a refused connection says nothing about the database, so the result is unknown.
  if (!result.hasTimedOut) return unknown(`a test write did not arrive (${result.failure.text})`);
  const detail = 'no answer';
  return timeout_ms < CONCLUSIVE_WAIT_MS
    ? unknown(`a test write got ${formatNoAnswer(timeout_ms)}`)
    : known({ isAccepted: false, detail });
}
