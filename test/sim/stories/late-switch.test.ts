import { expect, test } from 'vitest';
import { failApplication } from '../../../sandbox/explorer/faults.ts';
import { buildShape } from './shape.ts';
import { tellStory } from './story.ts';

test.each([429, 503])('after a wait for Route 53, users stay at home while the standby answers %i', async (status) => {
  const broken = await tellStory(buildShape(['no-db', 'no-compute', 'record', 'home=us-east-1']), async (story) => {
    story.setHomeServes(false);
    await story.wait(2);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
    const repair = await story.begin('standby-fails', failApplication('standby', { status, share: 0.9 }));
    story.setHomeServes(true);
    await story.wait(6);
    expect(story.readUsers()).toEqual([expect.stringMatching(/^us-east-1 ok/)]);
    expect(story.readSlack()).toMatch(/us-east-1 passes its health checks and us-west-2 fails them/);
    repair();
    await story.wait(5);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});
