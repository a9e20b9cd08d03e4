import { expect, test } from 'vitest';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { getNewestOperationId, START_MS, setStage } from '../world.ts';

test('a failback right after DONE does not count the promote’s outage as its downtime', async () => {
  const { config, world, script, pass, play } = await setStage('1', undefined, [], {
    start_ms: START_MS,
    isWatched: true,
  });
  const hastyScript = { ...script, pause: () => script.pause(1, 1) };
  const move = (command: 'promote' | 'failback', region: string): Promise<boolean> =>
    play(() => teamOf(config).move(world, hastyScript, { command, application: 'shop', region, reason: 'a test' }));
  world.lose('us-east-1');
  await pass(90);
  expect(await move('promote', 'us-west-2')).toBe(true);
  const promoted_ms = world.clock.now_ms();
  await pass(2);
  world.wake('us-east-1');
  expect(await move('failback', 'us-east-1')).toBe(true);
  const outage = world.operation(getNewestOperationId(world))?.ended?.report?.outage;
  expect(Date.parse(outage?.since ?? '')).toBeGreaterThan(promoted_ms);
  expect(outage?.most_s).toBeLessThan(300);
});
