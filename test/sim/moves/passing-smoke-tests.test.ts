import { expect, test } from 'vitest';
import { failApi } from '../../../sandbox/explorer/faults/faults.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { OWN_STEPS, withSteps } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { breakPages, move, play, readMessage, withPages } from './smoke-tests.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const AURORA = buildShape(['aurora', 'ecs', 'record']);

async function expectUnheldMove(story: Story, line = 'promote shop'): Promise<void> {
  expect((await move(story, line)).ended?.outcome).toBe('succeeded');
  expect(story.readSlack()).not.toContain('fails only in');
}

/** Sends the watch what the webhook passes on after it has verified an incident. */
const reportIncident = ({ world }: Story, says: string) =>
  world.lambda.invoke(STANDBY, 'muster-watch', {
    application: 'shop',
    by: 'PagerDuty',
    says,
    sentAt: new Date(world.clock.now_ms()).toISOString(),
  });

/** Like CloudWatch, sends the event to the bus of the alarm's own region. */
function ringAlarm({ world: { services } }: Story, region: string, alarmName: string): void {
  if (services.cloudwatch.alarmState(region, alarmName) === undefined)
    services.cloudwatch.seedAlarm({ region, description: { AlarmName: alarmName }, state: () => 'OK' });
  services.cloudwatch.setAlarmState(region, alarmName, 'ALARM');
  services.eventbridge.emit(region, {
    source: 'aws.cloudwatch',
    detailType: 'CloudWatch Alarm State Change',
    detail: { alarmName, state: { value: 'ALARM', reason: 'Threshold Crossed' } },
  });
}

const isStepDone = (story: Story, step: 'scale-out' | 'own-ready'): boolean =>
  story.listOperations().at(-1)?.steps.get(step)?.status === 'done';

test('a working page is sent a few times, and never mentioned', () =>
  play(AURORA, async (story) => {
    await expectUnheldMove(story);
    const requestCount = story.app.application.pageFaults.countRequests(STANDBY);
    expect(requestCount).toBeGreaterThanOrEqual(2);
    expect(requestCount).toBeLessThanOrEqual(4);
    expect(story.readSlack()).not.toContain('smoke test');
  }));

test('a page of a cold service does not hold the move that starts it', () => {
  const place = { cluster: 'shop', service: 'orders' };
  const orders = { name: 'orders', home: place, standby: place, idle: { min: 0, desired: 0, max: 2 } };
  const config = changeShop(AURORA, (shop) => ({
    ...shop,
    services: [
      ...shop.services,
      ...shop.services.filter((web) => web.kind === 'ecs').map((web) => ({ ...web, ...orders })),
    ],
  }));
  return play(config, async (story) => {
    story.app.application.pageFaults.set(STANDBY, () => (isStepDone(story, 'scale-out') ? undefined : 503));
    await expectUnheldMove(story);
  });
});

test('a page that the team’s own step opens does not hold the move', () =>
  play(withSteps({ ready: OWN_STEPS.ready })(AURORA), async (story) => {
    story.app.application.pageFaults.set(STANDBY, () => (isStepDone(story, 'own-ready') ? undefined : 503));
    await expectUnheldMove(story);
  }));

test('a team may leave a broken checkout for a region whose help page is broken', () =>
  play(withPages(AURORA, 'checkout', 'help'), async (story) => {
    story.app.application.pageFaults.set(HOME, (path) => (path === '/checkout' ? 500 : undefined));
    story.app.application.pageFaults.set(STANDBY, (path) => (path === '/help' ? 500 : undefined));
    await reportIncident(story, 'Checkout fails for all users');
    await story.wait(0.5);
    await expectUnheldMove(story);
    expect(readMessage(story, /^# .*DONE/)).toContain('the smoke test help failed');
  }));

test('a page that is broken in both regions does not hold the move', () =>
  play(AURORA, async (story) => {
    await breakPages(story, 'home');
    await breakPages(story, 'standby');
    await expectUnheldMove(story);
  }));

test('a team that accepts failed drills is told of its page, and not asked', () => {
  const readiness = { leaveOut: [{ check: 'last-drill', why: 'the page needs the writer' }] };
  return play(
    changeShop(AURORA, (shop) => ({ ...shop, readiness }) as typeof shop),
    async (story) => {
      await breakPages(story, 'standby');
      await expectUnheldMove(story);
      expect(readMessage(story, /^# .*DONE/)).toContain('the smoke test front failed');
    },
  );
});

test('an alarm that has counted the move’s own errors leaves users served', () =>
  play(
    changeShop(AURORA, (shop) => ({ ...shop, alarms: ['errors'] })),
    async (story) => {
      await story.begin('home-lost');
      await story.wait(2);
      await expectUnheldMove(story);
      ringAlarm(story, STANDBY, 'errors');
      await story.wait(2);
      expect(await story.look('status shop')).toContain(`shop serves users from ${STANDBY}`);
    },
  ));

test('an alarm’s twin that always rings at home alerts no one', () =>
  play(
    changeShop(AURORA, (shop) => ({ ...shop, verify: { ...shop.verify, alarms: ['replica-lag'] } })),
    async (story) => {
      const since_ms = story.now_ms();
      ringAlarm(story, HOME, 'replica-lag');
      await story.wait(2);
      expect(story.readSlack(since_ms)).not.toContain('replica-lag');
      expect(story.pages).toEqual([]);
      expect(await story.look('status shop')).toContain(`shop serves users from ${HOME}`);
    },
  ));

test('an incident during an open alert leaves no offer to promote after the recovery', () =>
  play(AURORA, async (story) => {
    const endFault = await story.begin('ecs', failApi({ service: 'ecs', how: '503' }, [], 'home'));
    await story.wait(3);
    await reportIncident(story, 'A deployment failed');
    await story.wait(1);
    endFault();
    await story.wait(5);

    const { config, slack } = story.world;
    const texts = slack.workspace.messages.in(config.slack.channel).map((one) => story.world.person('U0ANA').read(one));
    expect(texts.join('\n')).toContain('shop is healthy again');
    expect(texts.join('\n')).not.toMatch(/\[ ?Promote/);
  }));
