import { hasSharedAddresses } from '../../aws/alias.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { mayMove } from '../../base/mode.ts';
import { hasTables } from '../../data/stores.ts';
import { areWritesUntried } from '../../plan/untried-writes.ts';
import { isRiskAccepted } from './accepted-risks.ts';
import type { Reason } from './reasons.ts';

const BLIND_SPOT = { source: 'unseen', verdict: 'unknown', isBlindSpot: true } as const;

const NO_TEST_WRITE: Reason = {
  ...BLIND_SPOT,
  what: 'Muster sends no test write, so it would miss failing writes, also after a move',
  fix: 'add verify.writeUrl. If the application cannot have one, add test-write to readiness.leaveOut',
};

/**
 * Returns the reasons for which an outage, or a move that has not helped, would alert no one. They say nothing against
 * the standby, so they are no findings of the hourly checks, which a promote's dialog shows and which can hold an
 * automatic failover.
 */
export function listBlindSpots(app: ApplicationConfig): readonly Reason[] {
  if (!mayMove(app)) return [];

  const lacksTestWrite = areWritesUntried(app) && !isOnlyDatabase(app) && !isRiskAccepted(app, 'test-write');
  return lacksTestWrite ? [NO_TEST_WRITE] : [];
}

/** Another application's second database has no code that could write (docs/guides/several-databases.md). */
const isOnlyDatabase = (app: ApplicationConfig): boolean =>
  app.services.length === 0 && !hasTables(app) && !hasSharedAddresses(app.traffic.home.target);
