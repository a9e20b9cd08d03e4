import { expect, test } from 'vitest';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { moveUsersByHand, separateDatabases } from './faults.ts';
import { approve, approveEach, measureWrites, waitForEndOrQuestion } from './steps.ts';

const KEEP = 'failback shop keep shop-a';
const AT_HOME = ['us-east-2 ok>us-east-2'];
const COLD: readonly ShapeWord[] = ['replica', 'ecs', 'record', 'cold'];

async function play(
  applications: readonly (readonly ShapeWord[])[],
  tell: (story: Story) => Promise<void>,
  setup = {},
): Promise<void> {
  expect(await tellStory(buildShape(...applications), tell, { setup })).toEqual([]);
}

/** Home returns while the promoted standby gets no capacity. Returns what gives it capacity. */
async function starveStandby(story: Story, name = 'shop'): Promise<() => void> {
  const repair = await story.begin('tasks-do-not-start');
  story.setHomeServes(false);
  await story.wait(1);
  await story.ask(`promote ${name}`);
  await approve(story);
  await waitForEndOrQuestion(story, 15);
  story.setHomeServes(true);
  await story.wait(2);
  return repair;
}

async function skipIntoEmptyStandby(story: Story): Promise<() => void> {
  const repair = await starveStandby(story);
  await story.ask('skip shop', { account: 'U0BO' });
  await story.wait(5);
  expect(story.readUsers()).toEqual(['us-west-2 no-tasks']);
  return repair;
}

async function reachSecondRound(story: Story): Promise<void> {
  await story.ask(KEEP);
  await approve(story);
  await waitForEndOrQuestion(story, 6);
}

async function expectWayOut(story: Story): Promise<void> {
  expect(story.readSlack()).toContain(`APIs answer: \`/dr ${KEEP}\``);
  await story.ask(KEEP);
  await approveEach(story, 0, 8);
  expect(story.listOperations().at(-1)).toMatchObject({ ended: { outcome: 'succeeded' }, rounds: [{}, {}] });
  expect(story.readUsers()).toEqual(AT_HOME);
  expect(measureWrites(story).lost_min).toBe(0);
}

test('keep leaves a detached Aurora whose region gets no capacity', () =>
  play(
    [['aurora-cluster', 'ecs', 'record', 'cold']],
    async (story) => {
      await starveStandby(story);
      expect(story.findOpenOperation()?.plan.database.method).toBe('detach');
      await expectWayOut(story);
    },
    { versionsDiffer: true },
  ));

test('keep takes one member of a stuck group home', () =>
  play([COLD, COLD], async (story) => {
    await starveStandby(story, 'all');
    await expectWayOut(story);
    expect(story.readUsers(story.world.applications[1])).toEqual(AT_HOME);
  }));

test('keep leaves a standby to which a Skip sent users, if no task ran there', () =>
  play([COLD], async (story) => {
    await skipIntoEmptyStandby(story);
    expect(await story.look('failback shop')).toContain('has seen no task run in us-west-2');
    await expectWayOut(story);
  }));

test('keep asks again if the standby has served users since the second question', { tags: 'core' }, () =>
  play([COLD], async (story) => {
    const repair = await skipIntoEmptyStandby(story);
    await reachSecondRound(story);
    repair();
    await approve(story, 2);
    await story.wait(1);
    expect(story.readSlack()).toContain('*What changed:* Both databases may have users’ writes');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  }),
);

test('keep is refused after a health check has sent users to a running standby', { tags: 'core' }, () =>
  play([['replica', 'ecs', 'record', 'failover']], async (story) => {
    await starveStandby(story);
    expect(await story.look(KEEP)).toContain('You cannot choose shop-a');
    expect(story.readSlack()).not.toContain(KEEP);
  }),
);

test('write forwarding does not hold a keep while both regions serve', () =>
  play([['aurora-cluster', 'ecs', 'record', 'both']], async (story) => {
    await separateDatabases(story);
    await story.wait(3);
    await story.ask(KEEP);
    await approveEach(story, 0, 10);
    await story.wait(2);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(AT_HOME);
  }));

test('the second question says that home fails', () =>
  play([['aurora-cluster', 'ecs', 'record']], async (story) => {
    await separateDatabases(story);
    await moveUsersByHand(story);
    await story.wait(3);
    story.app.fail('us-east-2', { status: 503, share: 0.6 });
    await reachSecondRound(story);
    await story.wait(0.2);
    expect(story.readSlack()).toMatch(/us-east-2, where only \d of 10 checks pass.*\n.*Stage 2/);
  }));

test('promote keep is the way out if home is lost during keep', () =>
  play([COLD], async (story) => {
    const repair = await starveStandby(story);
    await story.ask(KEEP);
    await story.attendUntil(({ steps }) => steps.has('scale-out'));
    story.setHomeServes(false);
    repair();
    await story.wait(3);
    expect(story.readSlack()).toMatch(/is paused.*press Abort and type `?\/dr promote shop keep shop-b/);
    await story.look('abort shop', { account: 'U0BO' });
    await story.wait(1);
    expect(story.readSlack()).toContain('To use us-west-2, run `/dr promote shop keep shop-b`');
    await story.run('promote shop keep shop-b');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  }));
