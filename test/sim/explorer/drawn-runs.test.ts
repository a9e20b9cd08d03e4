import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { createInProcessPlayer } from '../../../cli/rehearse/explore-pool.ts';
import { CI_SEEDS, drawRun } from '../../../sandbox/explorer/draw/draw.ts';

const target = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };

test.each(CI_SEEDS)('every rule holds in the explorer’s run %s', async (seed) => {
  const { failures } = await createInProcessPlayer(target).play(drawRun(target, seed));
  expect(failures, `npm run -s explore -- --tell ${seed}`).toEqual([]);
});
