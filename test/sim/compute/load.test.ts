import { describe, expect, test } from 'vitest';
import { LOAD_RUNS } from '../expected-runs.ts';
import { getCapacity, playListedScenario, playRows, type Run } from '../runs.ts';
import { expectWay, LOAD_WAYS } from '../ways-home.ts';
import { listStreamEvents } from '../world.ts';

const operationOf = ({ world, result }: Run) => world.operation(result.operation ?? '');

function expectTwenty(run: Run): void {
  const operation = operationOf(run);
  expect(operation?.plan.capacity).toEqual([
    { service: 'web', min: 20, desired: 20, max: 24 },
    { service: 'orders', min: 2, desired: 3, max: 12 },
  ]);
  expect(operation?.facts.notices).toContain('web: 20 tasks, the peak of 24 hours (muster.yaml: 6).');
  expect(operation?.steps.get('verify')).toMatchObject({
    outcome: 'done',
    detail: expect.not.stringContaining('starting'),
  });
  expect(getCapacity(run, 'us-west-2')['web']).toBe(20);
  // `scale-out` ends at `enough_percent`, and the rest starts while the writer and the users move.
  const { ecs } = run.world.services;
  const arrivals_s = Object.values(run.result.led).flatMap((answers) =>
    answers.flatMap(({ region, at_s }) => (region === 'us-west-2' ? [at_s] : [])),
  );
  const verify = run.result.steps.find(({ id }) => id === 'verify');
  const zero_ms = Date.parse(operation?.steps.get('verify')?.startedAt ?? '') - (verify?.startedAt_s ?? 0) * 1000;
  const arrived_ms = zero_ms + Math.min(...arrivals_s) * 1000;
  const tasks = ecs.runningTasks('us-west-2', 'shop', 'web');
  expect(arrivals_s).not.toEqual([]);
  expect(tasks.filter(({ started_ms }) => started_ms <= arrived_ms)).toHaveLength(20);
}

describe('a home region that runs more tasks than configured', () =>
  playRows(LOAD_RUNS, {
    'home-grew': expectTwenty,
    'home-grew-slow-approval': expectTwenty,
    'home-grew-quota': (run) => {
      expect(getCapacity(run, 'us-west-2')).toEqual({ web: 17, orders: 3 });
      expect(operationOf(run)?.facts.warnings).toContain('web gets 17 of 20 tasks, capped by the Fargate quota.');
      expect(JSON.stringify(listStreamEvents(run.world, run.world.streams.ready('shop')))).toContain(
        'capped web quota',
      );
    },
  }));

test.each(LOAD_WAYS)('a failback scales home to the increased task count: $scenario', async (way) => {
  const run = await playListedScenario(way.scenario);
  expectWay(way, run);
  const operation = operationOf(run);
  expect(operation?.facts.load?.grown).toMatchObject([{ service: 'web', count: 20 }]);
  expect(getCapacity(run, 'us-east-1')).toEqual({ web: 20, orders: 3 });
  const planned = run.world.calls.findLastIndex(({ action }) => action === 'StartBuild');
  const bounds = run.world.calls
    .slice(0, planned)
    .filter(({ action, region }) => action === 'RegisterScalableTarget' && region === 'us-east-1')
    .findLast(({ input }) => String(input['ResourceId']).endsWith('/web'));
  expect(bounds?.input).toMatchObject({ MinCapacity: 4 });
});
