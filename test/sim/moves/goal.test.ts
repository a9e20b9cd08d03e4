import { describe, expect } from 'vitest';
import { GOAL_RUNS } from '../expected-runs.ts';
import { countCalls, getCapacity, playRows, type Run } from '../runs.ts';

const operationOf = ({ world, result }: Run) => world.operation(result.operation ?? '');
const reportOf = (run: Run): string => operationOf(run)?.ended?.report?.notes.join('\n') ?? '';
const noticesOf = (run: Run): string => operationOf(run)?.facts.notices.join('\n') ?? '';
const stepOf = ({ result }: Run, id: string) => result.steps.find((step) => step.id === id);
const suspended = (run: Run, action: string): readonly unknown[] =>
  run.world.calls
    .filter((call) => call.action === action && call.region === 'us-west-2' && call.outcome === 'ok')
    .flatMap(({ input }) => ('SuspendedState' in input ? [input['SuspendedState']] : []));

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'capacity-set-back': (run) => {
    expect(noticesOf(run)).toContain('nightly-down');
    expect(stepOf(run, 'scale-out')?.outcome).toBe('done');
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 6, orders: 3 });
    expect(reportOf(run)).toContain('nightly-down');
    const orders = run.result.world.services.find((s) => s.region === 'us-west-2' && s.service === 'orders');
    expect(orders?.running).toBe(3);
  },
  'scaling-suspended': (run) => {
    expect(noticesOf(run)).toContain('DynamicScaling');
    const off = { DynamicScalingInSuspended: false, DynamicScalingOutSuspended: false };
    expect(suspended(run, 'RegisterScalableTarget').at(-1)).toMatchObject(off);
  },
  'enough-capacity': (run) => {
    expect(stepOf(run, 'scale-out')?.detail).toMatch(/\d of 6/);
    expect(reportOf(run)).toContain('5 of 6');
  },
  'route-53-api-down-after-change': (run) => {
    expect(countCalls(run, 'ChangeResourceRecordSets', 'ok')).toBe(1);
    // One for each of the plan's two checks, one before the change, one in verify; none while resolvers are waited for.
    expect(run.result.calls.filter((call) => call.action === 'ListResourceRecordSets')).toHaveLength(4);
    expect(operationOf(run)?.steps.get('switch-traffic')?.pause).toBeUndefined();
  },
  'rotating-addresses': (run) => {
    expect(stepOf(run, 'switch-traffic')?.detail).toMatch(/203\.0\.113\.\d+, 203\.0\.113\.\d+/);
  },
  'behind-a-cdn': (run) => {
    expect(stepOf(run, 'switch-traffic')?.detail).toMatch(/192\.0\.2\.\d+, 192\.0\.2\.\d+/);
  },
  'several-names': (run) => {
    expect(countCalls(run, 'ChangeResourceRecordSets', 'ok')).toBe(1);
    const { world } = run;
    for (const name of ['blog.example.com', 'www.blog.example.com']) {
      const { records } = world.route53.resolverAnswer('1.1.1.1', name, 'A', world.clock.now_ms());
      expect(records.map(({ data }) => data)).toEqual([expect.stringMatching(/^203\.0\.113\./)]);
    }
    const detail = stepOf(run, 'switch-traffic')?.detail;
    expect(detail).toMatch(/blog\.example\.com, www\.blog\.example\.com.*203\.0\.113\.\d+/);
  },
};

describe('capacity and traffic verification', () => {
  playRows(GOAL_RUNS, MORE);
});
