import { expect, test } from 'vitest';
import { byHand } from '../../../sandbox/rehearsal/actions.ts';
import { type ApiFault, failCalls } from '../../../sandbox/world/api-faults.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const STANDBY = 'us-west-2';
const STEP_FUNCTION = 'muster-step-promote-database';
const SHOP: ShapeWord[] = ['aurora', 'ecs', 'record'];

const failReads = ({ world }: Story, how: ApiFault['how'], share = 1): (() => void) =>
  failCalls(world, { service: 'rds', action: 'DescribeGlobalClusters', how, share });

function crash({ world }: Story, count: number): void {
  for (let index = 0; index < count; index += 1) world.lambda.killNext(STANDBY, STEP_FUNCTION, { after_ms: 1 });
}

async function beginSwitchover(story: Story): Promise<void> {
  await story.ask('promote shop');
  await story.attendUntil(({ database }) => database?.movement === 'moving');
}

async function replaceByFailover(story: Story): Promise<void> {
  const { rds } = story.world.services;
  story.note('chen replaces the switchover by a failover', 'hand');
  rds.cancelTransfer('shop');
  await story.wait(0.4);
  await byHand(story.world, 'chen', STANDBY, rds.service, 'FailoverGlobalCluster', {
    GlobalClusterIdentifier: 'shop',
    TargetDbClusterIdentifier: `arn:aws:rds:${STANDBY}:111122223333:cluster:shop-b`,
    AllowDataLoss: true,
  });
  await story.wait(4.6);
}

async function finish(story: Story) {
  await story.people.attend('approve', 30);
  await story.wait(0.2);
  const { ended } = story.listOperations().at(-1) ?? expect.unreachable();
  expect(ended?.outcome).toBe('succeeded');
  return ended?.report ?? expect.unreachable();
}

test.each<[string, ShapeWord[]]>([
  ['Aurora alone', SHOP],
  ['Aurora and a table', [...SHOP, 'table']],
])('a failover by hand while RDS cannot be read leaves the loss unknown, with %s', async (_, words) => {
  const broken = await tellStory(buildShape(words), async (story) => {
    await beginSwitchover(story);
    const endFault = failReads(story, '500');
    await replaceByFailover(story);
    endFault();

    const report = await finish(story);
    expect(report.rpo_s).toBeNull();
    expect(report.rpoHow).toMatch(/not measured: .*a failover by hand.*aws rds describe-events --region us-west-2/);
    expect(story.readSlack()).toMatch(/Writes lost:\W+unknown\W+Muster could not see RDS .* --start-time 2026-11-20\./);
    expect(story.readSlack()).not.toMatch(/Writes lost:\W+none/);
    if (words !== SHOP) return;

    await story.wait(21);
    expect(story.readSlack()).toMatch(/rds:unplanned-global-failover-\S+ is copied to muster-rescue-/);
  });
  expect(broken).toEqual([]);
});

test('a failover by hand while the step’s function crashes leaves the loss unknown', async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    story.world.services.rds.faults.turnOn('failover-hangs', { kinds: ['switchover'] });
    await beginSwitchover(story);
    crash(story, 18);
    // The running invocation polls for up to 50 s.
    await story.wait(0.9);
    await replaceByFailover(story);

    expect((await finish(story)).rpoHow).toMatch(/not measured: Muster could not see RDS/);
  });
  expect(broken).toEqual([]);
});

test.each<[string, (story: Story) => Promise<unknown>]>([
  ['half of the reads hang', async (story) => failReads(story, 'hang', 0.5)],
  ['the function crashes three times', async (story) => crash(story, 3)],
  ['all reads fail for two minutes', (story) => story.wait(2).then(failReads(story, '500'))],
  [
    'it takes six minutes',
    (story) => {
      const { faults } = story.world.services.rds;
      faults.turnOn('failover-hangs', { kinds: ['switchover'] });
      return story.wait(6).then(() => faults.turnOff('failover-hangs'));
    },
  ],
])('a switchover has lost nothing, although %s', async (_, disturb) => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    await beginSwitchover(story);
    await disturb(story);

    expect((await finish(story)).rpo_s).toBe(0);
    expect(story.readSlack()).toMatch(/Writes lost:\W+none/);
    expect(story.readSlack()).not.toMatch(/could not see RDS|still at its switchover/);
  });
  expect(broken).toEqual([]);
});
