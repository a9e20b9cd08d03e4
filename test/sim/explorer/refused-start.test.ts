import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import { playRun } from '../../../sandbox/explorer/play.ts';
import { parseRun } from '../../../sandbox/explorer/run.ts';

const target = { config: await loadConfigOrExample(), application: 'shop', isOwn: false };
const setup = { lambda: true, database: 'none', store: 'table' };

test.each(['approve', 'insist', 'abort'])('Lambda refuses to start a function, and people %s', async (people) => {
  const troubles = [{ what: 'home-start-refused', lasts_min: 20 }];
  const run = parseRun({
    seed: `refused-start-${people}`,
    setup,
    acts: [{ isDisaster: true }, { notice_min: 4, people, troubles }],
  });
  if (typeof run === 'string') throw new Error(run);

  const { failures, stage } = await playRun(target, run, loadWithDirectTransport);
  expect(failures).toEqual([]);
  const scaleOut = stage.listOperations()[1]?.steps.get('scale-out');
  expect(scaleOut?.acts.length).toBeGreaterThan(0);
  expect(JSON.stringify([...stage.world.ledger().values()])).toContain('InvalidParameterValueException: not now');
});
