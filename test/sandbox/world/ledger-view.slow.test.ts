import { expect, test } from 'vitest';
import { LedgerView } from '../../../sandbox/world/ledger-view.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { playListedScenario } from '../../sim/runs.ts';

function expectWhatTheTableHas(world: World): void {
  const { table, region } = world.deployment;
  const again = new LedgerView(region, () => table.items());
  expect(world.ledger()).toEqual(again.records());
  expect(world.operationIds()).toEqual(again.operationIds());
  expect(again.operationIds().length).toBeGreaterThan(0);
  for (const id of again.operationIds()) expect(world.operation(id)).toEqual(again.operation(id));
}

test.each(['fifty-clicks', 'locked-by-people'])(
  '%s: the incrementally read ledger view matches the table',
  async (name) => {
    const { world } = await playListedScenario(name);
    expectWhatTheTableHas(world);
    const { table } = world.deployment;
    const changed = table.items().at(-1);
    if (changed === undefined) throw new Error('the ledger is empty');
    // As a person who tampers with the table would do.
    table.put({ ...changed, mac: { S: 'another' } });
    expectWhatTheTableHas(world);
    const { stream = { S: '' }, seq = { N: '' } } = changed;
    table.delete({ stream, seq });
    expectWhatTheTableHas(world);
  },
);
