import { expect, test } from 'vitest';
import { isApprovedByMuster } from '../../../core/operation/armed.ts';
import { breakWriteUrl } from '../../../sandbox/explorer/faults/write-faults.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { setDatabaseStatus } from './faults.ts';
import { waitForEndOrQuestion } from './steps.ts';

const WARNING = 'verify.writeUrl answers HTTP 500, so no move could be verified';

async function play(words: readonly ShapeWord[], tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(buildShape(words), tell)).toEqual([]);
}

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});
  return story.look('readiness shop');
}

test('broken-write-url: an address that already failed proves no outage, until it has passed again', () =>
  play(['aurora', 'ecs', 'record'], async (story) => {
    const { hostAt } = story.app.application;
    breakWriteUrl(story);
    expect(await checkReadiness(story)).toContain(WARNING);
    const repairRds = await story.begin('home-rds-silent');
    await story.wait(3);
    expect(await checkReadiness(story)).toContain(WARNING);
    const dialog = await story.ask('promote shop', { method: 'proposed' });
    expect(dialog).toContain('Muster proposes not to move');
    expect(dialog).toContain('verify.writeUrl already failed while the database was well');
    await story.wait(2);
    expect(story.readSlack()).not.toMatch(/is down|Users are not served/);
    await story.people.attend('decline', 3);
    repairRds();
    story.app.application.hostAt = hostAt;
    await story.wait(2);
    expect(await checkReadiness(story)).not.toContain(WARNING);
  }));

test('an outage that begins just before the hourly write is not taken for a broken address', () =>
  play(['aurora', 'ecs', 'record'], async (story) => {
    await story.begin('home-rds-silent');
    setDatabaseStatus(story, 'home', 'failed');
    expect(await checkReadiness(story)).not.toContain('verify.writeUrl');
    await story.wait(2);
    expect(story.pages.join()).toContain('not served');
  }));

test.each<[readonly ShapeWord[], boolean]>([
  [['replica', 'eks', 'arc', 'name'], true],
  [['no-db', 'fn', 'cdn', 'switch'], true],
  [['aurora', 'asg', 'accelerator', 'both'], true],
  [['aurora', 'ecs', 'record', 'both'], true],
  [['aurora', 'ecs', 'record', 'drill'], false],
])('readiness tries the address of %j: %s', (words, isTried) =>
  play(words, async (story) => {
    breakWriteUrl(story);
    expect((await checkReadiness(story)).includes(WARNING)).toBe(isTried);
  }),
);

test('neither the warning nor the time that approvers would have holds an armed promote', () =>
  play(['aurora', 'ecs', 'stop', 'armed'], async (story) => {
    breakWriteUrl(story);
    expect(await checkReadiness(story)).toContain(WARNING);
    story.setHomeServes(false);
    await story.wait(5);
    await waitForEndOrQuestion(story, 3);
    expect(story.listOperations().map(isApprovedByMuster)).toEqual([true]);
    expect(story.app.writerRegion()).toBe('us-west-2');
  }));
