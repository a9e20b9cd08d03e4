import { expect, test } from 'vitest';
import { buildFleet } from '../../../bench/fleet.ts';
import { chargeCpuByMemory } from '../../../simulator/lambda/conditions.ts';
import { START_MS, setStage } from '../world.ts';

test.each([
  { isCpuCharged: false, limit_ms: 55_000 },
  { isCpuCharged: true, limit_ms: 60_000 },
])(
  'with 100 applications whose writes hang, the watch alerts within its minute (CPU time: $isCpuCharged)',
  async ({ isCpuCharged, limit_ms }) => {
    const { world, config, play } = await setStage('1', () => buildFleet(100), [], {
      start_ms: START_MS,
      isStill: true,
    });
    if (isCpuCharged) chargeCpuByMemory(world.lambda.conditions);
    for (const app of world.applications) app.fail(app.config.home, { how: 'hang', onlyWrites: true });
    const started_ms = world.clock.now_ms();
    await play(() => world.lambda.invoke('us-west-2', 'muster-watch', {}));
    expect(world.clock.now_ms() - started_ms).toBeLessThan(limit_ms);
    const alerts = JSON.stringify(world.slack.workspace.messages.in(config.slack.channel));
    expect(alerts).toMatch(/100 applications.*Muster cannot tell whether users can write/);
  },
);
