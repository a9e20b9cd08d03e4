import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { WEB_DEPLOYMENTS } from '../../../sandbox/explorer/settings/restart-settings.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import { inAnotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { denyCall } from '../../../sandbox/world/denied-reads.ts';
import type { Story } from '../stories/story.ts';
import { playRestart, WEB } from './restart-story.ts';

const { rolling, 'blue-green': blueGreen, codedeploy } = WEB_DEPLOYMENTS;
const NEVER = Number.POSITIVE_INFINITY;
const BAKING = { outcome: 'unconfirmed', detail: expect.stringContaining('bake time of web'), acts: ['replace-tasks'] };

async function expectUsersServedAfterBake(story: Story): Promise<void> {
  await story.wait(6);
  expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  expect(story.readSlack()).toContain('the bake time of web, after which ECS stops its old tasks');
  expect(story.app.services.ecs.runningTasks(...WEB)).toHaveLength(6);
  expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
}

describe('ECS’s own controller', () => {
  test('a rescue with blue/green takes at most 1.1 times as long as one with rolling deployments', async () => {
    const downtimes_s: number[] = [];
    const after = async (story: Story): Promise<void> => {
      const getElapsed_s = (): number => (story.now_ms() - story.startedAt_ms) / 1000;
      while (!readTruth(story.world, story.app).isWell && getElapsed_s() < 1200) await story.world.clock.sleep(1000);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
      downtimes_s.push(getElapsed_s());
    };

    expect(await playRestart(rolling, { after })).toMatchObject({ outcome: 'done', oldCount: 0 });
    expect(await playRestart(blueGreen, { after })).toMatchObject({ ...BAKING, oldCount: 6, fewestHealthy: 6 });

    const [rolling_s = 0, blueGreen_s = NEVER] = downtimes_s;
    expect(blueGreen_s / rolling_s).toBeLessThanOrEqual(1.1);
  });

  test.each([
    ['the named target group', false],
    ['the alternate target group', true],
  ])('the listener stays with the new tasks if they are in %s', async (_, wasDeployed) => {
    const arn =
      'arn:aws:elasticloadbalancing:us-west-2:111122223333:listener/app/shop-b/50dc6c495c0c9188/f2f7dc8efc522ab2';
    const configure = (config: Config): Config =>
      changeShop(config, (shop) => ({
        ...shop,
        listener: { arn, activeTargetGroupArn: shop.services[0]?.standby.targetGroupArn ?? '' },
      }));
    const before = async (story: Story): Promise<void> => {
      if (!wasDeployed) return;
      await story.callByHand(WEB[0], story.app.services.ecs.service, 'UpdateService', {
        cluster: 'shop',
        service: 'web',
        forceNewDeployment: true,
      });
      await story.wait(7);
    };

    expect(await playRestart(blueGreen, { configure, before, after: expectUsersServedAfterBake })).toMatchObject(
      BAKING,
    );
  });

  test('blue/green keeps a service’s only task until its replacement is healthy', async () => {
    expect(await playRestart(blueGreen, { taskCount: 1, isPlanned: true })).toMatchObject({
      ...BAKING,
      fewestHealthy: 1,
    });
  });

  test('blue/green keeps all old tasks, and claims no bake, if the new ones never become healthy', async () => {
    const restart = await playRestart(blueGreen, { healthDelay_s: NEVER });
    expect(restart).toMatchObject({ outcome: 'unconfirmed', acts: ['replace-tasks'], fewestHealthy: 6 });
    expect(restart.detail).toContain('6 older than the promotion');
  });

  test.each(['hook', 'linear', 'canary'] as const)('%s: users wait until the old tasks have stopped', async (name) => {
    const restart = await playRestart(WEB_DEPLOYMENTS[name]);
    expect(restart).toMatchObject({ outcome: 'done', acts: ['replace-tasks'], oldCount: 0, fewestHealthy: 6 });
    expect(restart.restart_s).toBeGreaterThan(140);
  });
});

describe('task sets', () => {
  test.each(['codedeploy', 'external'] as const)('%s: all 20 tasks are replaced, and 14 stay healthy', async (name) => {
    expect(await playRestart(WEB_DEPLOYMENTS[name], { taskCount: 20 })).toMatchObject({
      outcome: 'done',
      oldCount: 0,
      fewestHealthy: 14,
    });
  });

  test.each([
    ['new tasks become healthy slowly', { healthDelay_s: 90 }, 14, 6],
    ['new tasks never become healthy', { healthDelay_s: NEVER }, 14, 14],
    ['no task launches', { launchesEnd_s: 0 }, 19, 19],
    ['launches begin to fail midway', { launchesEnd_s: 60 }, 14, 13],
    ['a planned move has 12 slow tasks', { taskCount: 12, isPlanned: true, healthDelay_s: 90 }, 8, 0],
    ['a planned move has two tasks', { taskCount: 2, isPlanned: true }, 0, 0],
  ])('CodeDeploy’s restart is bounded if %s', async (_, options, minHealthy, maxOld) => {
    const { fewestHealthy, oldCount, outcome } = await playRestart(codedeploy, { taskCount: 20, ...options });
    expect(fewestHealthy).toBeGreaterThanOrEqual(minHealthy);
    expect(oldCount).toBeLessThanOrEqual(maxOld);
    expect(outcome).toBe(oldCount === 0 ? 'done' : 'unconfirmed');
  });
});

describe('a role in another account, which may not read target health', () => {
  const options = {
    configure: inAnotherAccount,
    before: async ({ world }: Story): Promise<void> => {
      world.rules.push((call) =>
        call.action === 'DescribeTargetHealth' && call.caller.name.includes('restart-tasks')
          ? denyCall(call)
          : undefined,
      );
    },
  };

  test('blue/green waits for the bake', async () => {
    const restart = await playRestart(blueGreen, options);
    expect(restart).toMatchObject({ acts: ['replace-tasks'], fewestHealthy: 6 });
    expect(restart.detail).not.toMatch(/bake time|cannot be seen/);
    expect(restart.restart_s).toBeGreaterThan(300);
  });

  test('CodeDeploy’s tasks stop one at a time', async () => {
    // The next task stops once a replacement runs, which is just before it becomes healthy.
    expect(await playRestart(codedeploy, { ...options, taskCount: 9 })).toMatchObject({
      outcome: 'done',
      oldCount: 0,
      fewestHealthy: 7,
    });
  });
});
