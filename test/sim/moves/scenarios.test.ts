import { describe, expect, test } from 'vitest';
import { PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { AWS_RUNS, ELSEWHERE, EVERY_RUN } from '../expected-runs.ts';
import { countCalls, getCapacity, overlaps, playRows, type Run } from '../runs.ts';

test('every scenario has an expected run, or a test file of its own', () => {
  const rows = EVERY_RUN.map((row) => row.scenario);
  expect([...rows, ...ELSEWHERE].sort()).toEqual(PROMOTE_SCENARIOS.map((scenario) => scenario.name).sort());
});

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'home-control-plane-lost': (run) => {
    expect(run.result.world.fence).not.toBe('fenced');
    // Two clusters take writes, and yet no user's write reaches the old one once the traffic has moved.
    const { application } = run.world.applications.find(({ name }) => name === 'shop') ?? {};
    const moved_s = run.result.steps.find((step) => step.id === 'switch-traffic')?.endedAt_s ?? 0;
    const zero_ms = Math.min(...overlaps(run).map((span) => span.from_ms)) - moved_s * 1000;
    const late = application?.servedBy('us-east-1').filter((span) => span.to_ms > zero_ms + 2 * moved_s * 1000);
    expect(late).toEqual([]);
  },
  'replication-lag-high': ({ result }) => {
    expect(result.trueLoss_s).toBeGreaterThan(90);
    expect(result.rpo_s).toBeGreaterThan(95);
  },
  'rescue-copy-refused': ({ world, result }) => {
    const told = result.channel.filter(({ text }) => text.includes('aws rds copy-db-cluster-snapshot'));
    // Once, with AWS's reason and the people who were there.
    expect(told).toHaveLength(1);
    expect(told[0]?.text).toMatch(
      /<@U0BO>.*SnapshotQuotaExceeded.*--target-db-cluster-snapshot-identifier muster-rescue-/s,
    );
    expect(world.operation(result.operation ?? '')?.home.rescue?.state).toBe('kept');
  },
  'standby-scaling-silent': (run) => {
    const { world, result } = run;
    const operation = world.operation(result.operation ?? '');
    // Nothing waited for the half hour in which Application Auto Scaling was silent.
    expect(operation?.steps.get('scale-out')).toMatchObject({ outcome: 'done', retryCount: 0 });
    expect(result.rto_s).toBeLessThan(10 * 60);
    expect(operation?.steps.get('verify')?.data).toMatchObject({
      bounds: [expect.stringMatching(/^web/), expect.stringMatching(/^orders/)],
    });
    expect(operation?.notes.map(({ note }) => note.kind)).toContain('scaling-bounds-set');
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 6, orders: 3 });
  },
  'standby-metrics-silent': ({ world, result }) => {
    const operation = world.operation(result.operation ?? '');
    expect(operation?.facts.lag).toMatchObject({ known: false, why: expect.stringContaining('CloudWatch') });
    expect(operation?.facts.notices.join('\n')).not.toMatch(/RDS.*no answer/);
    expect(operation?.ended?.report).toMatchObject({ rpo_s: null });
    expect(operation?.ended?.report?.notes).toContainEqual(expect.stringContaining('CloudWatch alarms'));
  },
  'tasks-wont-start': ({ world, result }) => {
    const operation = world.operation(result.operation ?? '');
    expect(operation?.steps.get('scale-out')?.resumedAt).toBeDefined();
    const counted = world.lambda.logs.filter(({ message }) => message.includes('"OperationStuck":1'));
    expect(counted.length).toBeGreaterThan(1);
    expect(counted[0]?.message).toContain('scale-out');
  },
  'switchover-stuck': (run) => {
    const operation = run.world.operation(run.result.operation ?? '');
    expect(operation?.rounds.map((round) => round.decision?.outcome)).toEqual(['approved', 'approved']);
    expect(countCalls(run, 'FailoverGlobalCluster', 'InvalidGlobalClusterStateFault')).toBeGreaterThan(0);
    expect(countCalls(run, 'FailoverGlobalCluster', 'ok')).toBe(1);
    expect(operation?.notes.map(({ note }) => note.kind)).toContain('failover-waits-for-switchover');
    // Scaled in by the operation, or already set to 0 by the reconciler, which fences a forced move later.
    expect(getCapacity(run, 'us-east-1')['web']).toBeLessThanOrEqual(1);
  },
  detach: ({ world, result }) => {
    const endpoint = world.services.rds.endpointOf('us-west-2', 'shop-usw2') ?? 'none';
    const report = world.operation(result.operation ?? '')?.ended?.report;
    expect(report?.notes.join('\n')).toContain(endpoint);
    expect(result.channel.map((message) => message.text).join('\n')).toContain(endpoint);
  },
  record: (run) => {
    expect(countCalls(run, 'ChangeResourceRecordSets', 'ok')).toBe(1);
    const operation = run.world.operation(run.result.operation ?? '');
    expect(operation?.facts.notices.join()).toMatch(/Route 53.*us-east-1/);
  },
  'flag-endpoint-lost-after-promote': ({ world }) => {
    expect(world.network.faults.host(world.flag.host)).toBe('hang');
    expect(world.environment.regionServes('us-east-1')).toBe(true);
  },
  'plan-changed-after-approval': ({ world, result }) => {
    const rounds = world.operation(result.operation ?? '')?.rounds ?? [];
    expect(rounds.map((round) => round.decision?.outcome)).toEqual(['approved', 'approved']);
    expect(rounds[1]?.why).toMatch(/\d+ s .*\d+ s /);
    expect(rounds[1]?.plan.maxLoss_s).toBeGreaterThan(140);
  },
  'abort-before-no-return': (run) => {
    expect(countCalls(run, 'UpdateService', 'ok')).toBeGreaterThan(4);
    expect(getCapacity(run, 'us-east-1')).toEqual({ web: 6, orders: 3 });
    expect(getCapacity(run, 'us-west-2')).toEqual({ web: 1, orders: 0 });
  },
};

describe('promotes during AWS failures', () => playRows(AWS_RUNS, MORE));
