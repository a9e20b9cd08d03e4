import { expect, test } from 'vitest';
import { ANA } from '../../../sandbox/rehearsal/actions.ts';
import { skipTime } from '../../../sandbox/world/schedules.ts';
import { buildShape } from '../stories/shape.ts';
import { playPartners, STANDBY, USER } from './partners.ts';

const WARNING = 'Wait until blog is home, because an earlier wave of the group all is still away.';

test('a group that is away is one reminder, and a failback warns until the earlier wave is home', () =>
  playPartners(
    { config: { ...buildShape(USER, USER), groups: { all: [['blog'], ['shop']] } }, changes: {} },
    async (partners, story) => {
      const { world } = story;
      await partners.promoteAll();
      await partners.expectArrival(STANDBY);

      await skipTime(world, Date.parse('2026-11-23T11:00Z') - story.now_ms());
      const morning_ms = story.now_ms();
      await world.lambda.invoke(STANDBY, 'muster-reminders', {});
      const reminder = story.readSlack(morning_ms);
      expect(reminder).toMatch(/The group \*?all\*? needs attention.*blog, shop run in us-west-2.*\/dr failback all/s);
      expect(reminder).not.toMatch(/failback (shop|blog)/);

      const ana = world.person(ANA);
      for (const button of ['Pass to next', 'Snooze']) {
        await ana.click(button);
        await ana.waitForModal(/This reminder is about the group \*?all/);
        if (button === 'Snooze') await ana.fill('reason', 'after the sale');
        await ana.submit();
      }
      expect(story.readSlack(morning_ms)).toMatch(
        /failback of the group \*?all\*? is yours now.*snoozed the reminders of the group \*?all/s,
      );

      expect(await story.look('plan shop')).toContain(WARNING);
      const dialog = await story.look('failback shop');
      expect(dialog).toContain(WARNING);
      expect(dialog).toContain('Request approval');

      await story.ask('failback shop');
      await partners.approve('shop');
      await partners.waitUntil(() => partners.getMove('shop').rounds.length === 2);
      expect(await story.look('approve shop', { account: 'U0BO' })).toContain(WARNING);
      await story.people.abort(partners.getMove('shop'));
      await partners.waitUntil(() => partners.getMove('shop').ended);

      await story.ask('failback blog');
      await story.people.attend('approve', 20);
      expect(partners.getMove('blog').ended?.outcome).toBe('succeeded');
      expect(await story.look('failback shop')).not.toContain('earlier wave');
    },
  ));
