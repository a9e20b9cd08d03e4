import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});
  return story.look('readiness shop');
}

test('alerts name external-dns and Argo CD when they revert a promote after home recovers', async () => {
  const broken = await tellStory(buildShape(['replica', 'eks', 'record']), async (story) => {
    await story.begin('tool:external-dns');
    await story.begin('tool:argo-cd-home');
    expect(await checkReadiness(story)).toContain('external-dns manages shop.example.com');
    story.setHomeServes(false);
    await story.wait(2);
    expect(await story.ask('promote shop')).toMatch(/external-dns.*Argo CD/s);
    await story.people.attend('approve', 30);
    await story.wait(2);
    story.setHomeServes(true);
    await story.wait(3);
    expect(story.pages.join()).toMatch(/two writers.*probably external-dns and Argo CD/s);
    expect(story.readSlack()).toContain('web in us-east-2 was set back from 0 to 6. It is managed by Argo CD');
    for (let sample = 0; sample < 30; sample += 1) {
      await story.wait(0.1);
      expect(story.readUsers()).not.toContain('us-east-2 ok>us-east-2');
    }
    expect(story.pages.join()).toContain('shop.example.com was set back to us-east-2. It is managed by external-dns');
  });
  expect(broken).toEqual([]);
});

test('Muster names Argo CD as the cause when it reverts the standby’s replica count', async () => {
  const broken = await tellStory(buildShape(['no-db', 'eks', 'record']), async (story) => {
    const stopArgo = await story.begin('tool:argo-cd-standby');
    await story.ask('drill shop');
    await story.wait(2.5);
    expect(story.readSlack()).toContain('its count was set back to 1. It is managed by Argo CD');
    await story.people.attend('approve', 10);

    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('scale-out'));
    await story.wait(1.5);
    expect(story.pages.at(-1)).toContain('web in us-west-2 was set back from 6 to 1. It is managed by Argo CD');
    expect(story.readSlack()).toContain('If you want it to stop, abort the move or stop its execution');
    stopArgo();
    await story.wait(6);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');

    await story.begin('tool:argo-cd-standby');
    await story.wait(3);
    expect(story.pages.filter((page) => /lost capacity.*set back to 1.*Argo CD/s.test(page))).toHaveLength(1);
  });
  expect(broken).toEqual([]);
});

test('Muster pages on-call within 3 minutes when external-dns reverts the DNS record', async () => {
  const broken = await tellStory(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    await story.begin('tool:external-dns');
    await checkReadiness(story);
    // A running move writes the record again, so the time counts from the first set-back after its end.
    const ended_ms = Date.parse((await story.run('promote shop'))?.ended?.at ?? '');
    expect(ended_ms).not.toBeNaN();
    while (!story.isChangedByHand(ended_ms)) await story.wait(1 / 60);
    await story.wait(3);
    expect(story.pages.join()).toMatch(/shop.example.com was set back.* It is managed by external-dns/);
  });
  expect(broken).toEqual([]);
});

test('Muster pages on-call if another tool lowers the task count after a promote', async () => {
  const broken = await tellStory(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    await story.run('promote shop');
    const stop = await story.begin('tool:count-held-back');
    await story.wait(3);
    expect(story.pages.at(-1)).toMatch(/web in us-west-2 was set back to 1.*\/dr promote shop/);
    stop();
    expect((await story.run('promote shop'))?.steps.get('scale-out')?.detail).toContain('6 running');
  });
  expect(broken).toEqual([]);
});

test('readiness reports that the AWS Load Balancer Controller has taken the fence’s rule priority', async () => {
  const broken = await tellStory(buildShape(['no-db', 'eks', 'record', 'fence']), async (story) => {
    const { config, services } = story.app;
    expect(await checkReadiness(story)).not.toMatch(/manages|priority/);
    await story.begin('tool:load-balancer-controller');
    await story.callByHand(config.home, services.elb.service, 'CreateRule', {
      ListenerArn: config.fence?.listeners[0],
      Priority: 1,
      Conditions: [{ Field: 'path-pattern', Values: ['/*'] }],
      Actions: [{ Type: 'forward', TargetGroupArn: config.services[0]?.home.targetGroupArn }],
    });
    expect(await checkReadiness(story)).toMatch(
      /priority 1 .* is taken.*AWS Load Balancer Controller manages the listener/s,
    );
  });
  expect(broken).toEqual([]);
});

test('a promote does not finish if its DNS record is reverted after the traffic switch', async () => {
  const broken = await tellStory(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('switch-traffic'));
    while (story.listOperations().at(-1)?.steps.get('switch-traffic')?.status !== 'done') await story.wait(1 / 60);
    await story.begin('hand:records-reset');
    await story.wait(3);
    expect(story.listOperations().at(-1)?.ended).toBeUndefined();
    expect(story.pages.join()).toContain('set back');
  });
  expect(broken).toEqual([]);
});
