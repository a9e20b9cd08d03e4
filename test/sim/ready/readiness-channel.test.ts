import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { listStreamEvents } from '../world.ts';

test('findings go to the main channel despite `selfTestChannel`, and only a lasting refusal rings the alarm', async () => {
  const shape = buildShape(['aurora', 'ecs']);
  const { channel } = shape.slack;
  const broken = await tellStory(
    { ...shape, slack: { ...shape.slack, selfTestChannel: 'C0QUIET' } },
    async ({ world, app }) => {
      const { workspace, faults } = world.slack;
      const { spec } = workspace;
      const runChecks = async () =>
        (await world.lambda.invoke(app.config.standby, 'muster-readiness', {})).functionError;
      app.services.quotas.seedQuota(app.config.standby, 'fargate', 'L-3032A538', 0);

      workspace.spec = {
        ...spec,
        channels: spec.channels.map((one) => (one.id === channel ? { ...one, restriction: 'restricted_action' } : one)),
      };
      expect(await runChecks()).toBeDefined();
      expect(JSON.stringify(listStreamEvents(world, world.streams.ready(app.name)))).toContain('L-3032A538');

      workspace.spec = spec;
      faults.set('503');
      expect(await runChecks()).toBeUndefined();

      faults.set(undefined);
      expect(await runChecks()).toBeUndefined();
      expect(JSON.stringify(workspace.messages.in(channel))).toContain('L-3032A538');
      expect(workspace.messages.in('C0QUIET')).toEqual([]);
    },
  );
  expect(broken).toEqual([]);
});
