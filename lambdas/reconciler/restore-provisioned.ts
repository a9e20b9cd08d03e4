import { LambdaClient } from '@aws-sdk/client-lambda';
import { mayMove } from '../../core/base/mode.ts';
import { SIDES } from '../../core/base/side.ts';
import { listServicesOfKind } from '../../core/compute/rules.ts';
import { findDueRestore_ms } from '../../core/reconciler/provisioned.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { createClientConfig } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { sleep } from '../base/wait-budget.ts';
import { getQuotaKey } from '../compute/lambda/pacing.ts';
import { restoreProvisioned } from '../compute/lambda/provisioned.ts';
import {
  type ApplicationHistory,
  isOperationStillNewest,
  type ReconcilerDependencies,
} from '../ledger/recent-operations.ts';

const CALL_TIMEOUT_MS = 3_000;
/** No function is begun later in the reconciler's minute. */
const BEGIN_UNTIL_MS = 40_000;
/** Leaves most of Lambda's quota to a move, which may be reading the same functions. */
const PAUSE_MS = 250;

/** The functions that are left since a start, by application, service and side. After a cold start, all are read again. */
const progress = new Map<string, { readonly start_ms: number; readonly names: Set<string> }>();

/** Returns the services that have functions left to restore. */
const listPending = (history: ApplicationHistory, now_ms: number) =>
  listServicesOfKind(history.app, 'lambda').flatMap((service) =>
    SIDES.flatMap((side) => {
      const [key, region] = [`${history.name} ${service.name} ${side}`, history.app[side]];
      const start_ms = findDueRestore_ms(history.operations, history.app, { service, region }, now_ms);
      if (start_ms === undefined) return [];

      const known = progress.get(key);
      const names = known?.start_ms === start_ms ? known.names : new Set(service[side].functions);
      progress.set(key, { start_ms, names });
      return names.size === 0 ? [] : { history, region, names };
    }),
  );

/**
 * Gives started functions their provisioned concurrency back. No step does it, so that no move waits for it, and no crash
 * forgets it. It runs after all other duties, in the time that they leave. Readiness names what remains.
 */
export async function restoreProvisionedConcurrency(
  histories: readonly ApplicationHistory[],
  { environment, ledger, now_ms }: ReconcilerDependencies,
): Promise<void> {
  const [, partition, , , ownAccount] = environment.stateMachineArnPrefix.split(':');
  const pending = histories.filter(({ app }) => mayMove(app)).flatMap((history) => listPending(history, now_ms));
  const failedQuotaKeys = new Set<string>();

  for (const { history, region, names } of pending) {
    const { app } = history;
    const options = { ...getBestEffortOptions(app, CALL_TIMEOUT_MS), throttledAttempts: 3 };
    const quotaKey = getQuotaKey(region, options);
    const canGoOn = (): boolean => Date.now() < now_ms + BEGIN_UNTIL_MS && !failedQuotaKeys.has(quotaKey);
    const isCurrent = canGoOn() && (await isOperationStillNewest(ledger, history));
    if (!isCurrent) continue;

    const lambda = new LambdaClient(createClientConfig(region, options));
    for (const name of [...names]) {
      if (!canGoOn()) break;
      const arn = `arn:${partition}:lambda:${region}:${app.account?.id ?? ownAccount}:function:${name}`;
      const result = await tryCall(restoreProvisioned(lambda, quotaKey, arn));

      // An unfinished function goes last, so that it cannot hold up the others.
      names.delete(name);
      if (!result.ok || !result.value) names.add(name);
      if (!result.ok && result.failure.kind !== 'refused') failedQuotaKeys.add(quotaKey);
      await sleep(PAUSE_MS);
    }
  }
}
