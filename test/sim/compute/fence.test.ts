import { describe, expect, test } from 'vitest';
import { parseOperationKind } from '../../../core/base/kinds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { formatPlanLines } from '../../../core/slack/messages/plan-lines.ts';
import { sharedLoadBalancer, withNeighbour } from '../../../sandbox/rehearsal/scenarios/neighbours.ts';
import { FENCE_RUNS } from '../expected-runs.ts';
import { countCalls, getCapacity, playRows, playScenario, type Run } from '../runs.ts';

const HOME = 'us-east-1';
const WEB = { cluster: 'shop', service: 'web' };

const operationOf = ({ world, result }: Run): Operation => {
  const operation = world.operation(result.operation ?? '');
  if (operation === undefined) throw new Error('the run has no operation');
  return operation;
};
const ms = (iso: string | undefined): number => Date.parse(iso ?? '');
/** The last second in which home's tasks served a user's write, Unix milliseconds; 0: none since the operation was drafted. */
function lastWriteAtHome_ms(run: Run): number {
  const shop = run.world.applications.find(({ name }) => name === 'shop')?.application;
  for (let at_ms = run.world.clock.now_ms(); at_ms > ms(operationOf(run).request.draftedAt); at_ms -= 1_000) {
    if (shop?.writeAt(HOME, at_ms)?.served === true) return at_ms;
  }
  return 0;
}
const fenceTold = (run: Run): readonly { fence: string; at_ms: number }[] =>
  run.world
    .ledger()
    .get(run.world.streams.op(operationOf(run).id))
    ?.flatMap(({ event }) =>
      event.type === 'fence-observed' ? [{ fence: event.data.fence, at_ms: ms(event.at) }] : [],
    ) ?? [];

/** The neighbour's users were served at home from the beginning to the end. */
function expectServed({ world }: Run): void {
  const blog = world.applications.find(({ name }) => name === 'blog')?.application;
  const spans = blog?.servedBy(HOME) ?? [];
  const gaps = spans.slice(1).filter(({ from_ms }, index) => from_ms > (spans[index]?.to_ms ?? 0));
  expect(gaps).toEqual([]);
  expect(spans.at(-1)?.to_ms).toBe(world.clock.now_ms());
  expect(blog?.writeAt(HOME, world.clock.now_ms())).toMatchObject({ served: true });
}

const MORE: Readonly<Record<string, (run: Run) => Promise<void> | void>> = {
  'home-wakes-during-failover': (run) => {
    const operation = operationOf(run);
    const back_ms = ms(operation.noReturn?.at) + 120_000;
    const quiet_ms = fenceTold(run).find(({ fence }) => fence !== 'unreachable')?.at_ms ?? Number.POSITIVE_INFINITY;
    expect(quiet_ms).toBeLessThan(back_ms + 75_000);
    expect(quiet_ms).toBeLessThan(ms(operation.ended?.at));
    // Made quiet within a minute of its return, and the failover goes on for another twelve.
    expect(lastWriteAtHome_ms(run)).toBeLessThan(back_ms + 75_000);
    expect(ms(operation.steps.get('promote-database')?.endedAt)).toBeGreaterThan(back_ms + 10 * 60_000);
    expect(getCapacity(run, HOME)).toEqual({ web: 0, orders: 0 });
  },
  'shared-load-balancer': (run) => {
    expect(run.result.steps.find(({ id }) => id === 'fence')?.detail).toMatch(/503/);
    expectServed(run);
    expect(formatPlanLines(operationOf(run)).filter((line) => line.includes('blog'))).toHaveLength(1);
  },
  'shared-cache': (run) => {
    expect(run.world.services.caches.primaryOf('ldgnf-shop')).toBe(HOME);
    const told = /ldgnf-shop stays in us-east-1, where blog writes to it/;
    expect(run.result.steps.find(({ id }) => id === 'promote-caches')?.detail).toMatch(told);
  },
  'fence-confirmed-by-listener': (run) => {
    const step = operationOf(run).steps.get('fence');
    expect(step).toMatchObject({ outcome: 'done', data: { fence: 'closed' } });
    expect(step?.detail).toMatch(/us-east-1 .*503.*web 6/);
    expect(lastWriteAtHome_ms(run)).toBeLessThanOrEqual(ms(step?.endedAt));
    // The last task leaves after its deregistration delay, and not before.
    const fenced = fenceTold(run).find(({ fence }) => fence === 'fenced');
    expect(fenced?.at_ms).toBeGreaterThan(ms(step?.startedAt) + 300_000);
    expect(countCalls(run, 'CreateRule', 'ok')).toBe(1);
  },
  'scheduled-action-lifts-home': async (run) => {
    const told = fenceTold(run).map(({ fence }) => fence);
    // The scheduled action did nothing; the person's change was seen, and undone.
    expect(told.slice(told.indexOf('fenced'))).toEqual(['fenced', 'draining', 'fenced']);
    expect(getCapacity(run, HOME)).toEqual({ web: 0, orders: 0 });
    const { scaling } = run.world.services;
    const { clock, random } = run.world;
    const call = { clock, random, accountId: '111122223333', region: HOME, caller: { name: 'test', region: HOME } };
    const ids = [`service/${WEB.cluster}/${WEB.service}`];
    const shown = (await scaling.service.operations['DescribeScalableTargets']?.(
      { ServiceNamespace: 'ecs', ResourceIds: ids },
      call,
    )) as { ScalableTargets: { MinCapacity: number; SuspendedState: object }[] };
    expect(shown.ScalableTargets[0]).toMatchObject({
      MinCapacity: 0,
      SuspendedState: {
        DynamicScalingInSuspended: true,
        DynamicScalingOutSuspended: true,
        ScheduledScalingSuspended: true,
      },
    });
    // What it was is in the ledger.
    expect(operationOf(run).home.fenceActs[0]?.change.before).toMatchObject({
      min: 4,
      desired: 6,
      max: 24,
      suspended: [],
    });
  },
  'failed-after-no-return-is-fenced': (run) => {
    expect(run.result.world.fence).toBe('fenced');
    expect(getCapacity(run, HOME)).toEqual({ web: 0, orders: 0 });
    expect(fenceTold(run).at(-1)?.fence).toBe('fenced');
  },
  'switchover-stuck-home-healthy': (run) => {
    const { rounds, steps } = operationOf(run);
    const approved_ms = ms(rounds[1]?.decision?.at);
    const called = steps
      .get('promote-database')
      ?.acts.find(({ act }) => act.kind === 'move-writer' && act.method === 'failover');
    // Aurora cancels its switchover and home's database takes writes again, but no task is left there to write.
    const spans = run.world.services.rds.writableSpans().filter(({ clusterId }) => clusterId === 'shop-use1');
    expect(spans.some(({ from_ms, to_ms }) => from_ms > approved_ms && (to_ms ?? Infinity) > from_ms + 1_000)).toBe(
      true,
    );
    expect(lastWriteAtHome_ms(run)).toBeLessThan(approved_ms + 1_000);
    // As it was seen before the try that AWS took: by then its tasks may have drained.
    const { home } = (called?.change?.before ?? {}) as { home?: string };
    expect(['closed', 'fenced']).toContain(home);
    expect(getCapacity(run, HOME)).toMatchObject({ orders: 0 });
  },
  'cancelled-failover-restores-home': (run) => {
    const {
      home: { fenceLifted, restoration: homeRestored },
    } = operationOf(run);
    expect(fenceLifted).toMatchObject({ cause: 'home-writes', restores: true });
    expect(homeRestored?.left).toEqual([]);
    expect(getCapacity(run, HOME)).toEqual({ web: 6, orders: 3 });
    expect([countCalls(run, 'CreateRule', 'ok'), countCalls(run, 'DeleteRule', 'ok')]).toEqual([1, 1]);
    const shop = run.world.applications.find(({ name }) => name === 'shop')?.application;
    expect(shop?.write(HOME)).toMatchObject({ served: true, writer: HOME });
  },
  'unfenced-by-two': (run) => {
    const { world } = run;
    const unfence = world.operation(world.operationIds().findLast((id) => parseOperationKind(id) === 'unfence') ?? '');
    expect(unfence?.ended?.outcome).toBe('succeeded');
    expect(unfence?.rounds.map(({ decision }) => [decision?.outcome, decision?.by])).toEqual([
      ['approved', ['bo', 'ana']],
    ]);
    expect(operationOf(run).home.fenceLifted).toMatchObject({ cause: 'said-so', by: 'bo', restores: true });
    expect(getCapacity(run, HOME)).toEqual({ web: 6, orders: 3 });
    expect([countCalls(run, 'CreateRule', 'ok'), countCalls(run, 'DeleteRule', 'ok')]).toEqual([1, 1]);
  },
};

describe('fencing of the home region', () => {
  playRows(FENCE_RUNS, MORE);
});

test('fencing does not affect another application behind the load balancer’s default rule', async () => {
  const run = await playScenario({ ...sharedLoadBalancer, config: withNeighbour(false) }, '1');
  expect(run.result.steps.find(({ id }) => id === 'fence')?.detail).toMatch(/503/);
  expectServed(run);
});
