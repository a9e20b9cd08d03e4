import { expect, test } from 'vitest';
import { moveWriter } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import type { MoveByHand } from '../../../sandbox/world/kinds/databases.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

const listReportedWriters = (story: Story): readonly string[] =>
  [...story.readSlack().matchAll(/The database of shop in ([\w-]+) has become a writer/g)].map(
    ([, region = '']) => region,
  );

const moveByHand = (story: Story, method: MoveByHand['method'], to: MoveByHand['to']): Promise<unknown> =>
  story.begin(`hand:${method}`, { takesOver: true, begin: () => moveWriter(story, method, to) });

/** Waits until RDS has made the change, which takes minutes for a replica, and then for five minutes. */
async function waitAfterWriterIn(story: Story, region: string): Promise<void> {
  while (story.app.writerRegion() !== region) await story.wait(0.25);
  await story.wait(5);
}

test.each<[ShapeWord, MoveByHand['method'], string]>([
  ['aurora', 'switchover', 'Users are still sent to us-east-2'],
  ['aurora', 'failover', 'Find out who changed it'],
  ['aurora-cluster', 'switchover', 'Users are still sent to us-east-2'],
  ['aurora-cluster', 'detach', 'The database in us-east-2 does not follow it'],
  ['replica', 'detach', 'The database in us-east-2 does not follow it'],
])('%s: a %s by hand is posted once, within five minutes', async (database, method, effect) => {
  const brokenRules = await tellStory(buildShape([database, 'ecs']), async (story) => {
    await moveByHand(story, method, 'standby');
    await waitAfterWriterIn(story, STANDBY);
    expect(listReportedWriters(story)).toEqual([STANDBY]);
    expect(story.readSlack()).toContain(effect);
  });
  expect(brokenRules).toEqual([]);
});

test('giving up a standby that someone has detached is no second move by hand', async () => {
  const brokenRules = await tellStory(buildShape(['replica', 'ecs']), async (story) => {
    await moveByHand(story, 'detach', 'standby');
    await waitAfterWriterIn(story, STANDBY);
    // Muster asks for this tag before it rebuilds the standby. From then on, it takes home for the only writer.
    const Tags = [{ Key: 'muster:succeeded-by', Value: `arn:aws:rds:${HOME}:111122223333:db:shop-a` }];
    const input = { ResourceName: `arn:aws:rds:${STANDBY}:111122223333:db:shop-b`, Tags };
    await story.callByHand(STANDBY, story.app.services.rds.service, 'AddTagsToResource', input);
    await story.wait(2);
    expect(listReportedWriters(story)).toEqual([STANDBY]);
  });
  expect(brokenRules).toEqual([]);
});

test('after a promote, each further move by hand is posted, although users stay served', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs']), async (story) => {
    await story.run('promote shop');
    await story.wait(2);
    await moveByHand(story, 'switchover', 'home');
    await waitAfterWriterIn(story, HOME);
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-east-2']);

    await moveByHand(story, 'switchover', 'standby');
    await waitAfterWriterIn(story, STANDBY);
    expect(listReportedWriters(story)).toEqual([HOME, STANDBY]);
  });
  expect(brokenRules).toEqual([]);
});

test.each<ShapeWord>(['aurora', 'aurora-cluster', 'replica'])(
  '%s: a drill, a planned promote and its failback publish nothing, and are no move by hand',
  async (database) => {
    const brokenRules = await tellStory(buildShape([database, 'ecs']), async (story) => {
      for (const kind of ['drill', 'promote', 'failback']) {
        expect((await story.run(`${kind} shop`))?.ended?.outcome, kind).toBe('succeeded');
        await story.wait(3);
      }
      expect(story.world.calls.filter(({ service, action }) => service === 'sns' && action === 'Publish')).toEqual([]);
      expect(listReportedWriters(story)).toEqual([]);
    });
    expect(brokenRules).toEqual([]);
  },
);

test.each<ShapeWord>(['aurora', 'replica'])(
  '%s: a forced promote and its failback are no move by hand',
  async (database) => {
    const brokenRules = await tellStory(buildShape([database, 'ecs']), async (story) => {
      story.setHomeServes(false);
      await story.wait(3);
      await story.run('promote shop');
      story.setHomeServes(true);
      await story.wait(5);
      expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
      await story.wait(3);
      expect(listReportedWriters(story)).toEqual([]);
    });
    expect(brokenRules).toEqual([]);
  },
);
