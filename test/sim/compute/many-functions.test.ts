import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const HOME = 'us-east-2';
const WORDS: readonly ShapeWord[] = ['no-db', 'table', 'lambda', 'record', 'mapping', 'no-watch'];

/** Builds one wave of applications, each with 30 functions and a mapping. */
function buildFleet(count: number): Config {
  const file = JSON.parse(formatShape(...Array.from({ length: count }, () => WORDS)));
  const names = Object.keys(file.applications);
  for (const [nth, name] of names.entries()) {
    const { services, workers } = file.applications[name];
    for (const [side, letter] of Object.entries({ home: 'a', standby: 'b' })) {
      services[0][side].functions.push(...Array.from({ length: 28 }, (_, index) => `${name}-${index}`));
      workers[0][side].uuid = `${letter}${String(nth).padStart(7, '0')}-6f0e-4d0b-9f57-0a1b2c3d4e5f`;
    }
  }
  return parseConfigOrThrow(JSON.stringify({ ...file, groups: { all: [names] } }));
}

const listRunningAtHome = ({ world }: Story): readonly string[] =>
  Object.values(world.config.applications)
    .flatMap(({ services }) => services.flatMap((service) => (service.kind === 'lambda' ? service.home.functions : [])))
    .filter((name) => world.lambda.find(HOME, name)?.spec.reservedConcurrency !== 0);

test('a returning home with 20 applications of 30 functions is wholly stopped, and no run times out', async () => {
  const brokenRules = await tellStory(buildFleet(20), async (story) => {
    const { world } = story;
    story.setHomeServes(false);
    await story.wait(0.5);
    await story.ask('promote all');
    await story.people.attend('approve', 15);

    story.setHomeServes(true);
    expect(listRunningAtHome(story)).toHaveLength(600);
    await story.wait(4);
    expect(listRunningAtHome(story)).toEqual([]);

    const moves = world.applications.flatMap((app) => story.listOperations(app));
    expect(moves.map(({ home }) => home.fence?.fence)).toEqual(Array(20).fill('fenced'));
    // A stop that was left to the next run is neither a failure nor the work of another tool.
    const events = moves.flatMap(({ id }) => world.ledger().get(world.streams.op(id)) ?? []);
    expect(JSON.stringify(events)).not.toMatch(/hasFailedStop|"kind":"set-back"/);

    const reports = world.lambda.logs.filter(({ functionName }) => functionName === 'muster-reconciler');
    const durations_ms = reports.flatMap(({ message }) => /Duration: (\d+)/.exec(message)?.[1] ?? []).map(Number);
    expect(Math.max(...durations_ms)).toBeGreaterThan(45_000);
    expect(Math.max(...durations_ms)).toBeLessThan(58_000);
  });
  expect(brokenRules).toEqual([]);
}, 300_000);
