import { expect } from 'vitest';
import { DATABASE_RUNS } from '../expected-runs.ts';
import { countCalls, getCapacity, playRows, type Run } from '../runs.ts';

const operationOf = ({ world, result }: Run) => world.operation(result.operation ?? '');

/** What a run shows beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'status-of-instances': (run) => {
    expect(operationOf(run)?.facts.notices.join()).toMatch(/backing-up.*storage-optimization.*configuring-log-exports/);
  },
  'stale-reads': (run) => {
    expect(run.result.calls.filter(({ action }) => action === 'SwitchoverGlobalCluster')).toHaveLength(1);
    expect(run.result.steps.map(({ outcome }) => outcome)).not.toContain('unconfirmed');
  },
  'failover-cancelled': (run) => {
    expect(countCalls(run, 'FailoverGlobalCluster', 'ok')).toBe(2);
    const step = operationOf(run)?.steps.get('promote-database');
    // The second call is a person's decision, not Muster's own.
    expect(step?.lastCancellation?.why).toMatch(/us-east-1/);
    expect(step?.resumedAt ?? '').toMatch(/^20/);
  },
  'moved-back-by-hand': ({ world, result }) => {
    const operation = world.operation(result.operation ?? '');
    expect(operation?.steps.get('verify')?.pause?.why).toMatch(/us-east-1 again/);
    const end = result.channel.find(({ ts }) => ts === result.message)?.text ?? '';
    expect(end).toMatch(/Database writer:\*? us-east-1.*Users:\*? us-west-2.*\/dr failback shop/s);
  },
  'failover-hangs': (run) => {
    expect(countCalls(run, 'FailoverGlobalCluster', 'ok')).toBe(1);
    expect(countCalls(run, 'RemoveFromGlobalCluster', 'ok')).toBe(1);
    const rounds = operationOf(run)?.rounds ?? [];
    expect(rounds.map((round) => round.plan.database.method)).toEqual(['failover', 'detach']);
    expect(rounds[1]?.why).toContain('failing-over');
  },
  'failover-hangs-then-ends': (run) => {
    expect(countCalls(run, 'FailoverGlobalCluster', 'ok')).toBe(1);
    expect(countCalls(run, 'RemoveFromGlobalCluster', 'ok')).toBe(0);
    expect(operationOf(run)?.rounds[1]?.decision?.outcome).not.toBe('approved');
  },
  'detached-by-hand': (run) => {
    const operation = operationOf(run);
    const endpoint = run.world.services.rds.endpointOf('us-west-2', 'shop-usw2') ?? 'none';
    expect(operation?.plan).toMatchObject({ forced: true, database: { method: 'adopt' } });
    expect(operation?.ended?.report?.notes.join()).toContain(endpoint);
  },
  'target-not-a-member': (run) => {
    expect(countCalls(run, 'UpdateService', 'ok')).toBe(0);
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 6, orders: 3 });
  },
  'hidden-patches': (run) => {
    expect(countCalls(run, 'FailoverGlobalCluster', 'InvalidGlobalClusterStateFault')).toBeGreaterThan(1);
    expect(operationOf(run)?.rounds[1]?.why).toMatch(/failover/);
  },
  'adopt-then-abort': (run) => {
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 6, orders: 3 });
    const events = [...run.world.ledger().values()].flat().map(({ event }) => event);
    const votes = events.flatMap((event) => (event.type === 'vote' ? [event.data] : []));
    const refused = { choice: 'abort', accepted: false, refusal: 'past-no-return' };
    expect(votes).toContainEqual(expect.objectContaining(refused));
  },
};

playRows(DATABASE_RUNS, MORE);
