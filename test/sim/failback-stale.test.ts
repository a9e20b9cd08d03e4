import { expect, test } from 'vitest';
import { play } from './runs.ts';
import { playWays, STALE_WAYS } from './ways-home.ts';

playWays(STALE_WAYS);

test('a client that is still connected after the snapshot causes a second snapshot, which the report names', async () => {
  const { result, world } = await play('client-after-snapshot');
  const snapshotCalls = result.calls.filter(({ action }) => action === 'CreateDBClusterSnapshot');
  expect(snapshotCalls).toHaveLength(2);
  const toDo = world.operationIds().flatMap((id) => world.operation(id)?.ended?.report?.toDo ?? []);
  expect(toDo.join()).toMatch(/keep the snapshot muster-stale-\S+-again /);
});
