import { toEvents } from '../../core/events/events.ts';
import { findActiveMute } from '../../core/evidence/mute.ts';
import { listActiveLocks } from '../../core/ledger/person-locks.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { findLostServingRegion, type Maintenance, mayNeededRegionBeLost } from '../../core/watch/muted-outage.ts';
import { logError } from '../base/log.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { readLiveRecords } from '../ledger/live-records.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import type { WatchTarget } from './watch-target.ts';

const MAX_READ_MS = 4_000;

/** Loads the application's mute and lock. If they cannot be read in time, it has neither, so that Muster pages. */
export async function loadMaintenance(
  target: WatchTarget,
  placement: Placement,
  intendedRegion: string,
): Promise<Maintenance> {
  const result = await tryCallWithin(MAX_READ_MS, 'the mute', readMuteAndLock(target));
  if (!result.ok) logError('the mute could not be read', { application: target.name, failure: result.failure });
  return {
    ...(result.ok && result.value),
    hasLostRegion: mayNeededRegionBeLost(placement, target.app, intendedRegion),
    lostServingRegion: findLostServingRegion(placement, intendedRegion),
  };
}

async function readMuteAndLock({ ledger, name }: WatchTarget): Promise<Pick<Maintenance, 'mute' | 'lock'>> {
  const events = toEvents(await readLiveRecords(ledger, ledger.lock(name)));
  const now = new Date().toISOString();
  const mayBeMuted = findActiveMute(events, [], now) !== undefined;
  const operations = mayBeMuted ? (await loadOperationsBackTo(ledger, name)).operations : [];
  return { mute: findActiveMute(events, operations, now), lock: listActiveLocks(events).at(-1) };
}
