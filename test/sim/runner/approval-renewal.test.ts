import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { NAME_PREFIX } from '../../../core/base/names.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import { failApi, failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import type { Trouble } from '../../../sandbox/explorer/stage.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const BO = { account: 'U0BO' };

/** A short `valid_minutes` keeps the stories short. */
function buildConfig(words: readonly ShapeWord[], valid_minutes = 8): Config {
  const config = buildShape(words);
  return { ...config, approvals: { ...config.approvals, promote: { ...config.approvals.promote, valid_minutes } } };
}

async function play(config: Config, tell: (story: Story) => Promise<void>) {
  expect(await tellStory(config, tell)).toEqual([]);
}

const findStep = (story: Story, step: StepId) => story.findOpenOperation()?.steps.get(step);
const findQuestion = (story: Story) => story.findOpenOperation()?.rounds.find(({ decision }) => !decision);

async function waitForPause(story: Story, step: StepId) {
  for (let minutes = 0; minutes < 30 && findStep(story, step)?.status !== 'paused'; minutes += 0.25)
    await story.wait(0.25);
  expect(findStep(story, step)?.status).toBe('paused');
}

/** Approves a planned promote whose `scale-out` pauses, and lets that step finish after the approval's time. */
async function scaleOutLate(story: Story) {
  const repair = await story.begin('tasks-do-not-start');
  await story.ask('promote shop');
  await story.ask('approve shop', BO);
  await waitForPause(story, 'scale-out');
  expect(findQuestion(story)).toBeUndefined();
  await story.wait(8);
  repair();
  await story.attendUntil(({ steps }) => steps.get('scale-out')?.status === 'done');
}

async function expectQuestionBeforeStop(story: Story, step: StepId, askedBy: string) {
  await story.wait(3);
  expect(findQuestion(story)).toMatchObject({ askedBy, isRenewal: true, why: expect.stringContaining('the approval') });
  expect(findStep(story, step)?.acts ?? []).toEqual([]);
  expect(story.readUsers()).toEqual([expect.stringMatching(/^us-east-2 ok/)]);
}

async function expectMoveAfterApproval(story: Story, roundCount: number) {
  await story.people.attend('approve', 30);
  expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  expect(story.listOperations().at(-1)?.rounds).toHaveLength(roundCount);
}

const FENCE_CRASHES: Trouble = {
  begin: ({ world: { deployment, lambda } }) => {
    const name = `${NAME_PREFIX}-step-fence`;
    lambda.refuse(deployment.region, name, 'throttled');
    return () => lambda.refuse(deployment.region, name, undefined);
  },
};

test.each([
  ['retry', ['replica', 'ecs'], 15, 4],
  ['skip', ['aurora', 'ecs', 'worker'], 8, 6],
] as const)('a late %s of preflight leads to a question before any stop', (choice, words, valid_minutes, minutes) =>
  play(buildConfig(words, valid_minutes), async (story) => {
    await story.ask('promote shop');
    const repair = await story.begin('standby-fails', failApplication('standby', { status: 503 }));
    await story.ask('approve shop', BO);
    await waitForPause(story, 'preflight');
    await story.wait(minutes);
    repair();
    await story.ask(`${choice} shop`, BO);

    await expectQuestionBeforeStop(story, 'fence', 'step:preflight');
    await expectMoveAfterApproval(story, 2);
  }),
);

test('after a pause of scale-out, home serves until people approve again, also if they first decline', () =>
  play(buildConfig(['replica', 'ecs'], 15), async (story) => {
    await scaleOutLate(story);
    await expectQuestionBeforeStop(story, 'fence', 'step:promote-database');

    await story.look('decline shop', BO);
    await waitForPause(story, 'promote-database');
    expect(findStep(story, 'fence')?.acts).toEqual([]);
    await expectMoveAfterApproval(story, 3);
  }));

test('without a database, stop-writes asks before it stops users', () =>
  play(buildConfig(['no-db', 'ecs', 'table', 'one-region']), async (story) => {
    await scaleOutLate(story);
    await expectQuestionBeforeStop(story, 'stop-writes', 'step:stop-writes');
    await expectMoveAfterApproval(story, 2);
  }));

test('a failback whose approval has expired pauses before the fence, and its advice brings the application home', () =>
  play(buildConfig(['aurora', 'ecs', 'worker']), async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    await story.attendUntil(({ rounds }) => rounds.at(-1)?.askedBy === 'step:preflight');
    const repair = await story.begin('fence-crashes', FENCE_CRASHES);
    await story.attendUntil(({ steps }) => steps.get('fence')?.status === 'paused');
    await story.wait(8);
    repair();
    await story.ask('retry shop', BO);
    await story.wait(2);

    expect(findStep(story, 'fence')).toMatchObject({ status: 'paused', acts: [] });
    expect(story.readSlack()).toMatch(
      /is paused. Cause at .*: the approval is too old, so press Abort and type `?\/dr failback shop/,
    );
    expect(await story.look('skip shop', BO)).toContain('nothing may be stopped without a valid approval');
    await expectMoveAfterApproval(story, 2);
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
  }));

test('a late Skip of a failback’s preflight leads to a question before any stop', () =>
  play(buildConfig(['aurora', 'ecs', 'worker']), async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    await story.attendUntil(({ rounds }) => rounds.at(-1)?.askedBy === 'step:preflight');
    const repair = await story.begin('api-fails', failApi({ service: 'route-53', how: '503' }, ['routing']));
    await story.attendUntil(({ steps }) => steps.get('preflight')?.status === 'paused');
    await story.wait(5);
    repair();
    await story.ask('skip shop', BO);
    await story.wait(1);

    expect(findQuestion(story)).toMatchObject({ round: 3, askedBy: 'step:preflight' });
    expect(findStep(story, 'fence')).toBeUndefined();
    await expectMoveAfterApproval(story, 3);
  }));

test('if home is lost while people are asked again, Muster offers the forced move', () =>
  play(buildConfig(['replica', 'ecs'], 15), async (story) => {
    await scaleOutLate(story);
    await expectQuestionBeforeStop(story, 'fence', 'step:promote-database');
    story.setHomeServes(false);
    await story.wait(3);

    expect(findQuestion(story)?.plan.forced).toBe(true);
  }));

test('a best-effort fence that no step can ask for pauses too, and is not given up', () =>
  play(buildConfig(['no-db', 'ecs', 'worker']), async (story) => {
    const repair = await story.begin('fence-crashes', FENCE_CRASHES);
    await story.ask('promote shop');
    await story.ask('approve shop', BO);
    await story.wait(7);
    await story.begin('home-answers-503');
    await story.wait(2);
    repair();
    await story.ask('retry shop fence', BO);
    await story.wait(2);

    expect(findStep(story, 'fence')).toMatchObject({ acts: [], pause: { why: expect.stringContaining('too old') } });
  }));
