import { expect, test } from 'vitest';
import { STANDBY_LOST } from '../../../../sandbox/explorer/faults/standby-lost.ts';
import type { Stage } from '../../../../sandbox/explorer/stage.ts';
import { createBareWorld, HOME } from '../../world/bare-world.ts';

test.each([
  ['people force the application home when the standby is lost', false, 'people run force-home.sh'],
  ['people change nothing by hand while both regions are lost', true, undefined],
])('%s', async (_, isHomeLost, expected) => {
  const { world, shop, pass } = createBareWorld();
  const notes: string[] = [];
  const stage: Partial<Stage> = {
    world,
    app: shop,
    firstRecords: [],
    findOpenOperation: () => undefined,
    isMovedAway: () => true,
    serves: (region) => world.environment.regionServes(region),
    note: (text) => notes.push(text),
  };
  if (isHomeLost) world.lose(HOME);
  STANDBY_LOST.begin(stage as Stage, { abort: async () => undefined });
  await pass(181);
  expect(notes[0]).toBe(expected);
});
