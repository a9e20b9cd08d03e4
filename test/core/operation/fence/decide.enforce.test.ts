import { describe, expect, test } from 'vitest';
import { DAEMON_STOP_HINT } from '../../../../core/aws/capacity.ts';
import type { ServiceObserved, WorkerObserved } from '../../../../core/aws/topology.ts';
import type { FenceObservation } from '../../../../core/events/fence.ts';
import { ALL_FENCE_PARTS, decideFence } from '../../../../core/operation/fence/decide.ts';
import { findDecidingOperation, findFenceHolder, isFencing } from '../../../../core/operation/intent.ts';
import { getLatestFenceVerdict, lacksConfirmedFence } from '../../../../core/steps/fence/verdict.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  fenceLiftedAt,
  fenceStepDone,
  noReturnAt,
  operationEnded,
  promoted,
} from '../../../lambdas/reconciler/operations.ts';
import { silent, stepDone, throttled } from '../../../lambdas/steps/fixture.ts';
import { capacityAct, FAILOVER } from '../../acts.ts';
import { eventAt, getShop, HOME, observedService, timeAt } from '../../fixture.ts';

type Seen = FenceObservation['services'][number];
const ok = (change: Partial<ServiceObserved>): Seen => ({
  ok: true,
  value: observedService({ region: HOME, ...change }),
});
const no: Seen = { ok: false, failure: silent };
const stopped = (name: string, running = 0): Seen => ok({ name, min: 0, desired: 0, running });
const awake = ok({ name: 'web', min: 4, desired: 6, max: 24, running: 6 });
const rule = {
  kind: 'eventbridge-rule' as const,
  name: 'nightly',
  home: { name: 'nightly', bus: 'default' },
  standby: { name: 'nightly', bus: 'default' },
};
const cron = (value: WorkerObserved | undefined): FenceObservation['workers'] => [
  { worker: rule, result: value === undefined ? { ok: false, failure: silent } : { ok: true, value } },
];

const decide = (
  services: readonly Seen[],
  workers: FenceObservation['workers'] = [],
  listeners: FenceObservation['listeners'] = [],
) => {
  const { plan } = promoted('unreachable');
  return decideFence({ listeners, services, workers }, { plan, app: getShop(), parts: ALL_FENCE_PARTS });
};

describe('decideFence', () => {
  test('scales a running home service to zero and records its previous capacity', () => {
    const { changes, fence } = decide([awake, stopped('orders')]);
    expect(changes).toMatchObject([
      {
        act: capacityAct('ecs web', 'us-east-1', [0, 0, 24]),
        change: { region: HOME, before: { min: 4, desired: 6, max: 24 }, after: { min: 0, desired: 0, max: 24 } },
      },
    ]);
    expect(fence).toBe('draining');
  });

  test('home counts as fenced only when all desired and running counts are zero', () => {
    expect(decide([stopped('web'), stopped('orders')]).fence).toBe('fenced');
    expect(decide([stopped('web', 1), stopped('orders')]).fence).toBe('draining');
    expect(decide([ok({ name: 'web', min: 0, desired: 6, running: 0 }), stopped('orders')]).fence).toBe('draining');
  });

  test('home does not count as fenced while any service cannot be read', () => {
    expect(decide([no, no]).fence).toBe('unreachable');
    expect(decide([stopped('web'), no]).fence).toBe('unknown');
    expect(decide([{ ok: false, failure: throttled }, stopped('orders')]).fence).toBe('unknown');
    expect(decide([]).fence).toBe('unreachable');
  });

  test('names a daemon service that must be stopped by hand', () => {
    const daemon = ok({ name: 'orders', desired: 3, running: 3, isDaemon: true });
    const { changes, fence, detail } = decide([stopped('web'), daemon]);
    expect([changes, fence]).toEqual([[], 'draining']);
    expect(detail).toContain(`orders 3 (${DAEMON_STOP_HINT})`);
  });

  test('home counts as fenced only after its schedules are disabled', () => {
    const rest = [stopped('web'), stopped('orders')];
    const enabled = decide(rest, cron({ state: 'enabled', awsState: 'ENABLED' }));
    expect(enabled).toMatchObject({ fence: 'draining', changes: [{ action: { part: 'workers', worker: 'nightly' } }] });
    expect(decide(rest, cron(undefined)).fence).toBe('unknown');
    expect(decide(rest, cron({ state: 'changing', awsState: 'Disabling' })).fence).toBe('draining');
    expect(decide(rest, cron({ state: 'disabled', awsState: 'DISABLED' })).fence).toBe('fenced');
  });

  test.each<[string, WorkerObserved | undefined, string]>([
    ['is disabled', { state: 'disabled', awsState: 'DISABLED' }, 'closed'],
    ['is being disabled', { state: 'changing', awsState: 'Disabling' }, 'draining'],
    ['may not be switched', { state: 'enabled', awsState: 'ENABLED', blocker: 'it has another role' }, 'draining'],
    ['cannot be read', undefined, 'draining'],
  ])('home counts as `closed` only when its schedules are off: a schedule that %s', (_, schedule, expected) => {
    const listener = { ok: true, value: { arn: 'listener', isBlocking: true, blocker: undefined } } as const;
    expect(decide([stopped('web', 6), stopped('orders')], cron(schedule), [listener]).fence).toBe(expected);
  });

  test('reports a schedule that the fence is not allowed to disable', () => {
    const state = {
      state: 'enabled' as const,
      awsState: 'ENABLED',
      blocker: 'it has the role a, and muster.yaml says b',
    };
    const kept = decide([stopped('web'), stopped('orders')], cron(state));
    expect(kept).toMatchObject({ changes: [], fence: 'draining' });
    expect(kept.detail).toContain(`nightly (`);
  });
});

describe('fence ownership and state', () => {
  const declined = buildOperation([operationEnded('declined', 500)]);
  const running = buildOperation(
    [...approvedAt(60), fenceStepDone('unreachable', 70), noReturnAt(80)],
    APPROVING_VOTES,
  );

  test('a forced promote’s fence stays unconfirmed until home is observed stopped', () => {
    expect(lacksConfirmedFence(promoted('unreachable'))).toBe(true);
    expect(lacksConfirmedFence(promoted('fenced'))).toBe(false);
    const observed = eventAt(
      { type: 'fence-observed', by: 'muster:reconciler', data: { fence: 'fenced', detail: 'at rest' } },
      900,
    );
    const fenced = promoted('unreachable', [observed]);
    expect(lacksConfirmedFence(fenced)).toBe(false);
    expect(getLatestFenceVerdict(fenced)).toMatchObject({ fence: 'fenced', isFromReconciler: true });
  });

  test('a promote keeps enforcing its fence after home has stopped', () => {
    expect(findFenceHolder([promoted('fenced')])).toBeDefined();
  });

  test('the fence is `unknown` while a worker may still be enabled at home', () => {
    const data = { step: 'switch-workers' as const, outcome: 'unconfirmed' as const, detail: 'nightly in us-east-1' };
    const stranded = eventAt({ type: 'step-done', by: 'step:switch-workers', data }, 90);
    expect(getLatestFenceVerdict(promoted('fenced', [stranded]))).toMatchObject({ fence: 'unknown' });
  });

  test('dates the fence from when both tasks and workers had stopped', () => {
    const findStoppedAt = (workersStopped_s: number, outcome: 'done' | 'not-needed' = 'done') =>
      getLatestFenceVerdict(promoted('fenced', [stepDone('switch-workers', workersStopped_s, outcome)]))?.at;
    expect([findStoppedAt(90), findStoppedAt(65), findStoppedAt(90, 'not-needed')]).toEqual([
      timeAt(90),
      timeAt(70),
      timeAt(70),
    ]);
  });

  test('a running promote owns the fence from its point of no return', () => {
    expect(findFenceHolder([running])).toBe(running);
    expect(
      findFenceHolder([buildOperation([...approvedAt(60), fenceStepDone('draining', 70)], APPROVING_VOTES)]),
    ).toBeUndefined();
  });

  test.each(['failed', 'aborted'] as const)(
    'a promote still owns the fence if it %s after the point of no return',
    (outcome) => {
      const over = buildOperation([...approvedAt(60), noReturnAt(80), operationEnded(outcome, 400)], APPROVING_VOTES);
      expect(findFenceHolder([over])).toBe(over);
      expect(lacksConfirmedFence(over)).toBe(true);
    },
  );

  test('a promote that ended without moving anything owns no fence', () => {
    const refused = { step: 'promote-database' as const, act: FAILOVER, error: 'no' };
    const takenBack = eventAt({ type: 'step-refused', by: 'step:promote-database', data: refused }, 85);
    expect(isFencing(buildOperation([...approvedAt(60), operationEnded('failed', 400)], APPROVING_VOTES))).toBe(false);
    expect(
      isFencing(
        buildOperation([...approvedAt(60), noReturnAt(80), takenBack, operationEnded('failed', 400)], APPROVING_VOTES),
      ),
    ).toBe(false);
  });

  test('a forced promote keeps its fence while later requests are pending or declined', () => {
    const moved = promoted('unreachable');
    expect(findDecidingOperation([declined, moved])).toBe(moved);
    expect(findFenceHolder([declined, moved])).toBe(moved);
    expect(findDecidingOperation([buildOperation(), moved])).toBeUndefined();
    expect(findFenceHolder([buildOperation(), moved])).toBe(moved);
    expect(findFenceHolder([promoted('fenced'), moved])).not.toBe(moved);
  });

  test('the fence ends once a failback starts the home region’s services', () => {
    const moved = promoted('unreachable');
    const back = { ...buildOperation(), plan: { ...moved.plan, from: moved.plan.to, to: moved.plan.from } };
    expect(findFenceHolder([back, moved])).toBe(moved);
    const starts = buildOperation([
      eventAt({ type: 'step-started', by: 'step:scale-out', data: { step: 'scale-out', region: moved.plan.from } }, 60),
    ]);
    expect(findFenceHolder([{ ...starts, plan: back.plan }, moved])).toBeUndefined();
  });

  test('a lifted fence has no owner and causes no warning', () => {
    const over = promoted('unreachable', [fenceLiftedAt(900)]);
    expect(findFenceHolder([over])).toBeUndefined();
    expect(lacksConfirmedFence(over)).toBe(false);
  });
});
