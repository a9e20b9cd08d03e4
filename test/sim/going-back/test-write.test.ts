import { afterAll, beforeEach, expect, test } from 'vitest';
import { requirePreviousRelease } from '../../released/previous.ts';
import { formatShape } from '../stories/shape.ts';
import { expectReadableLedger } from './readable.ts';
import { removePreviousRelease, tellAcrossReleases } from './releases.ts';

beforeEach(({ skip }) => requirePreviousRelease(skip));
afterAll(removePreviousRelease);

test('the previous release reads a move whose application accepted `test-write`, with the same hash', async () => {
  const file = JSON.parse(formatShape(['aurora', 'ecs', 'stop', 'no-write-url']));
  file.applications.shop.readiness = { leaveOut: [{ check: 'test-write', why: 'no route' }] };

  const tell: Parameters<typeof tellAcrossReleases>[1] = async (story, { replace }) => {
    replace('current');
    const move = await story.run('promote shop');
    expect(move?.ended?.outcome).toBe('succeeded');
    await story.wait(0.2);
    const readHash = async () => /Hash.*/.exec(await story.look(`report ${move?.id}`))?.[0];
    const hash = await readHash();

    replace('previous');
    expect(await readHash()).toBe(hash ?? 'a hash');
    expect(await story.look('status shop details')).toContain('us-west-2');
    await expectReadableLedger(story);
  };
  expect(await tellAcrossReleases(JSON.stringify(file), tell)).toEqual([]);
});
