import { afterAll, beforeEach, expect, test } from 'vitest';
import { requirePreviousRelease } from '../../released/previous.ts';
import { getMove, IN_STANDBY, loseHome, waitUntil } from '../exits/failing-call.ts';
import { formatShape } from '../stories/shape.ts';
import { expectReadableLedger } from './readable.ts';
import { removePreviousRelease, tellAcrossReleases } from './releases.ts';

type Tell = Parameters<typeof tellAcrossReleases>[1];

beforeEach(({ skip }) => requirePreviousRelease(skip));
afterAll(removePreviousRelease);

test('the previous release finishes a move that it takes over in the middle of the stop', async () => {
  const brokenRules = await tellAcrossReleases(formatShape(['no-db', 'ecs', 'table']), async (story, { deploy }) => {
    await deploy('current');
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => (steps.get('stop-writes')?.acts.length ?? 0) > 0);

    await deploy('previous', getMove(story).id);
    expect(getMove(story).steps.get('stop-writes')?.status).toBe('running');
    await story.people.attend('approve', 60);
    expect(getMove(story).ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual(IN_STANDBY);
    await story.wait(0.2);
    await expectReadableLedger(story);
  });
  expect(brokenRules).toEqual([]);
});

test('the previous release reads the operations of a `lambda` service with a queue', async () => {
  const text = formatShape(['no-db', 'lambda', 'table', 'queue', 'mapping', 'rule']);
  const tell: Tell = async (story, { replace }) => {
    replace('current');
    await loseHome(story);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    story.setHomeServes(true);
    await story.wait(4);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    await waitUntil(story, () => getMove(story).home.restarted, 5);
    await story.wait(0.2);

    replace('previous');
    await story.world.lambda.invoke(story.world.deployment.region, 'muster-readiness', {});
    const history = await story.look('history shop');
    for (const { id } of story.listOperations()) {
      expect(history).toContain(id);
      expect(await story.look(`report ${id}`)).toContain('Hash');
    }
    expect(await story.look('status shop details')).toContain('us-east-2');
    await expectReadableLedger(story);
  };
  expect(await tellAcrossReleases(text, tell)).toEqual([]);
});
