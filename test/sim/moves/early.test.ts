import { describe, expect } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { EARLY_RUNS } from '../expected-runs.ts';
import { countCalls, getCapacity, playRows, type Run } from '../runs.ts';

const operationOf = ({ world, result }: Run): Operation => {
  const operation = world.operation(result.operation ?? '');
  if (operation === undefined) throw new Error('the run has no operation');
  return operation;
};
const endOf = (operation: Operation, step: 'promote-database' | 'early-traffic'): number =>
  Date.parse(operation.steps.get(step)?.endedAt ?? '');
const ledAt = (operation: Operation): number =>
  Date.parse(operation.steps.get('early-traffic')?.acts[0]?.at ?? 'never');

const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'traffic-travels-early': (run) => {
    const operation = operationOf(run);
    // Minutes before the writer, and after it was seen on its way.
    expect(endOf(operation, 'promote-database') - ledAt(operation)).toBeGreaterThan(60_000);
    expect(ledAt(operation)).toBeGreaterThan(Date.parse(operation.database?.at ?? '') - 600_000);
    expect(operation.steps.get('switch-traffic')?.outcome).toMatch(/done|adopted/);
  },
  'failover-cancelled-early': (run) => {
    expect(operationOf(run).ended?.why).toMatch(/AWS/);
    expect(countCalls(run, 'DeleteObject', 'ok')).toBe(1);
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 6, orders: 3 });
    const shop = run.world.applications.find(({ name }) => name === 'shop')?.application;
    expect(shop?.write('us-east-1')).toMatchObject({ served: true, writer: 'us-east-1' });
  },
  'died-with-users-led-early': (run) => {
    expect(operationOf(run).home.fenceLifted).toMatchObject({ cause: 'home-writes', restores: true });
    expect(countCalls(run, 'DeleteObject', 'ok')).toBe(1);
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 6, orders: 3 });
  },
  'home-wakes-while-failing-over': (run) => {
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 0, orders: 0 });
    expect(countCalls(run, 'DeleteObject', 'ok')).toBe(0);
    // No user was moved early, and yet home wrote: its silence is no bound for the loss.
    expect(run.result.rpo_s === null || run.result.rpo_s >= (run.result.trueLoss_s ?? 0)).toBe(true);
  },
  'failover-hangs-early': (run) => {
    expect(operationOf(run).steps.get('early-traffic')).toMatchObject({ outcome: 'done', data: { led: true } });
  },
};

describe('traffic moves during a running Aurora failover', () => {
  playRows(EARLY_RUNS, MORE);
});
