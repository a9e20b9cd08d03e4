import { expect, test } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { listRecordedPlacements } from '../../../core/evidence/placement-history.ts';
import { summarizeUsers } from '../../../core/plan/placement/users.ts';
import { promoteByTwo, STANDBY, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { detach } from '../../../sandbox/rehearsal/scenarios/database.ts';
import { ended, lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { playScenario } from '../runs.ts';

test('after an Aurora detach, monitoring reports writes as working only once `verify` has passed', async () => {
  const people: Scenario['people'] = async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await watchFor(world, 'verify', () => lastOf(world, 'promote')?.steps.has('verify') === true);
    await script.pause(100, 110);
    const endpoint = world.services.rds.endpointOf(STANDBY, 'shop-usw2') ?? '';
    world.applications.find(({ name }) => name === 'shop')?.useDatabaseEndpoint(STANDBY, endpoint);
    await ended(world, 'promote', 1);
    await script.pause(130, 140);
  };
  const { world } = await playScenario({ ...detach, isWatched: true, people }, '1');
  const verifiedAt = lastOf(world, 'promote')?.steps.get('verify')?.endedAt ?? '';
  const observed = listRecordedPlacements(toEvents(world.ledger().get(world.streams.placement('shop')) ?? []))
    .map(({ placement }) => summarizeUsers(placement))
    .filter(({ routedTo, writer }) => writer === STANDBY && routedTo.join() === STANDBY);
  expect(observed.findLast(({ at }) => at < verifiedAt)?.canWrite).toBe('unknown');
  expect(observed.at(-1)?.canWrite).toBe('all');
});
