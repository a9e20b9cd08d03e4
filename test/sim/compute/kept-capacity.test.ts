import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { moveWriter, pointRecords } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { OWN_STEPS } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { stopExecution } from '../../../sandbox/rehearsal/scenarios/reconciler.ts';
import { HEADLESS, withAddInstance } from '../../../sandbox/rehearsal/scenarios/standby-instance.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { approve } from '../exits/steps.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const STANDBY = 'us-west-2';
const KEPT = /Kept in us-west-2, in case you move by hand:.* web.*after a day, lower it yourself/;

const buildShop = (...words: readonly ShapeWord[]): Config =>
  changeShop(buildShape(['record', ...words]), (shop) => ({ ...shop, prewarmKept_minutes: 5 }));
const WARM = buildShop('aurora', 'ecs');

async function tell(...parameters: Parameters<typeof tellStory>): Promise<void> {
  expect(await tellStory(...parameters)).toEqual([]);
}

const readCounts = ({ app, world }: Story): number[] =>
  app.config.services.map((service) => readDesiredCount(world, app, service, 'standby'));

async function scaleWeb(story: Story, count: number): Promise<void> {
  for (const web of story.app.config.services.slice(0, 1))
    await getComputeKind(web).setCountByHand(story.app, web, 'standby', count, story.callByHand.bind(story));
  story.note(`people set the standby’s count to ${count}`, 'hand');
}

async function request(story: Story, trouble?: string): Promise<() => void> {
  const heal = trouble === undefined ? () => undefined : await story.begin(trouble);
  await story.wait(1);
  await story.ask('promote shop');
  await story.wait(0.5);
  return heal;
}

async function abort(story: Story): Promise<void> {
  await story.look('abort shop');
  await story.wait(1);
  expect(story.listOperations().at(-1)?.ended?.outcome).toBe('aborted');
}

async function expectMoveByHandToServe(story: Story): Promise<void> {
  for (let minute = 0; minute < 15 && story.app.writerRegion() !== STANDBY; minute += 1) await story.wait(1);
  await pointRecords(story, 'standby');
  await story.wait(3);
  expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
}

function denyFailover({ world }: Story): void {
  const denial = { kind: 'error', latency_ms: 50, code: 'AccessDenied', status: 403, message: 'denied' } as const;
  world.rules.push(({ action }) => (action === 'FailoverGlobalCluster' ? denial : undefined));
}

test('abort-and-by-hand: an abort leaves the tasks that people have started while home is lost', () =>
  tell(buildShop('replica', 'ecs', 'cold'), async (story) => {
    await request(story, 'home-lost');
    await moveWriter(story, 'detach', 'standby');
    await scaleWeb(story, 8);
    await abort(story);
    expect(readCounts(story)).toEqual([8]);
    await expectMoveByHandToServe(story);
  }));

test('stop-and-by-hand: a stopped execution leaves tasks that AWS would not give again', { tags: 'core' }, () =>
  tell(buildShop('aurora', 'ecs', 'cold'), async (story) => {
    await request(story, 'home-lost');
    await story.wait(1.5);
    await story.begin('tasks-do-not-start');
    await stopExecution(story.world);
    await story.wait(2);
    expect(readCounts(story)).toEqual([6]);
    expect(story.readSlack()).toMatch(KEPT);
    await moveWriter(story, 'failover', 'standby');
    await scaleWeb(story, 6);
    await expectMoveByHandToServe(story);
  }),
);

test('ok-partial-outage: the tasks stay through a partial outage, and are lowered after it', () =>
  tell(WARM, async (story) => {
    const heal = await request(story, 'home-answers-500-60-percent');
    await abort(story);
    expect(readCounts(story)).toEqual([6]);
    await scaleWeb(story, 6);
    await story.wait(2);
    heal();
    await story.wait(1.5);
    expect(readCounts(story)).toEqual([6]);
    await story.wait(2);
    expect(readCounts(story)).toEqual([1]);
  }));

test.each(['ecs', 'asg', 'eks', 'fn'] as const)('raised-then-abort: a person’s higher count stays (%s)', (kind) =>
  tell(buildShop('aurora', kind), async (story) => {
    await request(story);
    await scaleWeb(story, 9);
    await abort(story);
    expect(readCounts(story)).toEqual([9]);
    expect(story.readSlack()).toMatch(KEPT);
  }),
);

test('ok-raised-after-abort: no late rollback lowers a count that people have raised since', () =>
  tell(WARM, async (story) => {
    const heal = await request(story, 'home-answers-503');
    await abort(story);
    await scaleWeb(story, 9);
    heal();
    await story.wait(6);
    expect(readCounts(story)).toEqual([9]);
  }));

test('ok-declined: a decline rolls back at once, even in an outage', () =>
  tell(WARM, async (story) => {
    await request(story, 'home-answers-503');
    expect(readCounts(story)).toEqual([6]);
    await story.people.attend('decline', 3);
    expect(readCounts(story)).toEqual([1]);
  }));

test('ok-drill: a drill rolls back at once, even in an outage', () =>
  tell(WARM, async (story) => {
    await story.ask('drill shop');
    await story.attendUntil(() => readCounts(story)[0] !== 1);
    expect(readCounts(story)).toEqual([3]);
    await story.begin('home-answers-503');
    await story.people.attend('approve', 10);
    expect(readCounts(story)).toEqual([1]);
  }));

test('a drill leaves the tasks that people start in an outage, and lowers them after it', () =>
  tell(WARM, async (story) => {
    await story.ask('drill shop');
    await story.attendUntil(() => readCounts(story)[0] !== 1);
    const heal = await story.begin('home-answers-503');
    await scaleWeb(story, 9);
    await story.people.attend('approve', 10);
    await story.wait(2);
    expect(readCounts(story)).toEqual([9]);
    expect(story.readSlack()).toMatch(KEPT);
    heal();
    await story.wait(2);
    expect(readCounts(story)).toEqual([1]);
  }));

test('ok-workers-stop: workers stop at once, while tasks and a custom step’s capacity wait for home', () => {
  const steps = { capacity: OWN_STEPS.capacity };
  const config = changeShop(buildShop('aurora', 'ecs', 'worker', 'mapping'), (shop) => ({ ...shop, steps }));
  return tell(config, async (story) => {
    const countUndos = (): number => story.world.ownCalls.filter((call) => call.do === 'undo').length;
    denyFailover(story);
    const wake = await request(story, 'home-lost');
    await approve(story);
    await story.wait(3);
    expect(readCounts(story)).toEqual([6, 2]);
    await abort(story);
    expect([readCounts(story), countUndos()]).toEqual([[6, 0], 0]);
    expect(story.readSlack()).toContain('Your own step is undone as soon as home answers');
    wake();
    await story.wait(1.5);
    expect([readCounts(story), countUndos()]).toEqual([[6, 0], 1]);
    await story.wait(5.5);
    expect([readCounts(story), countUndos()]).toEqual([[1, 0], 1]);
    expect(story.history.flatMap(({ workers }) => workers).filter(({ regions }) => regions.length > 1)).toEqual([]);
  });
});

describe('the added database instance', () => {
  const ID = 'shop-b-muster';
  const tellHeadless = (play: (story: Story) => Promise<void>) =>
    tell(withAddInstance(WARM), play, { changes: HEADLESS });
  const listCalls = ({ world }: Story): string[] =>
    world.calls.map(({ action }) => action).filter((action) => /^(Create|Delete)DBInstance$/.test(action));
  const create = (story: Story, id: string): Promise<unknown> =>
    story.callByHand(STANDBY, story.app.services.rds.service, 'CreateDBInstance', {
      DBInstanceIdentifier: id,
      DBClusterIdentifier: 'shop-b',
      DBInstanceClass: 'db.r6g.large',
      Engine: 'aurora-postgresql',
    });

  test('stays while users are down, and is then deleted without one that people have added', () =>
    tellHeadless(async (story) => {
      const heal = await request(story, 'home-answers-503');
      await create(story, 'by-hand');
      await abort(story);
      await story.wait(11);
      expect(listCalls(story)).toEqual(['CreateDBInstance']);
      expect(story.readSlack()).toMatch(/move by hand:.*shop-b-muster/);
      heal();
      await story.wait(2);
      const deletions = story.world.calls.filter(({ action }) => action === 'DeleteDBInstance');
      expect(deletions).toMatchObject([{ input: { DBInstanceIdentifier: ID } }]);
    }));

  test('is not deleted if people created it before the request', () =>
    tellHeadless(async (story) => {
      await create(story, ID);
      await story.wait(10);
      await request(story);
      await abort(story);
      await story.wait(1);
      expect(listCalls(story)).toEqual([]);
    }));
});

describe('an abort while users are served', () => {
  const TARGET = { ServiceNamespace: 'ecs', ScalableDimension: 'ecs:service:DesiredCount' };
  const ResourceId = 'service/shop/web';
  const callScaling = (story: Story, action: string, input: object): Promise<unknown> =>
    story.callByHand(STANDBY, story.app.services.scaling.service, action, { ...TARGET, ...input });
  const buildScaling = (MinCapacity: number, MaxCapacity: number, ScheduledScalingSuspended: boolean) => ({
    MinCapacity,
    MaxCapacity,
    SuspendedState: { ScheduledScalingSuspended },
  });

  async function changeAll(story: Story): Promise<void> {
    await scaleWeb(story, 3);
    await callScaling(story, 'RegisterScalableTarget', { ResourceId, ...buildScaling(2, 9, true) });
  }

  test.each([
    { when: 'never', count: 1, scaling: buildScaling(1, 4, false) },
    { when: 'before', count: 3, scaling: buildScaling(2, 9, true) },
    { when: 'afterwards', count: 1, scaling: buildScaling(1, 4, false) },
  ])('restores the recorded count, bounds and suspension (changed by hand: $when)', ({ when, count, scaling }) =>
    tell(WARM, async (story) => {
      if (when === 'before') await changeAll(story);
      await request(story);
      expect(readCounts(story)).toEqual([6]);
      if (when === 'afterwards') await changeAll(story);
      await abort(story);
      expect(readCounts(story)).toEqual([count]);
      expect(await callScaling(story, 'DescribeScalableTargets', { ResourceIds: [ResourceId] })).toMatchObject({
        ScalableTargets: [scaling],
      });
      expect(story.readSlack()).toContain(`Rolled back: ecs web in ${STANDBY}: min ${scaling.MinCapacity}`);
    }),
  );
});
