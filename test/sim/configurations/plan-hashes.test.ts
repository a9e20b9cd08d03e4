import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

// Approvals are bound to a plan's hash, so a release that changes one asks people again in the middle of a move.
test('plans without further entrances keep their hashes on a healthy account', async () => {
  const config = buildShape(
    ['aurora', 'ecs', 'stop', 'worker'],
    ['replica', 'asg', 'record'],
    ['no-db', 'ecs', 'arc'],
    ['aurora-cluster', 'ecs', 'record', 'cold'],
  );
  const broken = await tellStory(config, async (story) => {
    for (const line of ['promote shop', 'promote blog', 'promote wiki', 'drill app3']) await story.ask(line);
    const hashes = story.world.applications.map((app) => story.listOperations(app)[0]?.planHash);
    expect(hashes).toMatchInlineSnapshot(`
      [
        "8ffa2ab6dc80a413b0944fb353c5b5a6d3b3e03510cde3988010cd00022304ac",
        "f156f61d1bc8d601c55728a8efb3abfb3285b2a1d4b7d347ec570efec4041f7e",
        "cb23223732d291c48dedf9ef383b514f91345f2e4cb02b7011786f8f192bd735",
        "bd8ae9fd2b9e17df2ad20966c64ed57f09cd943e1beeb5e109346d7512005673",
      ]
    `);
  });
  expect(broken).toEqual([]);
});
