import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { SELF_TEST } from '../../core/base/kinds.ts';
import { toEvents } from '../../core/events/events.ts';
import type { VerdictRecords } from '../../core/evidence/verdict/verdict.ts';
import { findWatchFailure, getOutcomeStreamName } from '../../core/evidence/watch-outcome.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadRecentOperations, type RecentOperations } from '../ledger/recent-operations.ts';
import { readReadinessWithDrills } from './drill-results.ts';
import { readLastReadinessRunTime } from './readiness-history.ts';
import { readWatchFindings } from './watch-findings.ts';

export type ReadVerdictRecords = (application: string, app: ApplicationConfig) => Promise<VerdictRecords>;

/** Two self-tests are read, because the newest may still be running. */
const SELF_TEST_COUNT = 2;

/** Returns a reader to use for a single response. It reads the records that all applications share only once. */
export function createVerdictReader(ledger: Ledger, pendingSelfTests?: Promise<RecentOperations>): ReadVerdictRecords {
  let pendingShared: Promise<[string | undefined, RecentOperations]> | undefined;
  return async (application, app) => {
    pendingShared ??= Promise.all([
      readLastReadinessRunTime(ledger),
      pendingSelfTests ?? loadRecentOperations(ledger, SELF_TEST, SELF_TEST_COUNT),
    ]);
    const [[readinessCheckedAt, selfTests], readiness, watchRecords, watchOutcomes] = await Promise.all([
      pendingShared,
      readReadinessWithDrills(ledger, application),
      readWatchFindings(ledger, application, app),
      ledger.readNewest(ledger.watch(getOutcomeStreamName(application)), 1),
    ]);
    return {
      readiness,
      readinessCheckedAt,
      ...watchRecords,
      watchFailure: findWatchFailure(toEvents(watchOutcomes)),
      selfTest: selfTests.operations.find(({ ended }) => ended !== undefined)?.ended,
    };
  };
}

/** Shorter than the time that the status allows for its records. */
const SIGNING_TIMEOUT_MS = 1_500;

/**
 * Adds whether KMS signs now. Without KMS no check can record a failure, so the records alone would still say "ready".
 * The caller needs the right to append to the ledger.
 */
export function withSigningTest(ledger: Ledger, readRecords: ReadVerdictRecords): ReadVerdictRecords {
  const pendingTest = tryCallWithin(SIGNING_TIMEOUT_MS, 'KMS', ledger.testSigning());
  return async (application, app) => {
    const [records, test] = await Promise.all([readRecords(application, app), pendingTest]);
    return test.ok ? records : { ...records, signingFailure: test.failure };
  };
}
