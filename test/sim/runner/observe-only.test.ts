import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { inAnotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { withObserveOnly } from '../observe-only.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const STANDBY = 'us-west-2';
const AURORA = buildShape(['aurora', 'ecs', 'record']);

async function runSelfTest({ world }: Story): Promise<string | undefined> {
  await world.lambda.invoke(STANDBY, 'muster-self-test', {});
  const id = world.operationIds().findLast((one) => one.startsWith('self-test-'));
  return world.operation(id ?? '')?.ended?.outcome;
}

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(STANDBY, 'muster-readiness', {});
  return story.look('readiness shop');
}

test.each<[string, Config]>([
  ['on EKS', buildShape(['aurora', 'eks', 'record'])],
  ['in another account', inAnotherAccount(AURORA)],
])('a trial %s passes its checks, alerts, and plans', async (_, config) => {
  const failures = await tellStory(withObserveOnly(config), async (story) => {
    expect(await runSelfTest(story)).toBe('succeeded');
    expect(await checkReadiness(story)).not.toMatch(/NOT ready|does not exist|missing|muster-(step|eks-set)/);

    story.setHomeServes(false);
    await story.wait(3);
    expect(story.readSlack()).toMatch(/shop is down.*Muster cannot move shop/s);
    expect(await story.look('plan shop')).toContain('this would be the promote');
  });
  expect(failures).toEqual([]);
});

test('a trial names its key when it refuses a promote, and promotes once it is deployed in full', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { lambda, updates } = story.world;
    expect(lambda.find(STANDBY, 'muster-step-fence')).toBeUndefined();
    expect(await story.look('promote shop')).toContain('needs a deployment without `deployment.observeOnly`');

    expect(await updates.deploy()).toEqual({ ok: true });
    expect(await runSelfTest(story)).toBe('succeeded');
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  };
  expect(await tellStory(withObserveOnly(AURORA), tell, { redeploys: () => AURORA })).toEqual([]);
});

test('after a drill, a full deployment becomes a trial only with the printed override', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { updates } = story.world;
    const drill = await story.run('drill shop');
    await story.wait(3);

    const why = expect.stringMatching(new RegExp(`the logs of ${drill?.id}\\..*deployDuringOperation=forget:logs$`));
    expect(await updates.deploy()).toEqual({ ok: false, why });
    expect(await updates.deploy('forget:logs')).toEqual({ ok: true });
  };
  expect(await tellStory(AURORA, tell, { redeploys: withObserveOnly })).toEqual([]);
});
