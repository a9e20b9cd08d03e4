import { describe, expect } from 'vitest';
import { LOSS_RUNS } from '../expected-runs.ts';
import { playRows, type Run } from '../runs.ts';

const reportOf = ({ world, result }: Run) => world.operation(result.operation ?? '')?.ended?.report;
const rounds = ({ world, result }: Run): number => world.operation(result.operation ?? '')?.rounds.length ?? 0;

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'slow-approval': (run) => {
    expect(rounds(run)).toBe(1);
    // Ten minutes of thinking are not in it: the draft was made less than four minutes after home had died.
    expect(run.result.rpo_s).toBeLessThan(300);
  },
  'home-flickers': (run) => {
    expect(rounds(run)).toBe(2);
    expect(run.world.operation(run.result.operation ?? '')?.rounds[1]?.why).toMatch(/\d+ s /);
  },
  'home-fenced': (run) => {
    expect(run.result.rpo_s).not.toBeNull();
  },
  'global-writer-endpoint': (run) => {
    expect(run.result.rpo_s).toBeNull();
    expect(reportOf(run)).toMatchObject({ isUnbounded: true });
  },
  'write-forwarding': (run) => {
    expect(run.result.rpo_s).toBeNull();
    expect(run.world.operation(run.result.operation ?? '')?.facts.writesAcross).toEqual(expect.any(String));
  },
  'home-wakes-mid-move': (run) => {
    // Fixed at its first silence, the bound would have been a tenth of what was lost.
    expect(run.result.trueLoss_s).toBeGreaterThan(200);
    expect(run.result.rpo_s).toBeNull();
  },
  'home-flickers-mid-move': (run) => {
    const operation = run.world.operation(run.result.operation ?? '');
    expect(operation?.home.answeredAt).toBeDefined();
    expect(run.result.trueLoss_s).toBeGreaterThan(60);
    expect(run.result.rpo_s).toBeNull();
  },
};

describe('reported data loss', () => playRows(LOSS_RUNS, MORE));
