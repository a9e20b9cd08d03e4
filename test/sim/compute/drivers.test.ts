import { expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { deployStandIns } from '../../../sandbox/world/count-drivers.ts';
import { formatObeyingCode } from '../../../sandbox/world/stand-in-code.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

const isPaused = ({ steps }: Operation): boolean => [...steps.values()].some(({ status }) => status === 'paused');

test('the status and the plan advise against a move while the Global Accelerator API is down', async () => {
  const shape = buildShape(['aurora-cluster', 'ecs', 'accelerator', 'home=eu-west-1', 'standby=eu-central-1']);
  const broken = await tellStory(shape, async (story) => {
    story.world.lose('us-west-2');
    await story.wait(3);
    expect(await story.look('status shop')).toMatch(/NOT ready.*Global Accelerator API does not answer/);
    expect(await story.look('promote shop')).toMatch(/proposes not to move.*Global Accelerator API/s);
    story.world.wake('us-west-2');
    await story.wait(1);
    expect(await story.look('promote shop')).not.toContain('proposes not to move');
  });
  expect(broken).toEqual([]);
});

test('the status stays ready when a custom driver’s idle connections are dropped', async () => {
  const broken = await tellStory(buildShape(['no-db', 'fn', 'record', 'worker']), async (story) => {
    for (const minutes of [3, 2, 2]) {
      await story.wait(minutes);
      expect(await story.look('status shop')).not.toMatch(/NOT ready|fetch failed/);
      expect(await story.look('promote shop')).not.toMatch(/proposes not to move|fetch failed/);
    }
  });
  expect(broken).toEqual([]);
});

test('home still counts as fenced if its custom driver throws once after each idle period', async () => {
  const broken = await tellStory(buildShape(['replica', 'fn', 'record']), async (story) => {
    const { config } = story.app;
    const account = story.world.accounts.of(config);
    const throwIfIdle = `const idle_ms = Date.now() - exports.called_ms; exports.called_ms = Date.now();
      if (idle_ms > 20000) throw new Error('fetch failed');`;
    deployStandIns(config, account, config.home, `${throwIfIdle} ${formatObeyingCode(account.id)}`);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(3);
    expect(story.readSlack()).not.toContain('NOT fenced (unknown)');
  });
  expect(broken).toEqual([]);
});

test('a promote’s final message names a custom driver that keeps failing at home', async () => {
  const broken = await tellStory(buildShape(['replica', 'fn', 'record']), async (story) => {
    const { config } = story.app;
    await story.ask('promote shop');
    await story.attendUntil(({ noReturn }) => noReturn !== undefined);
    deployStandIns(config, story.world.accounts.of(config), config.home, "throw new Error('the pool is broken');");
    await story.people.attend('approve', 30);
    await story.wait(1);
    const cause = 'Muster cannot see web (shop-web-look threw: the pool is broken)';
    expect(story.readSlack()).toContain(`what runs there is not known; ${cause}`);
    expect(story.readSlack()).toContain(`nothing runs in us-east-2. ${cause}`);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');
    expect(await story.look('status shop')).toContain(cause);
  });
  expect(broken).toEqual([]);
});

test('Muster asks for a manual check of home if its Kubernetes API does not respond', async () => {
  const broken = await tellStory(buildShape(['replica', 'eks', 'record', 'worker']), async (story) => {
    await story.begin('home-kubernetes-silent');
    await story.begin('home-answers-503');
    await story.wait(3);
    expect((await story.run('promote shop'))?.plan.forced).toBe(true);
    await story.wait(1);
    expect(story.readSlack()).toContain('nothing runs in us-east-2. Muster cannot see its services');
    expect(await story.look('status shop')).toMatch(/Parts of us-east-2 .*Stop jobs in us-east-2: this worker/s);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');
  });
  expect(broken).toEqual([]);
});

test.each([['aurora'], ['replica', 'name'], ['no-db']] as const)(
  'users who are being served are not moved to a failing cold standby: %s',
  async (database, ...more) => {
    const broken = await tellStory(buildShape([database, 'ecs', 'stop', 'cold', ...more]), async (story) => {
      await story.begin('standby-answers-503');
      const served = story.readUsers();
      expect(await story.ask('promote shop')).toContain('was not checked, because web has no task there');
      await story.attendUntil(({ steps }) => steps.has('preflight'));
      await story.wait(8);
      expect(story.listOperations().filter(isPaused)).toHaveLength(1);
      expect(story.readSlack()).toMatch(/DECISION NEEDED.*The application fails in us-west-2/s);
      if (database !== 'no-db')
        expect(story.readSlack()).toMatch(/is paused\. Cause at .*: .*Skip if .* needs the writer/);
      expect(story.readUsers()).toEqual(served);
    });
    expect(broken).toEqual([]);
  },
);

test('a group’s second wave moves once the first recovers after its verification was skipped', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop'], ['aurora', 'ecs', 'stop']), async (story) => {
    const [, blog] = story.world.applications;
    story.setHomeServes(false);
    const heal = await story.begin('standby-answers-503');
    await story.wait(2);
    await story.ask('promote all');
    await story.attendUntil(({ steps }) => steps.has('verify'));
    await story.wait(4);
    await story.ask('skip shop', { account: 'U0BO' });
    await story.wait(1);
    expect(story.listOperations(blog).filter(isPaused)).toHaveLength(1);
    heal();
    await story.wait(12);
    expect(story.readUsers(blog)).toEqual(['us-west-2 ok>us-west-2']);
  });
  expect(broken).toEqual([]);
});
