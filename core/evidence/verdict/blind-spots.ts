import { hasSharedAddresses } from '../../aws/alias.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { mayMove } from '../../base/mode.ts';
import { isFindingOfKind } from '../../checks/finding-ids.ts';
import { hasTables } from '../../data/stores.ts';
import type { ReadinessFinding } from '../../events/readiness.ts';
import type { Reason } from '../../events/verdict.ts';
import { areWritesUntried } from '../../plan/untried-writes.ts';
import { isRiskAccepted } from './accepted-risks.ts';

const BLIND_SPOT = { source: 'unseen', verdict: 'unknown', isBlindSpot: true } as const;

const NO_TEST_WRITE: Reason = {
  ...BLIND_SPOT,
  what: 'Muster sends no test write, so it would miss failing writes, also after a move',
  fix: 'add verify.writeUrl. If the application cannot have one, add test-write to readiness.leaveOut',
};

/**
 * Returns the reasons for which an outage, or a move that has not helped, would alert no one. They say nothing against
 * the standby, so they are no failures of the hourly checks, which a promote's dialog shows and which can hold an
 * automatic failover.
 */
export function listBlindSpots(app: ApplicationConfig, findings: readonly ReadinessFinding[] = []): readonly Reason[] {
  if (!mayMove(app)) return [];

  const lacksTestWrite = areWritesUntried(app) && !isOnlyDatabase(app) && !isRiskAccepted(app, 'test-write');
  const unheard = isRiskAccepted(app, 'paging') ? [] : findings.filter(reachesNoOne);
  return [
    ...unheard.map(({ what, fix }) => ({ ...BLIND_SPOT, what, fix })),
    ...(lacksTestWrite ? [NO_TEST_WRITE] : []),
  ];
}

/** Returns whether a finding says that the paging topic, or home's topic for the heartbeat, reaches no one. */
export const reachesNoOne = (finding: ReadinessFinding): boolean =>
  finding.verdict === 'warn' && finding.checks.includes('paging') && !isFindingOfKind(finding, 'aws-managed-key');

/** Another application's second database has no code that could write (docs/guides/several-databases.md). */
const isOnlyDatabase = (app: ApplicationConfig): boolean =>
  app.services.length === 0 && !hasTables(app) && !hasSharedAddresses(app.traffic.home.target);
