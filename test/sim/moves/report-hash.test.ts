import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test('after home has returned, a promote’s report has its new hash, that of its files, and the reason', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    story.setHomeServes(false);
    await story.wait(3);
    await story.run('promote shop');
    await story.wait(0.2);
    const { id = '' } = story.listOperations().at(-1) ?? {};
    const records = story.world.ledger().get(story.world.streams.view(id)) ?? [];
    const { hash = 'none' } =
      records.map(({ event }) => event).find((event) => event.type === 'report-attached')?.data ?? {};
    expect(await story.look(`report ${id}`)).toContain(`Hash \`${hash.slice(0, 12)}\``);

    story.setHomeServes(true);
    await story.wait(3);
    const summary = await story.look(`report ${id}`);
    expect(summary).not.toContain(`Hash \`${hash.slice(0, 12)}\``);
    expect(summary).toContain(`with the hash \`${hash.slice(0, 12)}\`. Since then, the ledger has recorded `);
    expect(summary).toContain('the fence');
    expect(summary).not.toContain('an event of the type');
  });
  expect(brokenRules).toEqual([]);
});
