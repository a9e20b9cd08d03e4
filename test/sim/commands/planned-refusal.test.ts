import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test('a refusal of planned moves holds no rescue, and the status then offers no failback', async () => {
  const shape = buildShape(['no-db', 'table', 'lambda', 'mapping']);
  const brokenRules = await tellStory(
    shape,
    async (story) => {
      await story.world.lambda.invoke('us-west-2', 'muster-readiness', {});
      story.setHomeServes(false);
      await story.wait(3);
      const inOutage = await story.look('status shop');
      expect(inOutage).toContain('[Open promote');
      expect(inOutage).not.toContain('would refuse');

      await story.run('promote shop');
      story.setHomeServes(true);
      await story.wait(5);
      expect(await story.look('failback shop')).toMatch(/Nothing was started: .*stream again/);
      const away = await story.look('status shop');
      expect(away).toMatch(/Muster would refuse a planned failback:.*stream again/);
      expect(away).not.toMatch(/Open failback|move it home/);
    },
    { changes: { mappingSource: 'global-table' } },
  );
  expect(brokenRules).toEqual([]);
});
