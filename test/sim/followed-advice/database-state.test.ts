import { expect, test } from 'vitest';
import { setDatabaseStatus } from '../exits/faults.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

async function readReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke('us-west-2', 'muster-readiness', {});
  return story.look('readiness shop');
}

test.each([
  ['aurora', 'aws rds start-db-cluster --region us-west-2 --db-cluster-identifier shop-b'],
  ['replica', 'aws rds start-db-instance --region us-west-2 --db-instance-identifier shop-b'],
] as const)('a stopped standby (%s) gets the command that starts it', async (kind, command) => {
  const brokenRules = await tellStory(buildShape([kind, 'ecs', 'record']), async (story) => {
    setDatabaseStatus(story, 'standby', 'stopped');
    await story.wait(1.5);
    for (const text of [
      await readReadiness(story),
      await story.look('status shop'),
      await story.look('promote shop'),
    ]) {
      expect.soft(text).toContain(command);
      expect.soft(text).not.toMatch(/repair it in RDS/i);
    }
  });
  expect(brokenRules).toEqual([]);
});

test('after a promote, a stopped database at home gets the command that starts it', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'record']), async (story) => {
    await story.run('promote shop');
    setDatabaseStatus(story, 'home', 'stopped');
    await story.wait(1.5);
    for (const command of ['status', 'failback', 'reprotect']) {
      const text = await story.look(`${command} shop`);
      expect.soft(text).toContain('aws rds start-db-cluster --region us-east-2 --db-cluster-identifier shop-a');
      expect.soft(text).not.toMatch(/repair it in RDS/i);
    }
  });
  expect(brokenRules).toEqual([]);
});

test('around a replica’s failback, readiness advises the rebuild, and neither a wait nor a task', async () => {
  const brokenRules = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    for (const command of ['promote', 'failback']) {
      expect((await story.run(`${command} shop`))?.ended?.outcome).toBe('succeeded');
      await story.wait(1.5);
      const text = await readReadiness(story);
      expect(text).toMatch(/reprotect/);
      expect(text).not.toMatch(/rejoins by itself|start it by hand|run a drill to see/);
    }
  });
  expect(brokenRules).toEqual([]);
});
