import { expect, test } from 'vitest';
import { type RecordSet, summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import { upsertRecords } from '../../../sandbox/explorer/move-by-hand.ts';
import { recordsOf } from '../../../sandbox/rehearsal/led.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { playWithinRules } from '../stories/within-rules.ts';

const HOME = 'us-east-2';
const PAGE = { DNSName: 'd111111abcdef8.cloudfront.net', HostedZoneId: 'Z2FDTNDATAQYW2', EvaluateTargetHealth: false };
const PAGE_ADDRESS = '198.51.100.77';

const readSets = (story: Story) => recordsOf(story.world, story.app, story.now_ms()) as readonly RecordSet[];
const readTargets = (story: Story): string[] => readSets(story).map((set) => summarizeRecordSet(set).target);

/** People point every name at a page on CloudFront, which answers 503. */
async function showPage(story: Story): Promise<void> {
  const { application } = story.app;
  const { awsName, hostAt } = application;
  application.awsName = (name, at_ms) =>
    name.startsWith(PAGE.DNSName)
      ? { addresses: [PAGE_ADDRESS], hostedZoneId: PAGE.HostedZoneId, healthy: true }
      : awsName(name, at_ms);
  application.hostAt = (address) =>
    address === PAGE_ADDRESS
      ? { region: 'eu-west-1', respond: () => ({ status: 503, headers: {}, body: new Uint8Array() }) }
      : hostAt(address);
  await upsertRecords(
    story,
    readSets(story).map((set) => ({ ...set, AliasTarget: PAGE })),
  );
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
