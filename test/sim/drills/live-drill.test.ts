import { describe, expect, test } from 'vitest';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { moveBackInTheBake } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { disasterInLiveDrill, liveDrill } from '../../../sandbox/rehearsal/scenarios/live-drill.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { playScenario } from '../runs.ts';

interface Played {
  readonly world: World;
  /** Everything that people could read in Slack, in each of its states: messages, threads, answers, dialogs, files. */
  readonly texts: readonly string[];
}

async function played(scenario: Scenario): Promise<Played> {
  const views = new Set<string>();
  const people: Scenario['people'] = (world, script) => {
    const { workspace } = world.slack;
    workspace.onChange((change) => {
      if (change.kind === 'view') views.add(JSON.stringify(workspace.views.top(change.user)?.content ?? ''));
    });
    return scenario.people(world, script);
  };
  const { world, config } = await playScenario({ ...scenario, people }, '1');
  const said = world.slack.workspace.messages
    .in(config.slack.channel)
    .flatMap(({ revisions, files }) => [
      ...revisions.map(({ text, blocks }) => `${text} ${JSON.stringify(blocks)}`),
      ...files.map(({ content }) => new TextDecoder().decode(content)),
    ]);
  expect(said.length).toBeGreaterThan(30);
  expect(views.size).toBeGreaterThan(5);
  // The receiver shows it for a moment, and does not know yet what it is about.
  const shown = [...views].filter((view) => view !== '""' && !view.includes('"callback_id":"loading"'));
  // The report's files follow the message about the end, without words of their own.
  return { world, texts: [...said.filter((text) => text !== ' []'), ...shown] };
}

const outcomes = (world: World): readonly string[] =>
  world.operationIds().flatMap((id) => {
    const operation = world.operation(id);
    return operation?.request.requestedAt === undefined ? [] : [`${operation.plan.kind} ${operation.ended?.outcome}`];
  });

const SAYS_DRILL = /\bDRILL\b/;

describe('live drills and real moves', () => {
  test('every Slack text of a live drill’s promote and failback says DRILL', async () => {
    const { world, texts } = await played(liveDrill);
    expect(outcomes(world)).toEqual(['promote succeeded', 'failback succeeded']);
    expect(texts.filter((text) => !SAYS_DRILL.test(text))).toEqual([]);
    expect(texts.filter((text) => /\bREAL\b/.test(text))).toEqual([]);
  });

  test('no text of a real move says DRILL', async () => {
    const { world, texts } = await played(moveBackInTheBake);
    expect(outcomes(world)).toEqual(['promote succeeded', 'failback succeeded']);
    expect(texts.filter((text) => SAYS_DRILL.test(text))).toEqual([]);
  });

  test('a live drill can be aborted for a real promote when a region is lost', {
    tags: 'core',
  }, async () => {
    const { world } = await played(disasterInLiveDrill);
    expect(outcomes(world)).toEqual(['promote aborted', 'promote succeeded']);
    const [drill, real] = world.operationIds().flatMap((id) => world.operation(id) ?? []);
    expect([drill?.plan.drill, real?.plan.drill]).toEqual([{ isLive: true }, undefined]);
    expect(real?.plan.forced).toBe(true);
  });
});
