import { expect, test } from 'vitest';
import { buildFleet } from '../../bench/fleet.ts';
import { loadWithDirectTransport } from '../../cli/explore-pool.ts';
import { START_MS } from '../../sandbox/rehearsal/rehearse.ts';
import { createWorld } from '../../sandbox/world/world.ts';
import { VirtualClock } from '../../simulator/clock.ts';

test('with 100 applications whose writes hang, the watch alerts within its minute', async () => {
  const config = buildFleet(100);
  const clock = new VirtualClock(START_MS);
  const world = createWorld({ ...(await loadWithDirectTransport(config, { name: 'fleet' })), seed: '1', clock });
  for (const app of world.applications) app.fail(app.config.home, { how: 'hang', onlyWrites: true });
  let took_ms: number | undefined;
  const run = world.lambda.invoke('us-west-2', 'muster-watch', {}).finally(() => {
    took_ms = clock.now_ms() - START_MS;
  });
  await Promise.all([run, clock.run({ until: () => took_ms !== undefined, limit_ms: START_MS + 120_000 })]);
  expect(took_ms).toBeLessThan(55_000);
  const alerts = JSON.stringify(world.slack.workspace.messages.in(config.slack.channel));
  expect(alerts).toMatch(/100 applications.*Muster cannot tell whether users can write/);
}, 300_000);
