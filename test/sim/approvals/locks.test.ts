import { expect, test } from 'vitest';
import { lockedByPeople } from '../../../sandbox/rehearsal/scenarios/locks.ts';
import { playScenario } from '../runs.ts';

test('a promote of a locked application records the overridden locks and the requester’s reason', {
  tags: 'core',
}, async () => {
  const { result, world } = await playScenario(lockedByPeople, '1');
  expect([result.outcome, result.violations]).toEqual(['declined', []]);
  const operation = world.operation(result.operation ?? '');
  expect(operation?.request.lockOverride).toMatchObject({
    reason: 'the provider has set the date',
    locks: [{ by: 'bo' }, { by: 'chen' }],
  });
  expect(operation?.request.locksSinceRequest).toMatchObject([{ by: 'bo', reason: 'not before Monday' }]);
  const events = world
    .ledger()
    .get(world.streams.lock('shop'))
    ?.map(({ event }) => event.type);
  expect(events).toEqual(['lock-set', 'lock-set', 'lock-passed', 'lock-set', 'lock-lifted']);
});
