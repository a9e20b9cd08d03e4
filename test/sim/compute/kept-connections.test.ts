import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { measureUserDowntime } from '../../../sandbox/rehearsal/user-downtime.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const BEHIND_A_NAME: ShapeWord[] = ['aurora-cluster', 'ecs', 'name'];
const GLOBAL: ShapeWord[] = ['aurora', 'ecs'];
const ADDRESSES: [string, ShapeWord[]][] = [
  ['a CNAME', BEHIND_A_NAME],
  ['the global writer endpoint', GLOBAL],
];
const KEPT: SeedChanges = { poolsKeepReadOnly: true };
const IN_STANDBY = ['us-west-2 ok>us-west-2'];

const buildFile = (words: readonly ShapeWord[], restartTasks?: false): Config =>
  buildShape(restartTasks === false ? words : [...words, 'default-restart']);

const getRestart = (story: Story) => story.listOperations().at(-1)?.steps.get('restart-tasks');

test.each(ADDRESSES)(
  'behind %s, a file without `restartTasks` serves users after a planned promote',
  async (_, words) => {
    const tell = async (story: Story): Promise<void> => {
      expect(await story.look('plan shop')).toContain('Restart the tasks');
      expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
      expect([getRestart(story)?.detail, story.readUsers()]).toEqual([
        'every task has started since the promotion',
        IN_STANDBY,
      ]);
    };
    expect(await tellStory(buildFile(words), tell, { changes: KEPT })).toEqual([]);
  },
);

test.each(ADDRESSES)('behind %s, `restartTasks: false` keeps the tasks, so their writes fail', async (_, words) => {
  const tell = async (story: Story): Promise<void> => {
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect([getRestart(story)?.acts ?? [], story.readUsers()]).toEqual([[], ['us-west-2 read-only']]);
    await story.wait(0.1);
    expect(story.readSlack()).toContain('health check');
    expect(story.readSlack()).not.toContain('Users are served');
  };
  // Without a test write, Muster cannot see this outage. So the rules object to it.
  const brokenRules = await tellStory(buildFile([...words, 'no-write-url'], false), tell, { changes: KEPT });
  expect(brokenRules.map(({ rule }) => rule)).toEqual(['words-are-true']);
});

test('a failback restarts the tasks at home, which have been connected to the standby’s database', async () => {
  const tell = async (story: Story): Promise<void> => {
    for (const command of ['promote shop', 'failback shop'])
      expect((await story.run(command))?.ended?.outcome).toBe('succeeded');
    expect([getRestart(story)?.outcome, story.readUsers()]).toEqual(['done', ['us-east-2 ok>us-east-2']]);
  };
  expect(await tellStory(buildFile(GLOBAL), tell, { changes: KEPT })).toEqual([]);
});

/** Returns the average user's seconds of failed writes, and how the restart ended. */
async function measurePromote(config: Config, trouble?: string, changes: SeedChanges = {}) {
  let result = { down_s: Number.NaN, detail: '', acts: [''] };
  const tell = async (story: Story): Promise<void> => {
    if (trouble !== undefined) await story.begin(trouble);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(1.5);
    const span = { after_ms: story.startedAt_ms, until_ms: story.now_ms() };
    const { detail = '', acts = [] } = getRestart(story) ?? {};
    const down_s = measureUserDowntime(story.world, story.app, span).mean_s;
    result = { down_s, detail, acts: acts.map(({ act }) => act.kind) };
  };
  expect(await tellStory(config, tell, { changes })).toEqual([]);
  return result;
}

test.each<[string, ShapeWord[], string | undefined]>([
  ['a planned promote behind a CNAME', BEHIND_A_NAME, undefined],
  ['a rescue from a lost home', GLOBAL, 'home-lost'],
  ['a switchover away from a broken release', GLOBAL, 'broken-release'],
])('users whose pools reconnect do not wait for the default restart: %s', async (_, words, trouble) => {
  const without = await measurePromote(buildFile(words, false), trouble);
  const byDefault = await measurePromote(buildFile(words), trouble);
  expect(byDefault.acts).toEqual(['replace-tasks']);
  expect(byDefault.down_s).toBeLessThan(without.down_s + 5);
});

test('a rescue stops no task of CodeDeploy by default, and says so', async () => {
  expect(await measurePromote(buildFile(GLOBAL), 'home-lost', { codeDeploy: ['web'] })).toMatchObject({
    acts: [],
    detail: 'if writes fail, restart web yourself',
  });
});
