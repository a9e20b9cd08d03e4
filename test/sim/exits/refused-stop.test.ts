import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { findPlannedStop } from '../../../core/operation/planned-stop.ts';
import { failStop } from '../../../sandbox/explorer/faults/refused-stops.ts';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { AT_HOME, getMove, IN_STANDBY, waitForOutcome, waitUntil } from './failing-call.ts';
import { approve } from './steps.ts';

const TABLE: readonly ShapeWord[] = ['no-db', 'table', 'one-region'];
const ERRORS = failStop('home', 'ServiceException', 500);

/** The health endpoint's part has a second one beside it: another function, or another service for users. */
function buildTwoParts(words: readonly ShapeWord[]): Config {
  const file = JSON.parse(formatShape([...words, 'worker']));
  delete file.applications.shop.services[1]?.worker;
  return parseConfigOrThrow(JSON.stringify(file));
}

const readCounts = ({ app, world }: Story, side: 'home' | 'standby'): readonly number[] =>
  app.config.services.map((service) => readDesiredCount(world, app, service, side));

async function waitForRefusal(story: Story): Promise<void> {
  await story.attendUntil(({ notes }) => notes.some(({ note }) => note.kind === 'fence-refused'));
}

test.each<[string, string, readonly ShapeWord[]]>([
  ['promote shop', 'functions and a table', [...TABLE, 'lambda']],
  ['promote shop', 'functions and a replica', ['replica', 'lambda']],
  ['promote shop', 'ECS and a table', [...TABLE, 'ecs']],
  ['promote shop', 'ECS and a replica', ['replica', 'ecs']],
  ['promote shop', 'EC2 and a replica', ['replica', 'asg']],
  ['promote shop', 'EKS and a table', [...TABLE, 'eks']],
  ['promote shop', 'a driver and a replica', ['replica', 'fn']],
  ['drill shop live', 'functions and a table', [...TABLE, 'lambda']],
])('`%s` with %s goes back by itself if a stop is refused', async (command, _, words) => {
  const brokenRules = await tellStory(buildTwoParts(words), async (story) => {
    const counts = readCounts(story, 'home');
    await story.begin('home-stop-refused');
    await story.ask(command);
    await waitForRefusal(story);
    expect(readCounts(story, 'home')).not.toEqual(counts);

    expect(await waitForOutcome(story, 1)).toBe('failed');
    expect(readCounts(story, 'home')).toEqual(counts);
    await story.wait(3);
    expect(story.readUsers()).toEqual(AT_HOME);
    expect(story.readSlack()).toMatch(/AWS refuses to stop (api|web) in us-east-2/);
    expect(story.pages).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

test.each<ShapeWord>(['lambda', 'ecs'])(
  'a failback stays in the standby if a stop is refused there (%s)',
  async (kind) => {
    const brokenRules = await tellStory(buildTwoParts([...TABLE, kind]), async (story) => {
      await story.run('promote shop');
      await story.wait(1);
      const counts = readCounts(story, 'standby');
      await story.begin('standby-stop-refused');
      await story.ask('failback shop');
      await waitForRefusal(story);

      expect(await waitForOutcome(story, 1)).toBe('failed');
      await story.wait(2);
      expect([readCounts(story, 'standby'), story.readUsers(), story.pages]).toEqual([counts, IN_STANDBY, []]);
    });
    expect(brokenRules).toEqual([]);
  },
);

test.each<[string, readonly ShapeWord[], typeof ERRORS]>([
  ['Lambda fails, with a table', [...TABLE, 'lambda', 'no-write-url'], ERRORS],
  ['Lambda fails, with a replica', ['replica', 'lambda'], ERRORS],
  ['ECS fails, with a table', [...TABLE, 'ecs'], ERRORS],
  ['ECS fails, with a replica', ['replica', 'ecs'], ERRORS],
  ['Lambda refuses after Aurora has moved', ['aurora', 'table', 'one-region', 'lambda'], failStop('home')],
  ['ECS refuses after Aurora has moved', ['aurora', 'table', 'one-region', 'ecs'], failStop('home')],
])('a half-stopped home pages after 2 minutes, and no view calls users served, if %s', async (_, words, fault) => {
  const brokenRules = await tellStory(buildTwoParts(words), async (story) => {
    const repair = await story.begin('the stop fails', fault);
    await story.ask('promote shop');
    await approve(story);
    await waitUntil(story, () => findPlannedStop(getMove(story)), 10);
    const stopped_ms = story.now_ms();

    await story.wait(1.8);
    expect(story.pages).toEqual([]);
    await waitUntil(story, () => story.pages.length > 0, 0.5);
    await story.look('status shop');
    expect(story.readSlack(stopped_ms + 5_000)).not.toMatch(/Users are served|\*shop serves users/);

    repair();
    await waitUntil(story, () => getMove(story).steps.has('switch-traffic'), 20);
  });
  expect(brokenRules).toEqual([]);
});

test('a resource that is busy for a minute only delays the move', async () => {
  const brokenRules = await tellStory(buildTwoParts([...TABLE, 'lambda']), async (story) => {
    const endBusy = await story.begin('a deployment runs', failStop('home', 'ResourceConflictException', 409));
    await story.ask('promote shop');
    await waitForRefusal(story);
    await story.wait(1);
    endBusy();

    expect(await waitForOutcome(story, 10)).toBe('succeeded');
    expect(story.pages).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

test('in a group, only the application whose stop is refused goes back', async () => {
  const file = JSON.parse(formatShape([...TABLE, 'lambda'], [...TABLE, 'lambda']));
  file.groups.all = [['blog', 'shop']];

  const brokenRules = await tellStory(parseConfigOrThrow(JSON.stringify(file)), async (story) => {
    await story.begin('home-stop-refused');
    await story.people.requestGroup();
    await story.people.attend('approve', 15);
    expect(story.world.applications.map((app) => story.readUsers(app))).toEqual([AT_HOME, IN_STANDBY]);
    expect([getMove(story).ended?.outcome, story.pages]).toEqual(['failed', []]);
  });
  expect(brokenRules).toEqual([]);
});

test.each<[string, readonly ShapeWord[]]>([
  ['tasks that drain for five minutes', ['replica', 'ecs']],
  ['100 functions', [...TABLE, 'lambda']],
])('a slow stop neither pages nor fails, although AWS refuses it at first: %s', async (_, words) => {
  const file = JSON.parse(formatShape(words));
  for (const name of words.includes('lambda') ? ['a', 'b', 'c', 'd'] : []) {
    const place = { functions: Array.from({ length: 25 }, (_, nth) => `${name}${nth}`) };
    file.applications.shop.services.push({ kind: 'lambda', name: `api-${name}`, home: place, standby: place });
  }

  const brokenRules = await tellStory(parseConfigOrThrow(JSON.stringify(file)), async (story) => {
    const endRefusal = await story.begin('home-stop-refused');
    await story.ask('promote shop');
    await waitForRefusal(story);
    endRefusal();

    expect(await waitForOutcome(story, 20)).toBe('succeeded');
    expect(story.pages).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});
