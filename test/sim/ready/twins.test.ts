import type { TaskDefinition } from '@aws-sdk/client-ecs';
import { expect, test } from 'vitest';
import { inAnotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { listStreamEvents } from '../world.ts';

const runChecks = ({ world, app }: Story) => world.lambda.invoke(app.config.standby, 'muster-readiness', {});

/** Gives web more CPU and a new variable in one region. */
async function release(story: Story, side: 'home' | 'standby', more: TaskDefinition = {}): Promise<void> {
  const { config, services } = story.app;
  const input = { taskDefinition: 'shop-web' };
  const answer = await story.callByHand(config[side], services.ecs.service, 'DescribeTaskDefinition', input);
  const { taskDefinition: old } = answer as { taskDefinition: TaskDefinition };
  const containerDefinitions = (old.containerDefinitions ?? []).map((container) => ({
    ...container,
    environment: [...(container.environment ?? []), { name: 'PAYMENTS_KEY', value: 'hunter2' }],
  }));
  services.ecs.seedTaskDefinition(config[side], {
    ...old,
    cpu: '2048',
    containerDefinitions,
    ...more,
    family: 'shop-web',
  });
}

test.each([
  ['a new task definition', 0, /Not checked: .*in a release’s first hour/],
  ['a task definition from yesterday', 24, /lacks variables/],
])('a release of %s that reaches home first posts nothing', async (_, age_hours, readiness) => {
  const broken = await tellStory(buildShape(['aurora', 'ecs']), async (story) => {
    const registeredAt = new Date(story.now_ms() - age_hours * 3600_000);
    await release(story, 'home', { registeredAt });
    await runChecks(story);
    expect(story.readSlack()).toBe('');
    expect(await story.look('readiness shop')).toMatch(readiness);

    const asked_ms = story.now_ms();
    await release(story, 'standby', { registeredAt });
    await runChecks(story);
    expect(story.readSlack(asked_ms)).toBe('');
    expect(await story.look('readiness shop')).not.toMatch(/lacks variables|smaller|first hour/);
  });
  expect(broken).toEqual([]);
});

test('a lasting difference in another account is posted without a value, and the failover stays automatic', async () => {
  const broken = await tellStory(inAnotherAccount(buildShape(['aurora', 'ecs', 'armed'])), async (story) => {
    const { world, app } = story;
    await release(story, 'home');
    await runChecks(story);
    await story.wait(31);
    await runChecks(story);
    expect(story.readSlack()).toMatch(/0\.25 vCPUs instead of 2.*lacks variables that home has: PAYMENTS_KEY/s);
    expect(JSON.stringify([story.readSlack(), listStreamEvents(world, world.streams.ready(app.name))])).not.toContain(
      'hunter2',
    );

    await story.begin('home-lost');
    await story.wait(15);
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  });
  expect(broken).toEqual([]);
});

test('Muster may read the instance types of both regions in another account', async () => {
  const broken = await tellStory(inAnotherAccount(buildShape(['aurora', 'asg'])), async (story) => {
    const { config, services } = story.app;
    const groups = await story.callByHand(config.home, services.groups.service, 'DescribeAutoScalingGroups', {});
    const [template = ''] = /lt-[0-9a-f]+/.exec(JSON.stringify(groups)) ?? [];
    services.ec2.putLaunchTemplate(config.home, template, { InstanceType: 'm5.2xlarge' });
    await runChecks(story);
    expect(await story.look('readiness shop')).toMatch(/smaller than at home: \d vCPUs instead of 8/);
  });
  expect(broken).toEqual([]);
});
