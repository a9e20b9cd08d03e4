import { expect, test } from 'vitest';
import { answersFor, atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [AT_HOME, IN_STANDBY] = [['us-east-2 ok>us-east-2'], ['us-west-2 ok>us-west-2']];
const DELETION = /delete-db|[Rr]ebuild the stale/;
const KINDS = ['replica', 'aurora-cluster'] as const;

const expectSuccess = async (story: Story, line: string): Promise<void> =>
  expect((await story.run(line))?.ended?.outcome).toBe('succeeded');

const listTwoWriterPages = ({ pages }: Story): string[] => pages.filter((page) => page.includes('two writers'));

/** Home is lost and left by force. It wakes up with a database of its own. */
async function partDatabases(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  if (story.app.config.database.kind === 'aurora-global') {
    await story.begin('hand:detach');
    await story.wait(5);
  }
  await expectSuccess(story, 'promote shop');
  story.setHomeServes(true);
  await story.wait(10);
}

async function beginDispute(story: Story): Promise<void> {
  await partDatabases(story);
  await expectSuccess(story, 'unfence shop');
  await story.begin('hand:records-reset');
  await story.wait(6);
  for (const command of ['status', 'promote', 'failback', 'reprotect'])
    expect(await story.look(`${command} shop`)).toMatch(/cannot tell which.*Delete nothing.*keep shop-a.*keep shop-b/s);
  expect(listTwoWriterPages(story)).toEqual([expect.stringContaining('neither has everything')]);
  expect(story.readSlack()).not.toMatch(DELETION);
  expect(story.readSlack()).toContain('either shop-a in us-east-2 or shop-b in us-west-2 may have the newest data');
}

test.each(KINDS)(
  'a second promote routes users to the standby again after the record was reverted: %s',
  async (kind) => {
    const broken = await tellStory(buildShape([kind, 'ecs', 'record']), async (story) => {
      await partDatabases(story);
      await story.wait(25);
      await story.begin('hand:records-reset');
      await story.wait(5);
      expect(await story.look('status shop details')).not.toMatch(DELETION);
      await expectSuccess(story, 'promote shop');
      expect(story.readUsers()).toEqual(IN_STANDBY);
      expect(listTwoWriterPages(story)).toEqual([]);
    });
    expect(broken).toEqual([]);
  },
);

test('Muster pages once about two writers if a recovered EKS home serves users again', async () => {
  const broken = await tellStory(buildShape(['replica', 'eks', 'record']), async (story) => {
    await partDatabases(story);
    const since_ms = story.now_ms();
    await story.begin('hand:records-reset');
    // These pods serve before the fence stops them again.
    story.world.environment.fix('eks.pod-start', 2_000);
    let status: Promise<string> | undefined;
    for (let turn = 0; turn < 80; turn += 1) {
      await story.begin('hand:home-started');
      if (turn >= 40 && story.readUsers().join() === AT_HOME.join()) status ??= story.look('status shop');
      await story.wait(0.1);
    }
    expect(await status).toContain('shop has two writers');
    expect(listTwoWriterPages(story)).toEqual([expect.stringContaining('/dr promote shop')]);
    expect(story.readSlack(since_ms)).not.toMatch(/serves users again|is healthy|delete-db/);
    await expectSuccess(story, 'promote shop');
    await story.wait(3);
    expect(story.readUsers()).toEqual(IN_STANDBY);
    expect(story.readSlack(since_ms)).not.toContain('no longer sent');
    await story.wait(10);
    expect(story.readSlack(since_ms)).toContain('no longer sent to the database in us-east-2');
  });
  expect(broken).toEqual([]);
});

test('Muster pages about two writers if the database’s DNS name is reverted after a promote', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'name']), async (story) => {
    await partDatabases(story);
    await story.begin('tool:switch-set-back');
    await story.wait(4);
    expect(listTwoWriterPages(story)).toEqual([expect.stringMatching(/The name \S+ points to us-east-2/)]);
    await expectSuccess(story, 'promote shop');
    expect(story.readUsers()).toEqual(IN_STANDBY);
  });
  expect(broken).toEqual([]);
});

test.each(KINDS)('approvers can choose to keep home’s database after both regions took writes: %s', async (kind) => {
  const broken = await tellStory(buildShape([kind, 'ecs', 'record']), async (story) => {
    await beginDispute(story);
    await expectSuccess(story, 'failback shop keep shop-a');
    const ended_ms = story.now_ms();
    await story.wait(8);
    expect(story.readSlack(ended_ms)).not.toMatch(/has two writers|part of us-east-2 fails|outside Muster/);
    expect(story.readUsers()).toEqual(AT_HOME);
    expect(await story.look('status shop')).toMatch(/serves users from us-east-2/);
    expect(await story.look('promote shop keep shop-b')).toContain('it is stale');
  });
  expect(broken).toEqual([]);
});

test('after both regions took writes, approvers can keep the standby’s database from the CLI', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await beginDispute(story);
    story.setHomeServes(false);
    await story.wait(3);
    expect(story.pages.at(-1)).toMatch(/is down.*cannot tell which database/s);
    const type = async (who: string, line: string, name: string) =>
      (await atTerminal(story.world, who).type(line, { answers: answersFor(name) })).status;
    expect(await type('ana', 'promote shop keep shop-b', 'us-west-2')).toBe(0);
    await story.wait(0.5);
    expect(await type('bo', 'approve shop', 'shop-b')).toBe(0);
    await story.people.attend('approve', 30);
    story.setHomeServes(true);
    await story.wait(10);
    expect(story.readUsers()).toEqual(IN_STANDBY);
    expect(await story.look('reprotect shop')).toMatch(/Rebuild shop-a.*keeps a snapshot/s);
  });
  expect(broken).toEqual([]);
});

test('Muster offers no rebuild or promote while home is lost and the standby is stale', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await expectSuccess(story, 'promote shop');
    await story.wait(16);
    await expectSuccess(story, 'failback shop');
    expect(await story.look('status shop')).toMatch(DELETION);
    story.setHomeServes(false);
    await story.wait(4);
    const status = await story.look('status shop');
    expect(status).toContain('Delete nothing');
    expect(status).not.toMatch(DELETION);
    expect(story.readSlack()).toMatch(/There is NO STANDBY to move to[^\n]*Delete nothing/);
    expect(story.pages.at(-1)).toContain('NO STANDBY');
    expect(story.pages.at(-1)).not.toContain('/dr promote');
    expect(listTwoWriterPages(story)).toEqual([]);
  });
  expect(broken).toEqual([]);
});
