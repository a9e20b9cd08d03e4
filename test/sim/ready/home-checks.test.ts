import { expect, test } from 'vitest';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { releaseImage } from '../../../sandbox/world/releases.ts';
import { playListedScenario } from '../runs.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';
import { expectWay, LONG_STAY_WAY } from '../ways-home.ts';

test('after 30 days and a release, people are warned of the old image, and fail back with the new one', async () => {
  const run = await playListedScenario(LONG_STAY_WAY.scenario);
  expectWay(LONG_STAY_WAY, run);
  const [promote, dismissed, failback] = run.world
    .operationIds()
    .flatMap((id) => run.world.operation(id) ?? [])
    .filter(({ application }) => application === 'shop');
  expect(Date.parse(failback?.facts.observedAt ?? '') - Date.parse(promote?.facts.observedAt ?? '')).toBeGreaterThan(
    30 * 86_400_000,
  );
  expect(dismissed?.facts.homeFindings).toMatchObject([{ check: 'images', state: 'found' }]);
  expect(failback?.facts.homeFindings).toEqual([]);
});

test('a dead address refuses the failback, and a release during its first stage warns in the last', async () => {
  const failures = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    await story.run('promote shop');
    await story.begin('home-image-old');
    const repair = await story.begin('home-address-dead');
    await sampleLoad(story.world);
    await story.wait(2);
    const readiness = await story.look('readiness shop');
    expect(readiness).toMatch(/keep its health check.*update-service --region us-east-2/s);
    expect(readiness).not.toMatch(/adopt-record|makes the failover pair/);
    expect(story.readSlack()).toContain('1 new problem would stop a failback');
    const status = await story.look('status shop');
    expect(status).toMatch(/would not send users.*Before you move home, point home’s record set/);
    expect(status).not.toMatch(/dr failback|Open failback/);
    expect(await story.look('failback shop')).toContain('cannot move home now');
    repair();
    await story.wait(1);
    expect(await story.look('failback shop')).toContain('update it there without raising its count');
    expect(await story.look('plan shop')).toMatch(
      /another image.*without raising its count.*--task-definition FAMILY:REVISION.*Not checked/s,
    );
    await releaseImage(story.world, story.app, 'home', 31);
    expect(await story.ask('failback shop')).not.toContain('another image');
    await releaseImage(story.world, story.app, 'standby', 32);
    const asked_ms = story.now_ms();
    await story.people.attend('approve', 60);
    expect(story.readSlack(asked_ms)).toContain('another image');
    expect(story.readSlack(asked_ms)).not.toMatch(/(home|us-east-2) is ready/i);
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
  });
  expect(failures).toEqual([]);
});

test.each([0.6, 0.9])('a failback does not call home ready if a share of %d of its checks fail', async (share) => {
  const failures = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    await story.run('promote shop');
    await story.begin('home-fails', failApplication('home', { status: 503, share }));
    await story.ask('failback shop');
    await story.attendUntil(({ rounds }) => rounds.length === 2);
    await story.wait(0.3);
    expect(story.readSlack()).toMatch(/us-east-2, where only \d of 10 checks pass.*\n.*Stage 2/);
    expect(story.readSlack()).not.toMatch(/(home|us-east-2) is ready/);
  });
  expect(failures).toEqual([]);
});

test('a home whose health needs the writer fails every check, and is still ready', async () => {
  const config = changeShop(buildShape(['aurora-cluster', 'ecs', 'stop']), (shop) => ({
    ...shop,
    verify: { ...shop.verify, needsWriter: true },
  }));
  const failures = await tellStory(config, async (story) => {
    await story.run('promote shop');
    await story.ask('failback shop');
    await story.attendUntil(({ rounds }) => rounds.length === 2);
    await story.wait(0.3);
    expect(story.readSlack()).toContain('us-east-2.elb.amazonaws.com: failing (HTTP 503)');
    expect(story.readSlack()).toContain('us-east-2 is ready');
  });
  expect(failures).toEqual([]);
});
