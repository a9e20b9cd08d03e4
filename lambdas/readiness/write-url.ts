import { doesStatusPass } from '../../core/aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import type { Readiness } from '../../core/events/readiness.ts';
import { canTestWriteUrl, hasWriteUrlWarning } from '../../core/evidence/test-write.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { CONCLUSIVE_WAIT_MS, COUNTED_CHECKS } from '../../core/plan/health/checks.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { sendWriteRequest } from '../aws/write-request.ts';
import { tryCall } from '../base/errors.ts';
import { sleep } from '../base/wait-budget.ts';
import { readCurrentPlacement } from '../evidence/placement-history.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { observePlacement } from '../plan/observe-placement.ts';

const RETRY_AFTER_MS = 10_000;

/**
 * Sends the hourly test write, and returns what is wrong with `verify.writeUrl`, or undefined. Returns unknown if an open
 * warning could not be tested. Never rejects.
 */
export async function observeWriteUrlProblem(
  ledger: Ledger,
  name: string,
  app: ApplicationConfig,
  { operations, previousState }: { readonly operations: readonly Operation[]; readonly previousState: Readiness },
): Promise<Observed<string> | undefined> {
  const isLeftOut = app.readiness?.leaveOut.some(({ check }) => check === 'health-endpoint');
  if (!mayMove(app) || app.verify.writeUrl === undefined || isLeftOut) return undefined;
  const observe = (): Promise<Placement> =>
    observePlacement({ ...app, services: [], workers: [] }, undefined, COUNTED_CHECKS);
  const test = async (pending: Promise<Placement | undefined>): Promise<Observed<string> | undefined> => {
    const placement = await tryCall(pending);
    return placement.ok && placement.value && canTestWriteUrl(placement.value, operations, app.home)
      ? findWriteProblem(app)
      : unknown('a write may fail for another reason, or is not safe');
  };
  let problem = await test(
    app.watch ? readCurrentPlacement(ledger, name).then((record) => record?.placement) : observe(),
  );
  // Once readiness warns of `writeUrl`, failed writes prove no outage. So test again, in case an outage has just begun.
  if (problem?.known) problem = await test(sleep(RETRY_AFTER_MS).then(observe));
  return problem?.known || hasWriteUrlWarning(previousState) ? problem : undefined;
}

async function findWriteProblem(app: ApplicationConfig): Promise<Observed<string> | undefined> {
  const request = await sendWriteRequest(app, CONCLUSIVE_WAIT_MS);
  if (!request.isSent) return unknown(request.why);
  const { result } = request;
  if (!result.ok) return known(`verify.writeUrl fails (${result.failure.text}), so a move may not be verified`);
  const { status } = result.value;
  return doesStatusPass(status)
    ? undefined
    : known(`verify.writeUrl answers HTTP ${status}, so no move could be verified`);
}
