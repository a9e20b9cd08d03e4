import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SERVERLESS: ShapeWord[] = ['no-db', 'no-compute', 'table', 'record'];
const WRITE_PAGE = 'ALARM: Muster: test writes of shop fail';

const listPages = ({ pages }: Story): string[] =>
  pages.map((page) => page.split('\n')[0] ?? '').filter((subject) => !subject.startsWith('OK:'));
const failWrites = (story: Story, status = 500, share = 1): Promise<() => void> =>
  story.begin('home-writes-fail', failApplication('home', { status, share, onlyWrites: true }));

async function play(tell: (story: Story) => Promise<void>, config: Config = buildShape(SERVERLESS)): Promise<void> {
  expect(await tellStory(config, tell)).toEqual([]);
}

test.each<ShapeWord[]>([SERVERLESS, ['aurora', 'ecs', 'stop'], ['no-db', 'ecs', 'table', 'one-region', 'record']])(
  'failing writes page once, and count as downtime: %s, %s',
  (...words) =>
    play(async (story) => {
      await failWrites(story);
      await story.wait(6);
      expect(listPages(story)).toEqual([WRITE_PAGE]);
      const move = await story.run('promote shop');
      expect(move?.ended?.report?.outage?.most_s).toBeGreaterThan(360);
      expect(story.readSlack()).not.toContain('no interruption seen');
    }, buildShape(words)),
);

// The explorer's rules take these answers for an outage of users, and so miss an alert and a page.
test('an expired token, a removed route and a rate limit page no one', async () => {
  const broken = await tellStory(buildShape(SERVERLESS), async (story) => {
    for (const status of [400, 401, 404, 429]) {
      const repair = await failWrites(story, status);
      await story.wait(6);
      repair();
    }
    expect(story.pages).toEqual([]);
  });
  expect(broken.map(({ rule }) => rule)).toEqual(['outage-is-told', 'failures-are-paged']);
});

test('the mode observe sends no test write, so it pages no one', async () => {
  const broken = await tellStory(buildShape([...SERVERLESS, 'observe']), async (story) => {
    await failWrites(story);
    await story.wait(6);
    expect(story.pages).toEqual([]);
  });
  expect(broken.map(({ rule }) => rule)).toEqual(['outage-is-told']);
});

test('a short migration pages no one, and a muted one pages when its mute ends', () =>
  play(async (story) => {
    const repair = await failWrites(story, 503);
    await story.wait(3);
    repair();
    await story.wait(5);
    await story.look('mute shop 6m migration');
    await failWrites(story, 503);
    await story.wait(5.3);
    expect(story.pages).toEqual([]);
    await story.wait(3);
    expect(listPages(story)).toEqual([WRITE_PAGE]);
  }));

test('the page is not repeated, but a relapse pages again', () =>
  play(async (story) => {
    const repair = await failWrites(story);
    await story.wait(25);
    expect(listPages(story)).toEqual([WRITE_PAGE]);
    repair();
    await story.wait(12);
    await failWrites(story);
    await story.wait(6);
    expect(listPages(story)).toEqual([WRITE_PAGE, WRITE_PAGE]);
  }));

test('an address that is broken in both regions pages once', () =>
  play(async (story) => {
    await failWrites(story);
    story.app.fail(story.app.config.standby, { status: 500, onlyWrites: true });
    await story.wait(15);
    expect(listPages(story)).toEqual([WRITE_PAGE]);
  }));

test('writes that recover for two minutes page at most once for each relapse', () =>
  play(async (story) => {
    for (const count of [1, 2, 3]) {
      const repair = await failWrites(story);
      await story.wait(8);
      expect(story.pages.at(-1)).toContain(WRITE_PAGE);
      expect(listPages(story).length).toBeLessThanOrEqual(count);
      repair();
      await story.wait(2);
    }
  }));

test('failing writes neither start an armed promote nor hold it back', async () => {
  const broken = await tellStory(
    buildShape([...SERVERLESS, 'armed']),
    async (story) => {
      await failWrites(story);
      await story.wait(6);
      expect(story.listOperations()).toEqual([]);
      story.setHomeServes(false);
      await story.wait(10);
      expect(story.listOperations().map(({ ended }) => ended?.outcome)).toEqual(['succeeded']);
    },
    { setup: { store: 'strong-table' } },
  );
  expect(broken).toEqual([]);
});

test('a request that waits for approval does not hold the page back', () =>
  play(async (story) => {
    await failWrites(story);
    await story.wait(2);
    await story.ask('promote shop');
    await story.wait(5);
    expect(listPages(story)).toContain(WRITE_PAGE);
  }));

test('without the key `paging`, the approvers are paged and mentioned', () => {
  const { paging: _, ...config } = buildShape(SERVERLESS);
  return play(async (story) => {
    await failWrites(story);
    await story.wait(2.5);
    expect(story.readSlack()).not.toMatch(/@(U0)?chen/i);
    await story.wait(3.5);
    expect(story.readSlack()).toMatch(/@(U0)?chen/i);
    expect(listPages(story)).toEqual([WRITE_PAGE]);
  }, config);
});

test('a group gets one page, and another when home is lost', () =>
  play(
    async (story) => {
      await failWrites(story);
      for (const app of story.world.applications) app.fail(app.config.home, { status: 500, onlyWrites: true });
      await story.wait(7);
      expect(listPages(story)).toHaveLength(1);
      story.setHomeServes(false);
      await story.wait(3);
      expect(listPages(story)).toHaveLength(2);
    },
    buildShape(SERVERLESS, SERVERLESS, SERVERLESS),
  ));

test('a write that passes by chance neither ends the downtime nor makes a running move say "served"', () =>
  play(async (story) => {
    await failWrites(story, 500, 0.8);
    await story.wait(20);
    const asked_ms = story.now_ms();
    await story.ask('promote shop');
    await story.wait(3);
    await story.people.attend('approve', 20);
    expect(story.readSlack(asked_ms)).toContain('some users may still be unable to write');
    expect(story.readSlack(asked_ms)).not.toMatch(/Users (are|were) served in us-east-2/);
    expect(story.listOperations().at(-1)?.ended?.report?.outage?.most_s).toBeGreaterThan(20 * 60);
  }));

// The explorer's rules begin to read after the warm-up, so they miss this alert.
test.each(['a repair', 'the move'])(
  'writes that fail from the start until %s are reported, but not measured',
  async (end) => {
    const broken = await tellStory(
      buildShape(SERVERLESS),
      async (story) => {
        await story.wait(6);
        expect(story.readSlack()).toMatch(/@(U0)?chen.*cannot tell whether users can write/i);
        await story.ask('promote shop');
        if (end === 'a repair') story.app.fail('us-east-2', undefined);
        await story.wait(2);
        await story.people.attend('approve', 10);
        await story.wait(0.5);
        expect(story.readSlack()).toContain('not measured, because Muster did not see both its start and its end');
      },
      { prepare: ({ applications }) => applications[0]?.fail('us-east-2', { status: 500, onlyWrites: true }) },
    );
    expect(broken.map(({ rule }) => rule)).toEqual(['outage-is-told']);
  },
);

test('a planned move without the watch still has an upper bound', () =>
  play(
    async (story) => {
      expect((await story.run('promote shop'))?.ended?.report?.outage?.bound).toBe('at-most');
    },
    buildShape(['aurora', 'ecs', 'stop', 'no-watch']),
  ));
