import { expect, test } from 'vitest';
import { NOTHING_NEEDED_TEXT } from '../../../core/slack/messages/left-to-do.ts';
import { createDirectReader } from '../../../sandbox/world/kinds/site.ts';
import { seedUnlistedWorker } from '../../../sandbox/world/unlisted-service.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const WARNING = 'Muster does not move the service shop/mailer.';
const formatTask = (to: string): string =>
  `ake sure that the service shop/mailer runs in ${to}, and not in the old region`;

const checkReadiness = ({ world }: Story) => world.lambda.invoke(STANDBY, 'muster-readiness', {});

/** Gives home a route to a group of instances that the standby lacks. */
function addCheckoutRoute({ app, world }: Story): void {
  const { elb, groups } = app.services;
  const TargetGroupArn = elb.seedTargetGroup({ region: HOME, name: 'checkout', targetType: 'instance' });
  groups.seedGroup({ region: HOME, name: 'checkout', min: 0, desired: 2, max: 4, targetGroupArns: [TargetGroupArn] });
  createDirectReader(world, app)(HOME, elb.service, 'CreateRule', {
    ListenerArn: elb.listenerArn(app.config.traffic.home.target, 443),
    Priority: 10,
    Conditions: [{ Field: 'path-pattern', PathPatternConfig: { Values: ['/checkout/*'] } }],
    Actions: [{ Type: 'forward', TargetGroupArn }],
  });
}

test('the plan, DONE, the open tasks and the failback name a worker that muster.yaml lacks', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'ecs']), async (story) => {
    const { ecs } = story.app.services;
    const environment = [{ name: 'DB_HOST', value: 'db.shop.internal' }];
    ecs.seedTaskDefinition(HOME, {
      family: 'shop-web',
      cpu: '256',
      containerDefinitions: [{ name: 'web', image: `111122223333.dkr.ecr.${HOME}.amazonaws.com/web:1`, environment }],
    });
    seedUnlistedWorker(story.world, story.app, 'mailer');
    await checkReadiness(story);
    expect(await story.look('readiness shop')).toMatch(/shop: ready, .*ECS service shop\/mailer in us-east-2/s);
    expect(await story.look('plan shop')).toContain(WARNING);

    await story.run('promote shop');
    await story.wait(3);
    expect(story.readSlack()).toMatch(new RegExp(`DONE.*${formatTask(STANDBY)}`, 's'));
    expect(story.readSlack()).not.toContain(NOTHING_NEEDED_TEXT);
    expect(await story.look('status shop')).toContain(formatTask(STANDBY));

    for (const [region, desiredCount] of [
      [HOME, 0],
      [STANDBY, 1],
    ] as const)
      createDirectReader(story.world, story.app)(region, ecs.service, 'UpdateService', {
        cluster: 'shop',
        service: 'mailer',
        desiredCount,
      });
    await checkReadiness(story);
    expect(await story.look('status shop')).not.toContain('mailer');

    const failback_ms = story.now_ms();
    expect(await story.ask('failback shop')).toContain(WARNING);
    await story.people.attend('approve', 60);
    await story.wait(0.2);
    expect(story.readSlack(failback_ms)).toContain(formatTask(HOME));
  });
  expect(brokenRules).toEqual([]);
});

test('a missing route and a forgotten worker hold no automatic failover, and no view calls the standby useless', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'stop', 'armed']), async (story) => {
    seedUnlistedWorker(story.world, story.app, 'mailer');
    addCheckoutRoute(story);
    await checkReadiness(story);
    expect(await story.look('status shop')).toContain('NOT ready');

    const lost_ms = story.now_ms();
    story.world.lose(HOME);
    await story.wait(1.5);
    for (const command of ['status shop', 'status', 'plan shop'])
      expect(await story.look(command)).toMatch(/some requests will still fail/i);

    await story.wait(7);
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
    expect(story.readSlack(lost_ms)).toMatch(
      /DONE.*the services (checkout, shop\/mailer|shop\/mailer, checkout) run in/s,
    );
    expect(story.readSlack(lost_ms) + story.pages.join()).not.toMatch(/not ready/i);
  });
  expect(brokenRules).toEqual([]);
});
