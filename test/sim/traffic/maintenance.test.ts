import { expect, test } from 'vitest';
import { type RecordSet, summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import { upsertRecords } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { PAGE, showMaintenancePage } from '../../../sandbox/explorer/changes/work-by-hand.ts';
import { recordsOf } from '../../../sandbox/rehearsal/led.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { approve } from '../exits/steps.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { playWithinRules } from '../within-rules.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

const readSets = (story: Story) => recordsOf(story.world, story.app, story.now_ms()) as readonly RecordSet[];
const readTargets = (story: Story): string[] => readSets(story).map((set) => summarizeRecordSet(set).target);

async function showPage(story: Story): Promise<void> {
  await showMaintenancePage(story);
  story.note('people show a maintenance page', 'hand');
  await story.wait(1);
}

test.each([
  ['a maintenance page', buildShape(['aurora', 'ecs', 'record']), true],
  ['a maintenance page on two entrances', withEntrances(1)(buildShape(['no-db', 'ecs', 'record'])), true],
  ['no change by hand', buildShape(['no-db', 'ecs', 'record']), false],
])('a failback brings users home after %s before the promote', (_, config, hasPage) =>
  playWithinRules(config, async (story) => {
    const homeTargets = readTargets(story);
    story.setHomeServes(false);
    await story.wait(1);
    if (hasPage) await showPage(story);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    story.setHomeServes(true);
    await story.wait(2);

    const dialog = await story.ask('failback shop');
    await story.people.attend('approve', 25);
    expect(readTargets(story)).toEqual(homeTargets);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual([expect.stringContaining(`${HOME} ok`)]);
    expect(/This failback sends users to \S+, not back to (\S+)\./.exec(dialog)?.[1]).toBe(
      hasPage ? PAGE.DNSName : undefined,
    );
  }),
);

test.each([true, false])('an abort restores what the promote found, with a maintenance page: %s', (hasPage) => {
  const prefix = `arn:aws:elasticloadbalancing:${STANDBY}:111122223333`;
  const listener = {
    arn: `${prefix}:listener/app/shop-b77/3c1f0f3e8d6b5a49/9a8b7c6d5e4f3a2b`,
    page: true,
    activeTargetGroupArn: `${prefix}:targetgroup/shop/0123456789abcdef`,
  };
  const config = changeShop(buildShape(['aurora', 'ecs', 'record']), (shop) => ({ ...shop, listener }));
  return playWithinRules(config, async (story) => {
    story.setHomeServes(false);
    await story.wait(1);
    if (hasPage) await showPage(story);
    const found = readSets(story);
    story.world.rules.push(({ action }) =>
      action === 'FailoverGlobalCluster'
        ? { kind: 'error', latency_ms: 50, code: 'AccessDenied', status: 403, message: 'denied' }
        : undefined,
    );
    await story.ask('promote shop');
    await approve(story);
    await story.wait(3);
    expect(readTargets(story)).toEqual([story.app.config.traffic.standby.target]);

    story.setHomeServes(true);
    await story.wait(1);
    await story.look('abort shop');
    await story.wait(4);
    expect(readSets(story)).toEqual(found);
  });
});

test('readiness fails once the name leads to a CDN, which a failback would drop', () =>
  playWithinRules(buildShape(['no-db', 'ecs', 'record']), async (story) => {
    const checkReadiness = async (): Promise<string> => {
      await story.world.lambda.invoke(STANDBY, 'muster-readiness', {});
      return story.look('readiness shop');
    };
    expect(await checkReadiness()).not.toMatch(/not ready/i);
    await showPage(story);
    const text = await checkReadiness();
    expect(text).toMatch(/not ready/i);
    expect(text).toContain(PAGE.DNSName);
  }));

test.each([
  ['stop', 'before'],
  ['stop', 'after'],
  ['arc', 'before'],
  ['arc', 'after'],
] as const)('with `%s`, a failback sends no users to a page that became PRIMARY %s the promote', (strategy, when) =>
  playWithinRules(buildShape(['no-db', 'ecs', strategy]), async (story) => {
    const usualSets = readSets(story);
    story.setHomeServes(false);
    await story.wait(1);
    if (when === 'before') await showPage(story);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    if (when === 'after') await showPage(story);
    story.setHomeServes(true);
    await story.wait(2);

    expect(await story.look('failback shop')).toContain('would not send users of shop.example.com (A) to home');

    await upsertRecords(story, usualSets);
    await story.run('failback shop');
    expect(story.readUsers()).toEqual([expect.stringContaining(`${HOME} ok`)]);
  }),
);
