import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../../core/base/kinds.ts';
import { known } from '../../core/base/observed.ts';
import { findIntendedRegion } from '../../core/engine/intent.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { findLastMove } from '../../core/steps/switch-traffic/moved.ts';
import { isDatabaseEndpointVerified } from '../../core/steps/verify/detached-database.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import { toObserved, tryCall } from '../base/errors.ts';
import { readBucketCopyFaults } from '../engine/bucket-copy-faults.ts';
import type { Ledger } from '../engine/ledger.ts';
import { readOutageStartTimes } from '../engine/placement-history.ts';
import { readLastReadinessRun } from '../engine/readiness-history.ts';
import { loadOperationsBackTo } from '../engine/recent-operations.ts';
import { observeFlag } from '../plan/observe-flag.ts';

/** Returns what a plan needs from the ledger, beside the observation of both regions. */
export async function readPlanningHistory(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
) {
  const [priorMoveFacts, outageStarts, bucketCopyFaults, lastRun] = await Promise.all([
    readPriorMoveFacts(ledger, application, app, kind),
    readOutageStartTimes(ledger, application, app.home),
    readBucketCopyFaults(ledger, application, app),
    // A plan does not fail for its samples: it takes what it has, and says so.
    tryCall(readLastReadinessRun(ledger, application)).then(toObserved),
  ]);
  const loadSamples = lastRun.known ? known(lastRun.value.loadSamples) : lastRun;
  return {
    ...priorMoveFacts,
    since: outageStarts,
    knownFaults: bucketCopyFaults,
    loadSamples,
    homeInstance: lastRun.known ? lastRun.value.homeInstance : undefined,
  };
}

/**
 * Returns where Muster's newest finished move holds users, and whether the flag still does. A promote with a database
 * needs only the intent, and only if record sets may route by location (core/plan/promoted.ts).
 */
async function readPriorMoveFacts(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
): Promise<Pick<Topology, 'lastMove' | 'intendedRegion' | 'flag' | 'isEndpointVerified'>> {
  if (app.database.kind !== 'none' && KIND_TRAITS[kind].sides.to !== 'home') {
    if (!getTrafficRules(app.traffic).canRouteByLocation) return {};
    // An unreadable ledger entry must not prevent a promote.
    const result = await tryCall(loadOperationsBackTo(ledger, application));
    return result.ok ? { intendedRegion: findIntendedRegion(result.value.operations) } : {};
  }
  const [{ operations }, flag] = await Promise.all([loadOperationsBackTo(ledger, application), observeFlag(app)]);
  return {
    lastMove: findLastMove(operations),
    intendedRegion: findIntendedRegion(operations),
    flag,
    isEndpointVerified: isDatabaseEndpointVerified(operations),
  };
}
