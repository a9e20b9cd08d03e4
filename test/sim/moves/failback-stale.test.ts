import { expect, test } from 'vitest';
import { playListedScenario } from '../runs.ts';
import { playWays, STALE_WAYS } from '../ways-home.ts';

playWays(STALE_WAYS);

test('a failback takes a second snapshot if a client is still connected after the first', async () => {
  const { result, world } = await playListedScenario('client-after-snapshot');
  const snapshotCalls = result.calls.filter(({ action }) => action === 'CreateDBClusterSnapshot');
  expect(snapshotCalls).toHaveLength(2);
  const toDo = world.operationIds().flatMap((id) => world.operation(id)?.ended?.report?.toDo ?? []);
  expect(toDo.join()).toMatch(/keep the snapshot muster-stale-\S+-again /);
});
