import { expect, test } from 'vitest';
import { STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { withShopChange } from './account.ts';

const NOTHING = 'No new task was started, so this drill does not show that the standby can grow.';
const COULD_MOVE = `passed. shop could move to ${STANDBY} now`;
const REASON = 'ResourceInitializationError: unable to pull secrets or registry auth';

test.each([
  ['a hot standby that cannot start a task', { percent: 50, max: 8, failure: REASON }, 'failed', `(${REASON})`, [7, 6]],
  ['a sound hot standby', { percent: 50, max: 8 }, 'succeeded', COULD_MOVE, [7, 6]],
  ['a standby at `active.max`', { percent: 50, max: 6, failure: REASON }, 'succeeded', NOTHING, []],
  ['a file without `scaleOut_percent`', { max: 8, failure: REASON }, 'succeeded', NOTHING, []],
])(
  'a drill says what it has started: %s',
  async (_, setup: { percent?: number; max: number; failure?: string }, outcome, text, counts) => {
    const capacity = { min: 4, desired: 6, max: setup.max };
    const config = withShopChange(({ services, drill }) => ({
      services: services.map((service) => ({ ...service, active: capacity, idle: capacity })),
      drill: drill && { ...drill, scaleOut_percent: setup.percent },
    }))(buildShape(['no-db', 'ecs', 'record']));
    const broken = await tellStory(config, async (story) => {
      story.world.services.ecs.setStartFailure(STANDBY, 'shop', 'web', setup.failure);
      const drill = await story.run('drill shop');
      await story.wait(0.5);
      const messages = story.readSlack().replaceAll('*', '');
      expect(drill?.ended?.outcome).toBe(outcome);
      expect(messages).toContain(text);
      expect(messages.includes(COULD_MOVE)).toBe(text === COULD_MOVE);
      const updates = story.world.calls.filter(({ action }) => action === 'UpdateService');
      expect(updates.map(({ input }) => input['desiredCount'])).toEqual(counts);
      const views = [drill?.ended?.why ?? ''];
      for (const command of [`report ${drill?.id}`, 'history shop', 'status shop details'])
        views.push(await story.look(command));
      for (const view of views) expect(/no new task/i.test(view), view).toBe(text === NOTHING);
    });
    expect(broken).toEqual([]);
  },
);
