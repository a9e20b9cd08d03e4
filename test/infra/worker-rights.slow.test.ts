import { expect, test } from 'vitest';
import type { WorkerConfig } from '../../core/base/config/schema.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { WORKERS } from '../../sandbox/rehearsal/scenarios/workers.ts';
import { EVENT_RULE } from '../../sandbox/world/seed-workers.ts';
import { getMove, loseHome, waitForOutcome, waitUntil } from '../sim/exits/failing-call.ts';
import { approve } from '../sim/exits/steps.ts';
import { buildShape } from '../sim/stories/shape.ts';
import { tellStory } from '../sim/stories/story.ts';
import { expectCallsAllowed } from './denied-calls.ts';
import { listNeeds } from './recorded-calls.ts';

const rule = { name: 'shop-order-placed', bus: 'default' };
const OWN_RULE: WorkerConfig = { kind: 'eventbridge-rule', name: EVENT_RULE, home: rule, standby: rule };
const CONFIG = changeShop(buildShape(['aurora', 'ecs']), (shop) => ({
  ...shop,
  workers: [...WORKERS, OWN_RULE],
  queues: [{ home: 'shop-jobs-home', standby: 'shop-jobs-standby' }],
}));

test('the roles allow Muster to check queues and rules, and to stop the workers of a home that returns during a move', async () => {
  const brokenRules = await tellStory(CONFIG, async (story) => {
    const { world } = story;
    await world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});

    await loseHome(story);
    await story.ask('promote shop');
    await approve(story);
    await waitUntil(story, () => getMove(story).noReturn, 10);
    story.setHomeServes(true);
    expect(await waitForOutcome(story, 20)).toBe('succeeded');

    const needed = listNeeds(world.calls);
    await expectCallsAllowed({ config: world.config, needed });
    expect(needed.map(({ by, action }) => `${by} ${action}`)).toEqual(
      expect.arrayContaining([
        'readiness sqs:GetQueueUrl',
        'readiness sqs:GetQueueAttributes',
        'watch events:ListRuleNamesByTarget',
        'step-fence events:ListRuleNamesByTarget',
        'step-fence events:DisableRule',
        'step-fence scheduler:UpdateSchedule',
        'step-fence lambda:UpdateEventSourceMapping',
      ]),
    );
  });
  expect(brokenRules).toEqual([]);
});
