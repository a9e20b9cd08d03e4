import { describe, expect, test } from 'vitest';
import { NAME_PREFIX } from '../../../core/base/names.ts';
import { approveEach, measureWrites, press, waitForEndOrQuestion } from '../exits/steps.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const BO = { account: 'U0BO' };

/** Lambda throttles these steps of an approved rescue. The lost home returns while they are paused. */
async function returnDuringPause(story: Story, steps: readonly string[]): Promise<void> {
  const { deployment, lambda } = story.world;
  const names = steps.map((step) => `${NAME_PREFIX}-step-${step}`);
  story.setHomeServes(false);
  await story.wait(2);
  await story.ask('promote shop');

  for (const name of names) lambda.refuse(deployment.region, name, 'throttled');
  await story.ask('approve shop', BO);
  await waitForEndOrQuestion(story, 4);

  story.setHomeServes(true);
  await story.wait(3);
  for (const name of names) lambda.refuse(deployment.region, name, undefined);
}

async function expectRetriesToSpareHome(story: Story): Promise<void> {
  const { failed_min } = measureWrites(story);
  while ([...(story.findOpenOperation()?.steps.values() ?? [])].some(({ status }) => status === 'paused')) {
    await press(story, 'Retry ...', BO.account);
    await story.submit(BO);
    await story.wait(0.5);
  }

  await story.wait(1);
  expect(measureWrites(story).failed_min).toBe(failed_min);
  expect(story.findOpenOperation()).toMatchObject({ noReturn: undefined });
}

async function play(database: 'aurora' | 'replica' | 'no-db', tell: (story: Story) => Promise<void>): Promise<void> {
  const setup = database === 'replica' ? { replica: 'postgres' } : {};
  expect(await tellStory(buildShape([database, 'ecs', 'record']), tell, { setup })).toEqual([]);
}

describe('a lost home that returns while the move is paused', () => {
  test.each(['aurora', 'replica', 'no-db'] as const)(
    'is not fenced by a Retry, until it is lost again (%s)',
    (database) =>
      play(database, async (story) => {
        await returnDuringPause(story, ['fence', 'promote-database']);
        await expectRetriesToSpareHome(story);
        expect(story.readSlack()).toContain('Users are served again: us-east-2 has recovered');

        story.setHomeServes(false);
        await story.wait(2);
        await approveEach(story, 0, 15);
        expect(story.readUsers()).toEqual([expect.stringMatching(/^us-west-2 ok/)]);
      }),
  );

  test.each(['aurora', 'replica', 'no-db'] as const)('is left after a Skip at the gate (%s)', (database) =>
    play(database, async (story) => {
      await returnDuringPause(story, ['fence', 'promote-database']);
      await expectRetriesToSpareHome(story);
      await waitForEndOrQuestion(story, 4);

      await press(story, 'Skip ...', BO.account);
      await story.submit(BO);
      await story.wait(1);
      await approveEach(story, 0, 15);
      expect(story.readUsers()).toEqual([expect.stringMatching(/^us-west-2 ok/)]);
    }),
  );

  test.each(['aurora', 'replica'] as const)('keeps its writer after a Retry of the promotion (%s)', (database) =>
    play(database, async (story) => {
      await returnDuringPause(story, ['promote-database']);
      await expectRetriesToSpareHome(story);
      expect(story.findOpenOperation()?.rounds).toHaveLength(2);
    }),
  );
});
