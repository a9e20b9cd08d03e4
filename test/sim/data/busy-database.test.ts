import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const AURORA = buildShape(['aurora', 'ecs', 'stop']);
const REPLICA = buildShape(['replica', 'ecs', 'stop']);
const LONG = { timeout: 300_000 };
const SERVED_AT_HOME = ['us-east-2 ok>us-east-2'];

const listDecisions = (story: Story): unknown =>
  story
    .listOperations()
    .at(-1)
    ?.rounds.map(({ decision }) => decision?.outcome);

async function approveOpenRound(story: Story): Promise<void> {
  const nth = (story.findOpenOperation()?.rounds.length ?? 0) - 1;
  await story.attendUntil(({ rounds }) => rounds[nth]?.decision !== undefined);
}

/** Home is lost, and Aurora refuses the failover until Muster has proposed a detach. Returns what ends the refusal. */
async function reachDetachQuestion(story: Story): Promise<() => void> {
  const accept = await story.begin('aurora-refuses');
  story.setHomeServes(false);
  await story.wait(1);
  await story.ask('promote shop');
  await approveOpenRound(story);
  await story.wait(4);
  expect(listDecisions(story)).toEqual(['approved', undefined]);
  return accept;
}

test(
  'a late failover withdraws the detach, and DONE describes the failover even if a detach was approved later',
  LONG,
  async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const finish = await story.begin('aurora-hangs');
      (await reachDetachQuestion(story))();
      await story.wait(1);
      expect(story.readSlack()).toContain('Round 2: the approved move can continue. *No approval is needed any more.*');
      await story.wait(8);
      expect(listDecisions(story)).toEqual(['approved', 'not-needed']);
      await story.wait(2);
      await approveOpenRound(story);
      expect(story.findOpenOperation()?.plan.database.method).toBe('detach');
      finish();
      await story.attendUntil(({ steps }) => steps.has('verify'));
      const verified_ms = story.now_ms();
      await story.wait(2);
      await story.look('status shop');
      expect(story.readSlack(verified_ms)).toContain('DONE');
      expect(story.readSlack(verified_ms)).not.toMatch(/reprotect|detach|stale|old database|endpoint/i);
    });
    expect(broken).toEqual([]);
  },
);

test(
  'the question about a detach is withdrawn when home recovers, and a relapse resumes the failover',
  LONG,
  async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const accept = await reachDetachQuestion(story);
      story.setHomeServes(true);
      await story.wait(3);
      accept();
      await story.wait(1);
      expect(listDecisions(story)).toEqual(['approved', 'not-needed']);
      expect(story.readSlack()).toContain('us-east-2 recovered: if it still serves users, Abort keeps them there');
      expect(story.readUsers()).toEqual(SERVED_AT_HOME);
      story.setHomeServes(false);
      await story.wait(1.5);
      expect(story.findOpenOperation()?.database?.movement).toBe('moving');
    });
    expect(broken).toEqual([]);
  },
);

test.each([
  ['a replica', 'preflight', REPLICA],
  ['a replica', 'fence', REPLICA],
  ['Aurora', 'promote-database', AURORA],
] as const)('users are served while %s reboots, because %s pauses', LONG, async (_, step, config) => {
  const broken = await tellStory(config, async (story) => {
    const startTasks = step === 'preflight' ? undefined : await story.begin('tasks-do-not-start');
    await story.ask('promote shop');
    if (startTasks) await story.attendUntil(({ steps }) => steps.has('scale-out'));
    const endReboot = await story.begin('follower-reboots');
    await approveOpenRound(story);
    startTasks?.();
    await story.wait(6);
    expect(story.findOpenOperation()?.steps.get(step)?.pause?.why).toMatch(
      /Users would wait for the database: .*rebooting/,
    );
    expect(story.readUsers()).toEqual(SERVED_AT_HOME);
    endReboot();
    await story.people.attend('approve', 20);
    expect(story.listOperations().at(-1)).toMatchObject({ plan: { forced: false }, ended: { outcome: 'succeeded' } });
  });
  expect(broken).toEqual([]);
});

test('a failback does not call home ready during its database’s maintenance', LONG, async () => {
  const broken = await tellStory(AURORA, async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    story.world.onLedger.push(() => {
      if (story.findOpenOperation()?.steps.get('await-sync')?.status === 'done')
        story.app.services.rds.setStatus('us-east-2', 'shop-a', 'maintenance');
    });
    const requested_ms = story.now_ms();
    await approveOpenRound(story);
    await story.wait(4);
    expect(story.readSlack(requested_ms)).toMatch(/database cannot take over yet, because .*maintenance/);
    expect(story.readSlack(requested_ms)).not.toMatch(/(home|us-east-2) is ready/i);
  });
  expect(broken).toEqual([]);
});
