import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test.each([
  ['aurora', 'declined'],
  ['replica', 'expired'],
] as const)('home’s %s database stays in sync after a failback’s final approval is %s', async (database, outcome) => {
  const broken = await tellStory(buildShape([database, 'ecs', 'record']), async (story) => {
    story.world.lose('us-east-2');
    await story.wait(2);
    await story.run('promote shop');
    story.world.wake('us-east-2');
    await story.wait(3);
    await story.ask('failback shop');
    await story.attendUntil(({ steps }) => steps.has('scale-out'));
    const prepared_ms = story.now_ms();
    await story.wait(outcome === 'expired' ? 35 : 3);
    await story.people.attend('decline', 5);
    await story.wait(1);
    const shown = story.readSlack(prepared_ms);
    expect(shown).toContain('To postpone it, decline.');
    expect(shown).toContain(`# ${outcome.toUpperCase()}`);
    expect(shown).toContain('The database in us-east-2 stays in sync');
    expect(shown).toContain('Type `/dr failback shop` when it suits you.');
    expect(shown).not.toContain('Do this now');
    if (outcome === 'expired')
      expect(story.pages.filter((page) => page.includes('needs your approval by'))).toEqual([
        expect.stringContaining('This failback can wait'),
      ]);
    expect(await story.look('status shop')).toMatch(/replica .* behind.*once you trust us-east-2 again/s);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    const actions = story.world.calls.filter(({ at_ms }) => at_ms > prepared_ms).map(({ action }) => action);
    expect(actions.filter((action) => /^(Create|Delete)DB/.test(action))).toEqual([]);
  });
  expect(broken).toEqual([]);
});

test('in a partial outage, the promote dialog shows how many checks pass in each region', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    await story.begin('home-fails-60-percent');
    await story.wait(3);
    const counts = /(Why|Health checks):\* \d of 10 checks pass in us-east-2, and 10 of 10 in us-west-2\./;
    // The second check of each dialog draws another count.
    for (let nth = 0; nth < 3; nth += 1) expect(await story.look('promote shop')).not.toContain('plan has changed');
    const dialog = await story.ask('promote shop');
    expect(dialog).toMatch(counts);
    expect(dialog).not.toContain('A switchover needs RDS');
    expect(dialog).toMatch(/roll back first.*Health checks:.*Data loss/s);
    await story.wait(0.5);
    expect(story.readSlack()).toMatch(counts);
  });
  expect(broken).toEqual([]);
});

test('the status names a worker service that a finished promote did not start', async () => {
  const broken = await tellStory(buildShape(['aurora', 'eks', 'stop', 'worker']), async (story) => {
    await story.begin('home-kubernetes-silent');
    await story.begin('home-answers-503');
    await story.wait(2);
    await story.run('promote shop');
    const status = await story.look('status shop');
    expect(status).toMatch(/jobs runs 0 of 2.*stop jobs in us-east-2, and then start it/s);
    expect(status).not.toMatch(/ready to promote|If you promote/);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');
  });
  expect(broken).toEqual([]);
});

test('the status does not suggest /dr put-back once a promote has moved all users', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'record', 'both']), async (story) => {
    await story.run('take-out shop us-west-2');
    await story.wait(2);
    story.world.lose('us-east-2');
    await story.wait(3);
    await story.run('promote shop');
    const status = await story.look('status shop');
    expect(status).toContain('The take-out of us-west-2 matters only after the failback.');
    expect(status).not.toContain('put-back');
  });
  expect(broken).toEqual([]);
});
