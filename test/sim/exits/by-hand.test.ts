import { expect, test } from 'vitest';
import { moveAllByHand, pointRecords } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { moveUsersByHand, separateDatabases } from './faults.ts';
import { approveEach } from './steps.ts';

const DISPUTE =
  /cannot tell which database.*separated outside Muster.*failback shop keep shop-a.*promote shop keep shop-b/s;

async function leaveLostHomeByHand(story: Story): Promise<void> {
  story.setHomeServes(false);
  await moveAllByHand(story);
  await story.wait(3);
}

const readHomeCounts = ({ app, world }: Story) =>
  app.config.services.map((service) => readDesiredCount(world, app, service, 'home'));

test.each(['replica', 'aurora', 'no-db'] as const)(
  'by-hand: a promote adopts a complete move, and fences a lost home (%s)',
  async (kind) => {
    const broken = await tellStory(buildShape([kind, 'ecs', 'record', 'worker']), async (story) => {
      await leaveLostHomeByHand(story);
      expect(await story.look('status shop')).toMatch(/To adopt the move: `\/dr promote shop`.*Open promote/s);
      expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
      expect(await story.look('promote shop')).toContain('nothing to move');
      story.setHomeServes(true);
      await story.wait(2);
      expect(readHomeCounts(story).at(-1)).toBe(0);
      expect(story.pages.join()).not.toContain('two writers');
    });
    expect(broken).toEqual([]);
  },
);

test('by-hand-aurora: a promote adopts the global writer after home is back', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'record', 'worker']), async (story) => {
    await leaveLostHomeByHand(story);
    story.setHomeServes(true);
    await story.wait(2);
    expect(story.readSlack()).toContain('To adopt the move: `/dr promote shop`');
    expect(await story.look('status shop')).not.toContain('once you trust');
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(readHomeCounts(story).at(-1)).toBe(0);
    expect(story.pages.join()).not.toContain('two writers');
  });
  expect(broken).toEqual([]);
});

test('by-hand-set-back: a home that returns pages, users who return page again, and `keep` settles it', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await leaveLostHomeByHand(story);
    story.setHomeServes(true);
    await story.wait(6);
    expect(story.pages.at(-1)).toContain('shop has two writers. Services run in us-east-2 and in us-west-2.');
    expect(story.pages.at(-1)).toMatch(DISPUTE);
    for (const command of ['status', 'promote', 'failback', 'reprotect'])
      expect(await story.look(`${command} shop`)).toMatch(DISPUTE);
    await pointRecords(story, 'home');
    await story.wait(3);
    expect(story.pages.join()).toContain('two writers. Users are sent to us-east-2');
    for (const command of ['status', 'reprotect']) expect(await story.look(`${command} shop`)).toMatch(DISPUTE);
    expect(story.readSlack()).not.toMatch(/healthy again|once you trust|\/dr reprotect/);
    expect((await story.run('promote shop keep shop-b'))?.ended?.outcome).toBe('succeeded');
    expect([story.readUsers(), readHomeCounts(story)]).toEqual([['us-west-2 ok>us-west-2'], [0]]);
  });
  expect(broken).toEqual([]);
});

test('parted, old-standby: a standby that was separated earlier is neither offered nor adopted', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await separateDatabases(story);
    await story.wait(10);
    expect(story.readSlack()).toMatch(/NO STANDBY.*\/dr status shop/);
    await moveUsersByHand(story);
    await story.wait(3);
    expect(await story.look('promote shop')).toMatch(DISPUTE);
    expect((await story.run('failback shop keep shop-a'))?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
    expect(story.readSlack()).not.toMatch(/Open promote|healthy again|To fix it: \/dr reprotect/);
  });
  expect(broken).toEqual([]);
});

test('by-hand-fails: the alert offers no promote to a standby that has the users and the writer', async () => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await leaveLostHomeByHand(story);
    story.setHomeServes(true);
    await story.wait(3);
    const failed_ms = story.now_ms();
    await story.begin('standby-answers-503');
    await story.wait(3);
    expect(story.readSlack(failed_ms)).toContain('a promote does not help. `/dr status shop`');
    expect(await story.look('status shop')).toContain('Open failback');
    expect(story.readSlack(failed_ms)).not.toContain('Open promote');
    await story.ask('failback shop');
  });
  expect(broken).toEqual([]);
});

test('a request to keep a database stops no worker before it is approved', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'worker']), async (story) => {
    await leaveLostHomeByHand(story);
    story.setHomeServes(true);
    await story.wait(3);
    const counts = readHomeCounts(story);
    await story.ask('promote shop keep shop-b');
    await story.wait(3);
    expect(readHomeCounts(story)).toEqual(counts);
    await approveEach(story, 0, 20);
    expect(readHomeCounts(story)).toEqual([0, 0]);
  });
  expect(broken).toEqual([]);
});

test.each(['aurora', 'no-db'] as const)(
  'workers that return with home page once in the mode observe (%s)',
  async (kind) => {
    const broken = await tellStory(buildShape([kind, 'ecs', 'record', 'worker', 'observe']), async (story) => {
      await leaveLostHomeByHand(story);
      story.setHomeServes(true);
      await story.wait(6);
      expect(story.readSlack()).toContain('stop these workers in us-east-2: jobs.');
      expect(story.pages.filter((page) => page.includes('runs workers in both regions'))).toHaveLength(1);
    });
    expect(broken).toEqual([]);
  },
);

test('a standby that was separated before home failed is not called ready', async () => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await separateDatabases(story);
    await story.wait(5);
    await story.begin('home-answers-503');
    await story.wait(2);
    expect(await story.look('status shop')).toMatch(/NOT ready to promote.*was separated.*You can still promote/);
  });
  expect(broken).toEqual([]);
});

test.each([
  ['deploy-observe', 'replica', /\*No\.\*.*This ends when us-east-2 replicates.*npx --no-install muster runbook shop/],
  ['deploy-follows', 'aurora', /\*Yes\.\*/],
] as const)('%s: may-deploy knows of a move by hand, also without the watch', async (_, kind, answer) => {
  const config = buildShape([kind, 'ecs', 'record', 'observe']);
  const applications = Object.fromEntries(
    Object.entries(config.applications).map(([name, app]) => [name, { ...app, watch: false }]),
  );
  const failures = await tellStory({ ...config, applications }, async (story) => {
    await leaveLostHomeByHand(story);
    expect(await story.look('may-deploy shop')).toContain('does not follow it');
    story.setHomeServes(true);
    await story.wait(kind === 'aurora' ? 45 : 1);
    expect(await story.look('may-deploy shop us-east-2')).toMatch(answer);
    expect(await story.look('may-deploy shop us-west-2')).toContain('*Yes.*');
  });
  expect(failures).toEqual([]);
});
