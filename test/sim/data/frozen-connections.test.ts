import { expect, test } from 'vitest';
import { getMove, IN_STANDBY, waitForOutcome, waitUntil } from '../exits/failing-call.ts';
import { approve } from '../exits/steps.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const file = JSON.parse(formatShape(['replica', 'lambda']));
// The wait for the connections is longer, and must still lead to no offer of a forced move.
file.applications.shop.database.stuckAfter_minutes = 6;
const FUNCTIONS = parseConfigOrThrow(JSON.stringify(file));

function getMinutesSinceFence(story: Story, at_ms = story.now_ms()): number {
  return (at_ms - Date.parse(getMove(story).steps.get('fence')?.endedAt ?? '')) / 60_000;
}

test('a planned move waits out the connections of stopped functions, with no page and no answer', async () => {
  const brokenRules = await tellStory(FUNCTIONS, async (story) => {
    await story.ask('promote shop');
    await approve(story);
    expect(await waitForOutcome(story, 20)).toBe('succeeded');

    const { facts, noReturn, rounds, steps } = getMove(story);
    expect(getMinutesSinceFence(story, Date.parse(noReturn?.at ?? ''))).toBeGreaterThan(6);
    const down_min = getMinutesSinceFence(story, Date.parse(steps.get('verify')?.endedAt ?? ''));
    expect(down_min * 60).toBeLessThan(facts.expectedDowntime_s[1]);
    await story.wait(3);
    expect([rounds.length, story.readUsers(), story.pages]).toEqual([1, IN_STANDBY, []]);
    expect(story.world.lambda.logs.filter(({ message }) => message.includes('"OperationStuck":1'))).toEqual([]);
    expect(story.readSlack()).toMatch(/To avoid that, first set .idle_session_timeout/);
  });
  expect(brokenRules).toEqual([]);
});

test('a later wave waits for those connections too, with no alarm', async () => {
  const both = JSON.parse(formatShape(['replica', 'lambda'], ['no-db', 'ecs']));
  const config = parseConfigOrThrow(JSON.stringify({ ...both, groups: { all: [['shop'], ['blog']] } }));
  const brokenRules = await tellStory(config, async (story) => {
    await story.ask('promote all');
    await approve(story);
    const listOutcomes = () =>
      [...story.world.ledger().values()]
        .flat()
        .flatMap(({ event }) => (event.type === 'operation-ended' ? event.data.outcome : []));
    await waitUntil(story, () => listOutcomes().length === 2, 25);

    expect(listOutcomes()).toEqual(['succeeded', 'succeeded']);
    expect(story.world.lambda.logs.filter(({ message }) => message.includes('"OperationStuck":1'))).toEqual([]);
    expect(story.pages).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

test('a client that outlasts the stopped functions holds the move, and pages', async () => {
  const brokenRules = await tellStory(FUNCTIONS, async (story) => {
    await story.begin('old-clients');
    await story.ask('promote shop');
    await approve(story);
    await waitUntil(story, () => story.pages.length > 0, 15);

    expect(getMinutesSinceFence(story)).toBeGreaterThan(10);
    expect(getMinutesSinceFence(story)).toBeLessThan(12);
    expect(getMove(story).noReturn).toBeUndefined();
  });
  expect(brokenRules).toEqual([]);
});

test('after a forced move, only a client that outlasts the stopped functions pages', async () => {
  const brokenRules = await tellStory(FUNCTIONS, async (story) => {
    story.setHomeServes(false);
    await story.wait(1);
    await story.run('promote shop');
    const listAlerts = (): string[] => story.pages.filter((page) => page.includes('still uses the old database'));
    story.setHomeServes(true);
    await story.wait(12);
    expect(listAlerts()).toEqual([]);

    await story.begin('old-clients');
    await story.wait(4);
    expect(listAlerts()).toHaveLength(1);
  });
  expect(brokenRules).toEqual([]);
});
