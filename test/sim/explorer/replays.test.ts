import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { createInProcessPlayer } from '../../../cli/rehearse/explore-pool.ts';
import { parseRun } from '../../../sandbox/explorer/run.ts';

/** Shrunk runs that once broke a rule, and runs with settings that CI's seeds do not draw. */
const KEPT = JSON.parse(readFileSync(new URL('../once-failed.json', import.meta.url), 'utf8')) as {
  readonly name: string;
  /** The run is about two writers, lost writes or a false "served", so every run of CI plays it. */
  readonly isCore?: true;
  /** The title or row of a unit test that fails without the repair. Without `isCore`, only `.ci/run all` plays the run then. */
  readonly pinnedBy?: { readonly file: string; readonly test: string };
  readonly run: unknown;
}[];

describe('runs that once failed', () => {
  test('every pinnedBy names a test that exists', { tags: 'core' }, () => {
    const pins = KEPT.flatMap(({ pinnedBy }) => pinnedBy ?? []);
    const readTests = (file: string) => readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
    expect(pins.filter((pin) => !readTests(pin.file).includes(`'${pin.test}'`))).toEqual([]);
  });

  for (const { name, isCore, pinnedBy, run } of KEPT)
    test(name, { tags: [...(isCore ? ['core'] : []), ...(pinnedBy ? ['pinned'] : [])] }, async () => {
      const parsed = parseRun(run);
      if (typeof parsed === 'string') throw new Error(parsed);
      const player = createInProcessPlayer({ config: await loadConfigOrExample(), application: 'shop', isOwn: false });
      expect((await player.play(parsed)).failures).toEqual([]);
    });
});
