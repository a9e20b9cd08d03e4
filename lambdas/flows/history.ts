import type { Dials } from '../../core/aws/dials.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { hasDials } from '../../core/base/config/traffic-zone.ts';
import { KIND_TRAITS, type OperationKind } from '../../core/base/kinds.ts';
import { known } from '../../core/base/observed.ts';
import { getDatabaseRules, hasDatabase } from '../../core/data/kinds.ts';
import { hasReachedGoal } from '../../core/operation/goal-state.ts';
import { findIntendedRegion, findIntentHolder, isSuccessfulMove } from '../../core/operation/intent.ts';
import { listLeftBehind } from '../../core/operation/left-behind.ts';
import { findLastMove } from '../../core/operation/moved-traffic.ts';
import type { Operation } from '../../core/operation/operation.ts';
import {
  findDialsBeforePromote,
  findDialsOfRotation,
  findStandingTakeOut,
  hasRaisedCounts,
} from '../../core/operation/rotation.ts';
import { findUnfinishedFailback } from '../../core/operation/unfinished-failback.ts';
import { NO_FINDINGS } from '../../core/plan/assessment/watch-findings.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { findLastWriter } from '../../core/steps/promote-database/last-writer.ts';
import { listFormerProxiesIn } from '../../core/steps/snapshot-stale/proxies.ts';
import { listFormerRecordSets } from '../../core/steps/switch-traffic/earlier-changes.ts';
import { isDatabaseEndpointVerified } from '../../core/steps/verify/detached-database.ts';
import { toObserved, tryCall } from '../base/errors.ts';
import { readBucketCopyFaults } from '../evidence/bucket-copy-faults.ts';
import { readEarlierEvidence } from '../evidence/earlier-evidence.ts';
import { readOutageStart } from '../evidence/outage-start.ts';
import { readLastReadinessRun } from '../evidence/readiness-history.ts';
import { readWatchFindings } from '../evidence/watch-findings.ts';
import { withCurrentJobEvidence } from '../jobs/evidence.ts';
import { readHomeShape } from '../ledger/home-shape.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { PLAN_LIMITS } from '../plan/limits.ts';
import { observeFlag } from '../plan/observe-flag.ts';

/** Returns what a plan needs from the ledger, beside the observation of both regions. */
export async function readPlanningHistory(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
) {
  const [
    priorMoveFacts,
    outageStarts,
    bucketCopyFaults,
    lastRun,
    earlier,
    rotationHistory,
    recordedDials,
    watchResult,
    oldWriterProxies,
  ] = await Promise.all([
    readPriorMoveFacts(ledger, application, app, kind),
    readOutageStart(ledger, application, app, PLAN_LIMITS.home_ms),
    readBucketCopyFaults(ledger, application, app),
    // Unreadable load samples must not fail the plan. It then uses the data that it has, and says so.
    tryCall(readLastReadinessRun(ledger, application)).then(toObserved),
    withCurrentJobEvidence(app, readEarlierEvidence(ledger, application)),
    servesBoth(app) ? readRotationHistory(ledger, application, app) : undefined,
    readRecordedDials(ledger, application, app, kind),
    tryCall(readWatchFindings(ledger, application, app)),
    readOldWriterProxies(ledger, application, app, kind),
  ]);

  const loadSamples = lastRun.known ? known(lastRun.value.loadSamples) : lastRun;
  return {
    ...priorMoveFacts,
    since: outageStarts,
    knownFaults: bucketCopyFaults,
    loadSamples,
    earlier,
    findings: watchResult.ok ? watchResult.value.findings : NO_FINDINGS,
    rotationHistory,
    recordedDials,
    oldWriterProxies,
    homeInstance: lastRun.known ? lastRun.value.homeInstance : undefined,
  };
}

/**
 * Returns the facts about the last finished move: where it routed users, and whether the S3 flag still keeps them
 * there. A promote with a database needs only the intended region and the last writer.
 */
async function readPriorMoveFacts(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
): Promise<
  Pick<
    Topology,
    | 'lastMove'
    | 'formerRecordSets'
    | 'formerProxies'
    | 'lastWriter'
    | 'isLedgerUnknown'
    | 'intendedRegion'
    | 'flag'
    | 'isEndpointVerified'
    | 'isFailbackUnfinished'
    | 'isRebuildUnfinished'
    | 'leftByLastMove'
  >
> {
  if (hasDatabase(app) && KIND_TRAITS[kind].sides.to !== 'home') {
    // An unreadable ledger entry must not prevent a promote.
    const result = await tryCall(loadOperationsBackTo(ledger, application));
    return result.ok
      ? {
          intendedRegion: findIntendedRegion(result.value.operations),
          lastWriter: findLastWriter(result.value.operations),
          formerProxies: listFormerProxiesIn(app.standby, result.value.operations),
          isRebuildUnfinished: isRebuildUnfinished(result.value.operations),
        }
      : { isLedgerUnknown: true };
  }

  const [{ operations }, flag] = await Promise.all([loadOperationsBackTo(ledger, application), observeFlag(app)]);
  const intentHolder = findIntentHolder(operations);
  return {
    lastMove: findLastMove(operations),
    formerRecordSets: listFormerRecordSets(operations, app),
    formerProxies: listFormerProxiesIn(app.home, operations),
    leftByLastMove: intentHolder && listLeftBehind(intentHolder),
    isFailbackUnfinished: findUnfinishedFailback(operations) !== undefined,
    isRebuildUnfinished: isRebuildUnfinished(operations),
    lastWriter: findLastWriter(operations),
    intendedRegion: findIntendedRegion(operations),
    flag,
    isEndpointVerified: isDatabaseEndpointVerified(operations),
  };
}

/** Returns the proxies of a replica's source at home, from the hourly record. An unreadable one must not prevent a promote. */
async function readOldWriterProxies(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
): Promise<Topology['oldWriterProxies']> {
  if (!hasDatabase(app) || getDatabaseRules(app).canProxyStandby || KIND_TRAITS[kind].movesTo !== 'standby')
    return undefined;
  return (await readHomeShape(ledger, application).catch(() => undefined))?.proxies;
}

/** A replica gets some settings only after its copy, so its existence does not show that its rebuild has ended. */
function isRebuildUnfinished(newestFirst: readonly Operation[]): boolean {
  for (const operation of newestFirst) {
    if (hasReachedGoal(operation, 'recreate-home') || hasReachedGoal(operation, 'promote-database')) return false;
    if (operation.steps.get('recreate-home')?.acts.some(({ act }) => act.kind === 'create-replica')) return true;
  }
  return false;
}

/** An unreadable ledger entry must not prevent a promote. */
async function readRotationHistory(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
): Promise<Topology['rotationHistory']> {
  const result = await tryCall(loadOperationsBackTo(ledger, application));
  if (!result.ok) return undefined;
  const { operations } = result.value;
  return {
    wasTakenOut: findStandingTakeOut(operations) !== undefined,
    hasRaisedCounts: hasRaisedCounts(operations, app, Date.now()),
  };
}

/** For each operation kind that restores traffic dials, the function that reads them from an earlier operation. */
const DIAL_FINDERS: Partial<Record<OperationKind, (operation: Operation) => Dials | undefined>> = {
  'put-back': findDialsOfRotation,
  failback: findDialsBeforePromote,
};

async function readRecordedDials(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  kind: OperationKind,
): Promise<Dials | undefined> {
  const findDials = DIAL_FINDERS[kind];
  if (findDials === undefined || !servesBoth(app) || !hasDials(app.traffic)) return undefined;
  // Stop at an earlier successful failback, because it already restored the dials of the promotes before it.
  const endsSearch = (operation: Operation): boolean =>
    findDials(operation) !== undefined || (isSuccessfulMove(operation) && operation.plan.kind === kind);
  const newest = (await loadOperationsBackTo(ledger, application, endsSearch)).operations.find(endsSearch);
  return newest && findDials(newest);
}
