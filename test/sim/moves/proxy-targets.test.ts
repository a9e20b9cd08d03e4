import { expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { listFormerProxiesIn } from '../../../core/steps/snapshot-stale/proxies.ts';
import { denyCall } from '../../../sandbox/world/denied-reads.ts';
import { seedUsedProxy } from '../../../sandbox/world/proxies.ts';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { listNeeds, type Needed } from '../../infra/recorded-calls.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const BEHIND_PROXY = { setup: { proxy: true } };
/** Without a test write, nothing but the wait for the proxy keeps users from an empty one. */
const REPLICA = buildShape(['replica', 'ecs', 'record', 'no-write-url']);

async function attendToEnd(story: Story, line: string): Promise<Operation | undefined> {
  await story.ask(line);
  await story.people.attend('approve', 240);
  return story.listOperations().at(-1);
}

async function rescue(story: Story): Promise<Operation | undefined> {
  story.setHomeServes(false);
  await story.wait(2);
  const promote = await story.run('promote shop');
  story.setHomeServes(true);
  await story.wait(7);
  return promote;
}

function expectUsersAfterProxy(story: Story, move: Operation | undefined, region: string, proxy: string): void {
  expect(move?.ended?.outcome).toBe('succeeded');
  expect(move?.plan.proxies).toEqual([proxy]);
  expect(move?.steps.get('set-switches')?.detail).toContain(`the proxy ${proxy} reaches the new database`);
  expect(move?.steps.get('early-traffic')?.acts).toEqual([]);
  expect(story.readUsers()).toEqual([`${region} ok>${region}`]);
}

test('a replica gets the proxy of the instance that it replaced, in both directions, before users move', async () => {
  let needed: readonly Needed[] = [];
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.app.services;
    rds.seedProxy(HOME, 'spare', 'available');
    expect((await rescue(story))?.plan.proxies).toBeUndefined();
    seedUsedProxy(story.app.config, 'standby', story.app.services);

    const failback = await attendToEnd(story, 'failback shop');
    expectUsersAfterProxy(story, failback, HOME, 'shop-a');
    expect(failback?.facts.oldWriterProxies).toEqual(['shop-b']);
    expect(story.readSlack()).toContain(`he proxy shop-a in ${HOME} has no target`);
    expect(story.readSlack()).not.toContain('home is ready');
    expect(rds.isProxyOpen(HOME, 'spare')).toBe(false);

    await attendToEnd(story, 'reprotect shop');
    expect(rds.isProxyOpen(STANDBY, 'shop-b')).toBe(false);
    story.setHomeServes(false);
    await story.wait(2);
    expectUsersAfterProxy(story, await story.run('promote shop'), STANDBY, 'shop-b');
    // That right depends on a tag, which recorded calls lack (test/infra/reprotect-rights.slow.test.ts).
    needed = listNeeds(story.world.calls).filter(({ action }) => action !== 'rds:DeleteDBInstance');
  };
  expect(await tellStory(REPLICA, tell, BEHIND_PROXY)).toEqual([]);
  await expectCallsAllowed({ config: REPLICA, needed });
});

test('a standby that people replace after a failback gets its proxy back', async () => {
  const tell = async (story: Story): Promise<void> => {
    await rescue(story);
    seedUsedProxy(story.app.config, 'standby', story.app.services);
    await attendToEnd(story, 'failback shop');
    expect(listFormerProxiesIn(STANDBY, story.listOperations().toReversed())).toEqual(['shop-b']);
  };
  expect(await tellStory(REPLICA, tell, BEHIND_PROXY)).toEqual([]);
});

test('a rebuilt Aurora cluster gets the old one’s proxy while users are still in the standby', async () => {
  const config = buildShape(['aurora-cluster', 'ecs', 'record']);
  let needed: readonly Needed[] = [];
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.app.services;
    rds.faults.turnOn('hidden-patch-difference', {});
    await rescue(story);
    rds.faults.turnOff('hidden-patch-difference');

    const failback = await attendToEnd(story, 'failback shop');
    expect(failback?.steps.get('recreate-home')?.acts.at(-1)?.act).toMatchObject({ kind: 'register-proxy' });
    // The proxy already reaches the cluster, so users need not wait for it.
    expect([failback?.ended?.outcome, failback?.plan.proxies]).toEqual(['succeeded', undefined]);
    expect(story.readUsers()).toEqual([`${HOME} ok>${HOME}`]);
    needed = listNeeds(story.world.calls);
  };
  expect(await tellStory(config, tell, BEHIND_PROXY)).toEqual([]);
  await expectCallsAllowed({ config, needed });
});

test('the proxy of a database that people deleted gets the new one, also beside a switch', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.app.services;
    await rescue(story);
    const instance = { DBInstanceIdentifier: 'shop-a' };
    await story.callByHand(HOME, rds.service, 'ModifyDBInstance', { ...instance, DeletionProtection: false });
    await story.callByHand(HOME, rds.service, 'DeleteDBInstance', { ...instance, SkipFinalSnapshot: true });
    await story.wait(6);
    expect(rds.isProxyOpen(HOME, 'shop-a')).toBe(false);

    const failback = await attendToEnd(story, 'failback shop');
    expectUsersAfterProxy(story, failback, HOME, 'shop-a');
    expect(failback?.steps.get('set-switches')?.detail).toContain(`db points to ${HOME}`);
  };
  expect(await tellStory(buildShape(['replica', 'ecs', 'record', 'name']), tell, BEHIND_PROXY)).toEqual([]);
});

test('a proxy that lost its target outside any operation gets it back before users do', async () => {
  const tell = async (story: Story): Promise<void> => {
    await story.run('promote shop');
    story.app.services.rds.seedProxy(HOME, 'shop-a', 'available');
    expectUsersAfterProxy(story, await story.run('failback shop'), HOME, 'shop-a');
    expect(story.readSlack()).not.toContain('home is ready');
  };
  expect(await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), tell, BEHIND_PROXY)).toEqual([]);
});

test('no user is sent to a proxy that people have pointed at another database', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.app.services;
    await story.run('promote shop');
    const removeTarget = await story.begin('the proxy leads to the wiki', {
      begin: () => {
        rds.seedProxy(HOME, 'shop-a', 'available', [], [{ Type: 'TRACKED_CLUSTER', RdsResourceId: 'wiki' }]);
        return () => rds.seedProxy(HOME, 'shop-a', 'available');
      },
    });
    await story.ask('failback shop');
    await story.attendUntil(({ steps }) => steps.get('set-switches')?.status === 'paused');
    await story.wait(0.2);
    expect(story.readSlack()).toContain(`he proxy shop-a in ${HOME} points to another database`);
    expect(story.readSlack()).toMatch(/DECISION NEEDED.*shop-a points to another database.*Skip only if/s);
    expect(story.findOpenOperation()?.steps.has('switch-traffic')).toBe(false);

    removeTarget();
    await story.people.attend('approve', 30);
    expectUsersAfterProxy(story, story.listOperations().at(-1), HOME, 'shop-a');
  };
  expect(await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), tell, BEHIND_PROXY)).toEqual([]);
});

test('a proxy that cannot be read before a failback is not taken for sound', async () => {
  const tell = async (story: Story): Promise<void> => {
    await story.run('promote shop');
    story.world.rules.push((call) => (call.action === 'DescribeDBProxyTargets' ? denyCall(call) : undefined));
    await story.ask('failback shop');
    await story.attendUntil(({ plan }) => plan.proxies !== undefined);
    await story.wait(0.2);
    expect(story.readSlack()).toMatch(/proxy shop-a in us-east-2 is not seen to reach its database/);
    expect(story.readSlack()).not.toContain('home is ready');
  };
  expect(await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), tell, BEHIND_PROXY)).toEqual([]);
});

test('a failed listing holds no rebuild: the hourly record names the proxy, and approvers hear of the doubt', async () => {
  const tell = async (story: Story): Promise<void> => {
    await rescue(story);
    story.world.rules.push((call) => (call.action === 'DescribeDBProxies' ? denyCall(call) : undefined));
    expectUsersAfterProxy(story, await attendToEnd(story, 'failback shop'), HOME, 'shop-a');
    expect(story.readSlack()).toContain('Muster could not list the proxies: AccessDenied');
  };
  expect(await tellStory(REPLICA, tell, BEHIND_PROXY)).toEqual([]);
});

test('a target that does not become available keeps users from moving, and people are asked', async () => {
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.app.services;
    await rescue(story);
    const repair = await story.begin('the proxy cannot sign in', {
      begin: () => {
        rds.failProxy(HOME, 'shop-a', 'AUTH_FAILURE');
        return () => rds.failProxy(HOME, 'shop-a', undefined);
      },
    });
    await story.ask('failback shop');
    await story.attendUntil(({ steps }) => steps.has('recreate-home'));
    await story.attendUntil(({ steps }) => steps.get('set-switches')?.status === 'paused');
    await story.wait(12);
    expect(story.findOpenOperation()?.steps.has('switch-traffic')).toBe(false);
    expect(story.app.application.write(HOME).served).toBe(false);
    expect(story.readSlack()).toMatch(/DECISION NEEDED.*"Connect the proxy".*shop-a does not reach .*AUTH_FAILURE/s);
    expect(story.readSlack()).toContain('every write through the proxy shop-a may fail');

    repair();
    await story.wait(6);
    expectUsersAfterProxy(story, story.listOperations().at(-1), HOME, 'shop-a');
  };
  expect(await tellStory(REPLICA, tell, BEHIND_PROXY)).toEqual([]);
});

test.for(['ecs', 'lambda'] as const)(
  'on %s, a plan announces the proxy’s idle pool, and the move asks at once',
  async (compute) => {
    const tell = async (story: Story): Promise<void> => {
      expect(await story.ask('promote shop')).toContain('The move will pause for a Skip');
      await story.attendUntil(({ steps }) => steps.get('promote-database')?.status === 'paused');
      const { steps } = story.findOpenOperation() ?? expect.unreachable();
      const pause = steps.get('promote-database')?.pause;
      expect(Date.parse(pause?.at ?? '') - Date.parse(steps.get('fence')?.endedAt ?? '')).toBeLessThan(15_000);
      expect(pause?.why).toContain('the proxy shop-a stays connected');

      await story.people.attend('approve', 30);
      expect(story.readSlack()).not.toContain('WAITING ·');
      expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
    };
    expect(await tellStory(buildShape(['replica', compute, 'record']), tell, BEHIND_PROXY)).toEqual([]);
  },
);
