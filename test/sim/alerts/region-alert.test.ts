import { expect, test } from 'vitest';
import { confirms } from '../../../sandbox/rehearsal/seen.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test('a regional outage’s alert is updated in place from the promote request to the recovery', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop'], ['aurora', 'ecs', 'stop']), async (story) => {
    const bo = story.world.person('U0BO');
    story.setHomeServes(false);
    await story.wait(7);
    const { ts } = await bo.waitForMessage('2 applications are down', { timeout_s: 0 });
    const waitForAlert = (pattern: RegExp, timeout_s: number) =>
      bo.waitForMessage((message) => message.ts === ts && pattern.test(bo.read(message)), { timeout_s });
    await story.ask('promote all');
    await waitForAlert(/ana has requested the move/, 15);
    await bo.click('Approve group all ...', { timeout_s: 15 });
    await bo.waitForModal(confirms('approve'), { timeout_s: 15 });
    await bo.dismiss();
    await bo.type('/dr decline all it is back soon');
    await waitForAlert(/blog, shop.*was declined.*Promote group all/s, 60);
    story.setHomeServes(true);
    expect(bo.read(await waitForAlert(/Healthy again:\* blog, shop/, 900))).not.toMatch(/Down|promote/i);
  });
  expect(broken).toEqual([]);
});
