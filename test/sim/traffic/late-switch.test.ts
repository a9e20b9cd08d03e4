import { expect, test } from 'vitest';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { playWithinRules } from '../within-rules.ts';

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

test.each([
  ['no-compute', 'repair'],
  ['ecs', 'repair'],
  ['ecs', 'failback'],
] as const)(
  'users also stay at home after Route 53 has failed the change itself: %s, until a %s',
  async (compute, exit) => {
    const broken = await tellStory(buildShape(['no-db', compute, 'record']), async (story) => {
      const acceptChanges = await story.begin('records-refused');
      story.setHomeServes(false);
      await story.wait(2);
      await story.ask('promote shop');
      await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
      expect(story.findOpenOperation()?.noReturn).toBeDefined();
      const repair = await story.begin('standby-fails', failApplication('standby', { status: 503, share: 0.9 }));
      story.setHomeServes(true);
      await story.wait(5);
      acceptChanges();
      await story.wait(6);
      expect(story.readUsers()).toEqual([expect.stringMatching(/^us-east-2 ok/)]);
      if (exit === 'repair') repair();
      else {
        await story.wait(12);
        expect(story.readSlack(story.now_ms() - 12 * 60_000)).toContain('/dr failback shop');
        await story.ask('failback shop');
      }
      await story.people.attend('approve', 20);
      expect(story.readUsers()).toEqual([expect.stringContaining(exit === 'repair' ? 'us-west-2 ok' : 'us-east-2 ok')]);
      expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    });
    expect(broken).toEqual([]);
  },
);

test('after a wait for Route 53, users leave a broken home for a partly failing standby', { tags: 'core' }, () =>
  playWithinRules(buildShape(['no-db', 'no-compute', 'record']), async (story) => {
    const acceptChanges = await story.begin('records-refused');
    await story.begin('home-fails', failApplication('home', { status: 500, share: 1 }));
    await story.wait(2);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
    await story.begin('standby-fails', failApplication('standby', { status: 503, share: 0.6 }));
    acceptChanges();
    await story.wait(4);
    expect(story.readUsers()).toEqual([expect.stringMatching(/^us-west-2/)]);
  }),
);

test('after a wait for Route 53, users of a table with one writing region do not stay at home', () =>
  playWithinRules(buildShape(['no-db', 'no-compute', 'record', 'table', 'one-region']), async (story) => {
    const acceptChanges = await story.begin('records-refused');
    story.setHomeServes(false);
    await story.wait(2);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
    await story.begin('standby-fails', failApplication('standby', { status: 503, share: 0.9 }));
    story.setHomeServes(true);
    await story.wait(2);
    acceptChanges();
    await story.wait(4);
    expect(story.readUsers()).toEqual([expect.stringMatching(/^us-west-2/)]);
  }));
