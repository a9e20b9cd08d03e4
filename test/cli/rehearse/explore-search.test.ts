import { afterEach, expect, test, vi } from 'vitest';
import { searchRuns } from '../../../cli/rehearse/explore-search.ts';
import type { RunResult } from '../../../sandbox/explorer/play.ts';
import { PLAIN_ACT } from '../../../sandbox/explorer/run.ts';

afterEach(() => vi.restoreAllMocks());

/** Plays three runs, and is interrupted in the next one. */
async function searchUntilInterrupted(runCount: number, isJson: boolean) {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  vi.spyOn(console, 'error').mockReturnValue();
  const results: RunResult[] = [
    { failures: [], neededExcuses: ['overruled', 'later-fault'] },
    { failures: [{ at_ms: 0, rule: 'heals', detail: 'it is open' }], neededExcuses: ['own-steps'] },
    { failures: [], neededExcuses: ['overruled'] },
  ];
  let interrupt: (signal: NodeJS.Signals) => void;
  const interruption = new Promise<NodeJS.Signals>((resolve) => {
    interrupt = resolve;
  });
  const play = async () => results.shift() ?? new Promise<never>(() => interrupt('SIGINT'));
  const runs = Array.from({ length: runCount }, (_, nth) => ({
    seed: `1-${nth}`,
    setup: { fence: true },
    acts: [PLAIN_ACT],
  }));
  const options = { isJson, shouldShrink: true, onlyRule: undefined, interruption };
  const status = await searchRuns([{ play, close: () => undefined }], runs, options);
  return { status, out: log.mock.calls.join('\n') };
}

test('an interrupted search prints its totals, and counts the excuses of passed runs only', async () => {
  const { status, out } = await searchUntilInterrupted(9, false);
  expect(out).toMatch(/2 {2}overruled\n +0 {2}own-steps.*1 {2}later-fault.*after 3 of 9 runs\.\n2 passed, 1 failed$/s);
  expect(status).toBe(130);
});

test('a search that is interrupted while it shrinks reports the whole failed run', async () => {
  expect(JSON.parse((await searchUntilInterrupted(3, true)).out)).toMatchObject({
    runs: 3,
    failed: [{ seed: '1-1', rule: 'heals', run: { setup: { fence: true } } }],
    excused: { overruled: 2, 'own-steps': 0 },
    interrupted: true,
  });
});
