import { afterEach, expect, test, vi } from 'vitest';
import type { WorkerConfig } from '../../../../core/base/config/schema.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { toWorkerObservation } from '../../../../lambdas/aws/workers.ts';
import { getHomeCallTimeout_ms, switchWorkers } from '../../../../lambdas/steps/switch-workers/step.ts';
import { eventAt, HOME, observedService, STANDBY } from '../../../core/fixture.ts';
import { fakeAws, listCallNames } from '../../aws.ts';
import { listActingEvents, listDecidedActs } from '../fixture.ts';
import { FORCED_PROMOTE } from '../promotion.ts';
import { buildPromotionContext, type History, SHOP } from '../promotion-events.ts';

afterEach(() => vi.restoreAllMocks());

const HOURLY: WorkerConfig = {
  kind: 'schedule',
  name: 'hourly',
  home: { name: 'east', group: 'a', roleName: 'r' },
  standby: { name: 'west', group: 'b', roleName: 'r' },
};
const QUEUE: WorkerConfig = {
  kind: 'event-source-mapping',
  name: 'queue',
  home: { uuid: 'u1' },
  standby: { uuid: 'u2' },
};
const ORDERS = SHOP.services[1] ?? expect.unreachable();

const pair = (worker: WorkerConfig, home: string, standby: string, blocker?: string) => ({
  worker,
  home: { kind: 'seen', value: toWorkerObservation(home) } as const,
  standby: known({ ...toWorkerObservation(standby), ...(blocker === undefined ? {} : { blocker }) }),
});
const IDLE = {
  service: ORDERS,
  standby: known(observedService({ name: 'orders', min: 0, desired: 0, max: 2, running: 0 })),
};
const STARTED = { service: ORDERS, standby: known(observedService({ name: 'orders', min: 3, desired: 3, max: 12 })) };
const MOVED = pair(HOURLY, 'DISABLED', 'ENABLED');
type Seen = Parameters<typeof switchWorkers.decide>[0];

function at(seconds: number, events: History = []) {
  const context = buildPromotionContext(FORCED_PROMOTE, events, seconds);
  return { ...context, state: context.operation.steps.get('switch-workers') };
}
const decide = (seen: Seen, events: History = []) => switchWorkers.decide(seen, at(101, events));
const remember = (seen: Seen) => listActingEvents('switch-workers', decide(seen), 100);

test('tries to disable every home worker before enabling any in the standby', () => {
  const both = [pair(HOURLY, 'ENABLED', 'DISABLED'), pair(QUEUE, 'Enabled', 'Disabled')];
  const stopHourly = { kind: 'disable-worker', region: HOME, place: 'a/east' };
  const stopQueue = { kind: 'disable-worker', region: HOME, place: 'u1' };
  expect(listDecidedActs(decide(both))).toMatchObject([stopHourly, stopQueue]);
  expect(listDecidedActs(decide(both, remember(both.slice(0, 1))))).toMatchObject([stopQueue]);
  expect(listDecidedActs(decide(both, remember(both)))).toMatchObject([
    { kind: 'enable-worker', region: STANDBY, place: 'b/west' },
    { kind: 'enable-worker', region: STANDBY, place: 'u2' },
    stopHourly,
    stopQueue,
  ]);
});

test('starts scheduled workers and worker services in parallel', () => {
  const listKinds = (seen: Seen) => listDecidedActs(decide(seen)).map(({ kind }) => kind);
  expect(listKinds([pair(HOURLY, 'DISABLED', 'DISABLED'), IDLE])).toEqual(['enable-worker', 'set-capacity']);
  expect(listKinds([pair(QUEUE, 'Disabled', 'Enabling'), IDLE])).toEqual(['set-capacity']);
});

test.each<[string, Seen, Seen, object]>([
  ['waits for a worker', [pair(QUEUE, 'Disabled', 'Enabling'), STARTED], [], { do: 'wait' }],
  ['waits for a service', [MOVED, { service: ORDERS, standby: unknown('silent') }], [], { do: 'wait' }],
  [
    'ends as `adopted` when workers and services already run',
    [MOVED, STARTED],
    [],
    { outcome: 'adopted', detail: 'hourly enabled in us-west-2, disabled in us-east-1; orders started in us-west-2' },
  ],
  ['is done if it started a service', [MOVED, STARTED], [IDLE], { outcome: 'done' }],
  [
    'ends as `adopted` when its only service already runs',
    [STARTED],
    [],
    { outcome: 'adopted', detail: 'orders started in us-west-2' },
  ],
  ['is done if it enabled a worker', [MOVED, STARTED], [pair(HOURLY, 'DISABLED', 'DISABLED')], { outcome: 'done' }],
  [
    'is unconfirmed if a worker may run twice',
    [pair(HOURLY, 'ENABLED', 'ENABLED'), STARTED],
    [pair(HOURLY, 'ENABLED', 'ENABLED')],
    {
      outcome: 'unconfirmed',
      detail: expect.not.stringContaining('NOT WORKING'),
      data: { stranded: [{ worker: 'hourly', why: 'ENABLED' }], idle: [] },
    },
  ],
  [
    'does not call a blocked worker enabled',
    [MOVED, pair(QUEUE, 'Disabled', 'Disabled', 'no role')],
    [],
    { outcome: 'unconfirmed', detail: 'hourly enabled in us-west-2; NOT WORKING in us-west-2: queue (no role)' },
  ],
])('switch-workers %s', (_, seen, earlier, expected) => {
  expect(decide(seen, earlier.length === 0 ? [] : remember(earlier))).toMatchObject(expected);
});

test('calls home after the time limit only if it has answered before', () => {
  const [atHome, inStandby] = [remember([pair(HOURLY, 'ENABLED', 'ENABLED')]), remember([IDLE])];
  const fence = eventAt({ type: 'fence-observed', by: 'x', data: { fence: 'unknown', detail: '' } }, 90);
  const contexts = [at(102.9), at(103), at(104, inStandby), at(104, [fence]), at(104, [...atHome, ...inStandby])];
  expect(contexts.map(getHomeCallTimeout_ms)).toEqual([500, 0, 0, 0, 1_000]);
});

test('a worker service is started in the standby', async () => {
  const calls = fakeAws({ RegisterScalableTarget: {}, UpdateService: {} });
  const decision = decide([IDLE]);
  for (const { action } of decision.do === 'change' ? decision.changes : [])
    await switchWorkers.perform(action, at(101));
  expect(listCallNames(calls)).toEqual(['us-west-2 RegisterScalableTarget', 'us-west-2 UpdateService']);
});

test('the move continues after switch-workers has run for two minutes', () => {
  expect([switchWorkers.getTimeLimit_s(SHOP, at(100).operation), switchWorkers.atLimit]).toEqual([120, 'go-on']);
});
