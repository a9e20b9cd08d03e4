import { expect, test } from 'vitest';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { AWAY, withProxy } from './cloudflare-story.ts';

/** Behind the proxy and without a region header, a move reads the records for longest. */
function buildGroup(count: number) {
  const file = JSON.parse(formatShape(...Array<ShapeWord[]>(count).fill(['aurora', 'ecs', 'cloudflare'])));
  for (const { verify } of Object.values<{ verify: { regionHeader?: string } }>(file.applications))
    delete verify.regionHeader;
  return parseConfigOrThrow(JSON.stringify({ ...file, groups: { all: [Object.keys(file.applications)] } }));
}

test('twelve applications on one token leave a lost home within half of the rate limit', async () => {
  const tell = async (story: Story) => {
    const { applications, cloudflare } = story.world;
    story.setHomeServes(false);
    await story.wait(2);
    await story.people.requestGroup();
    await story.people.attend('approve', 10);
    await story.wait(1);

    for (const app of applications)
      expect([story.listOperations(app).at(-1)?.ended?.outcome, story.readUsers(app)]).toEqual(['succeeded', AWAY]);
    story.note(`at most ${cloudflare.countPeak()} calls in five minutes`);
    expect(cloudflare.countPeak()).toBeLessThan(600);
  };
  expect(await tellStory(buildGroup(12), tell, withProxy(true))).toEqual([]);
});

test('twelve applications that wait for an exhausted token do not keep it exhausted', async () => {
  const tell = async (story: Story) => {
    const { applications, cloudflare } = story.world;
    story.setHomeServes(false);
    await story.wait(2);
    const heal = await story.begin('cloudflare-limit-used-up');
    await story.people.requestGroup();
    await story.attendUntil(({ steps }) => steps.has('switch-traffic'));
    await story.wait(5);
    for (const app of applications)
      expect(story.listOperations(app).at(-1)?.steps.get('switch-traffic')?.status).toBe('running');

    heal();
    await story.wait(2.5);
    for (const app of applications)
      expect([story.listOperations(app).at(-1)?.ended?.outcome, story.readUsers(app)]).toEqual(['succeeded', AWAY]);
    story.note(`at most ${cloudflare.countPeak()} calls in five minutes`);
    expect(cloudflare.countPeak()).toBeLessThan(1_000);
  };
  expect(await tellStory(buildGroup(12), tell, withProxy(true))).toEqual([]);
});
