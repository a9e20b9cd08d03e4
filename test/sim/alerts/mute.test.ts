import { expect, test } from 'vitest';
import { isExcusedByMute } from '../../../sandbox/explorer/changes/mutes.ts';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { armApplication } from '../../../sandbox/rehearsal/scenarios/armed.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHOP = buildShape(['aurora', 'ecs', 'stop']);

const takeDown = (story: Story): Promise<() => void> =>
  story.begin('maintenance', failApplication('home', { status: 503 }));

test('an hour of muted maintenance posts an alert, but pages and mentions no one', async () => {
  const broken = await tellStory(SHOP, async (story) => {
    expect(await story.look('mute shop 90m upgrade <!channel>')).not.toContain('Route 53');
    expect(await story.look('mute shop 2h upgrade <!channel>')).toContain('a lost region still pages');
    const end = await takeDown(story);
    await story.wait(60);
    expect(story.readSlack()).toMatch(/shop is down.*Muted by ana until .*: upgrade/s);
    expect(await story.look('status shop')).toContain('Muted by ana');
    end();
    await story.wait(3);
    expect(story.pages).toEqual([]);
    const { config, slack } = story.world;
    expect(JSON.stringify(slack.workspace.messages.ever(config.slack.channel))).not.toMatch(/<@|<!channel|<!subteam/);
  });
  expect(broken).toEqual([]);
});

test('a mute that ends during the outage pages within 2 minutes', async () => {
  const broken = await tellStory(SHOP, async (story) => {
    await story.look('lock shop a freeze');
    await story.look('mute shop 5m upgrade');
    await takeDown(story);
    await story.wait(4.5);
    expect([story.pages, isExcusedByMute(story, story.app)]).toEqual([[], true]);
    await story.wait(2);
    expect(story.pages).toEqual([expect.stringContaining('The mute no longer applies.')]);
    expect(story.readSlack()).toContain('Locked by ana: a freeze.');
    await story.wait(15);
    expect(isExcusedByMute(story, story.app)).toBe(false);
    expect(story.pages.at(-1)).toContain('/dr mute shop 1h REASON');
  });
  expect(broken).toEqual([]);
});

test.each([false, true])('a lost home pages, and the armed move ends the mute (down before: %s)', async (isDown) => {
  const broken = await tellStory(armApplication(SHOP, 'shop'), async (story) => {
    await story.begin('readiness-runs');
    expect(await story.look('mute shop 2h upgrade')).toContain(
      `Route 53 may still send users to ${story.app.config.standby}.`,
    );
    if (isDown) await takeDown(story);
    await story.wait(3);
    expect(story.pages).toEqual([]);
    story.setHomeServes(false);
    await story.wait(2.5);
    expect(story.pages.join()).toContain('A mute never covers a lost region.');
    await story.wait(10);
    expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
    expect(await story.look('mute shop off')).toContain('shop is not muted');
  });
  expect(broken).toEqual([]);
});

test('capacity that is lowered after a promote is posted, and pages only when the mute ends', async () => {
  const broken = await tellStory(buildShape(['no-db', 'eks', 'record']), async (story) => {
    const listPages = () => story.pages.filter((page) => page.includes('lost capacity'));
    await story.ask('promote shop');
    await story.people.attend('approve', 30);
    await story.look('mute shop 5m upgrade');
    await story.begin('tool:argo-cd-standby');
    await story.wait(4);
    expect(story.readSlack()).toMatch(/lost capacity.*Muted by ana/s);
    expect(listPages()).toEqual([]);
    await story.wait(3);
    expect(listPages()).toHaveLength(1);
  });
  expect(broken).toEqual([]);
});
