import { expect, test } from 'vitest';
import { failApplication } from '../../../sandbox/explorer/faults.ts';
import { buildShape } from './shape.ts';
import { type Story, tellStory } from './story.ts';

/** Brings home back while a promote waits for Route 53 and the standby fails. `tell` gets what repairs the standby. */
async function play(status: number, tell: (story: Story, repair: () => void) => Promise<void>): Promise<void> {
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
    await tell(story, repair);
  });
  expect(broken).toEqual([]);
}

test.each([429, 503])('after a wait for Route 53, users stay at home while the standby answers %i', (status) =>
  play(status, async (story, repair) => {
    repair();
    await story.wait(5);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  }),
);

test('users stay at home past the step’s time limit, and a second loss of home pages people', () =>
  play(503, async (story) => {
    await story.wait(20);
    expect(story.findOpenOperation()?.steps.get('switch-traffic')?.pause?.why).toContain('not finished after');
    expect(story.readUsers()).toEqual([expect.stringMatching(/^us-east-1 ok/)]);
    const pageCount = story.pages.length;
    story.setHomeServes(false);
    await story.wait(5);
    expect(story.pages.slice(pageCount)).toContainEqual(expect.stringContaining('ALARM'));
  }));
