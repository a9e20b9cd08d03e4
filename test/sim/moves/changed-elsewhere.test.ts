import { describe, expect } from 'vitest';
import { CHANGED_RUNS } from '../expected-runs.ts';
import { playRows, type Run } from '../runs.ts';

const stepOf = ({ result }: Run, id: string) => result.steps.find((step) => step.id === id);

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'blue-green-deployed': (run) => {
    expect(stepOf(run, 'scale-out')?.detail).toMatch(/web(: 6 of)? 6 running/);
    expect(stepOf(run, 'switch-listener')?.detail).toContain('targetgroup/shop-web-green/');
  },
  'service-deleted': (run) => {
    const operation = run.world.operation(run.result.operation ?? '');
    expect(operation?.plan.without).toEqual(['orders']);
    expect(operation?.steps.get('scale-out')?.pause).toBeUndefined();
    expect(stepOf(run, 'scale-out')?.detail).not.toContain('orders');
  },
  'weighted-group': (run) => {
    expect(run.world.services.groups.runningInstances('us-west-2', 'shop-web')).toHaveLength(3);
    expect(stepOf(run, 'scale-out')?.detail).toMatch(/web(: 6 of)? 6 running/);
  },
};

describe('resources that other tools have changed', () => playRows(CHANGED_RUNS, MORE));
