import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { type FlowNode, flattenSteps } from '../../../core/flows/flow.ts';
import { OPERATION_DEFINITIONS } from '../../../core/flows/registry.ts';
import { findServiceStartStep } from '../../../core/plan/capacity/capacity-calls.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import { decideFenceStep, fence } from '../../../lambdas/steps/fence/step.ts';
import { scaleOut } from '../../../lambdas/steps/scale-out/step.ts';
import { switchWorkers } from '../../../lambdas/steps/switch-workers/step.ts';
import { buildPlanAndFacts, buildTestConfig, getShop, HOME, observedService, STANDBY } from '../../core/fixture.ts';
import { textContaining } from '../../core/text-containing.ts';
import { buildFailbackPlanAndFacts, shopHome } from '../../core/way-home.ts';
import { buildStepContext, listActingEvents, listDecidedActs } from './fixture.ts';

/** `orders` is a worker service. */
const working = getShop(
  buildTestConfig((raw) => {
    Object.assign((raw.applications.shop['services'] as object[])[1] ?? {}, { worker: true });
  }),
);
const orders = working.services[1];
if (orders === undefined) throw new Error('the example has one service');
const home = buildFailbackPlanAndFacts({}, working);
const at = (step: 'fence' | 'scale-out' | 'switch-workers', seconds: number, events = {}) =>
  buildStepContext(step, seconds, { from: home, app: shopHome(working), ...events }) as StepContext;
const atHome = (change: object) => known(observedService({ region: HOME, ...change }));
const webUp = atHome({ min: 6, desired: 6, max: 24, running: 6, healthy: 6 });
const idle = atHome({ name: 'orders', min: 0, desired: 0, max: 12, running: 0, healthy: undefined });

test.each(['promote', 'failback'] as const)('a %s never starts worker services before the fence step', (kind) => {
  const flow: readonly FlowNode[] = OPERATION_DEFINITIONS[kind].flow;
  const placeOf = (id: string): number => flow.findIndex((part) => flattenSteps([part]).some((step) => step.id === id));
  expect(placeOf(findServiceStartStep(orders, { kind, database: { method: 'none' } }) ?? '')).toBeGreaterThanOrEqual(
    placeOf('fence'),
  );
});

describe('a failback', () => {
  test('a failback’s scale-out excludes worker services', () => {
    expect(scaleOut.decide([webUp, idle], at('scale-out', 100))).toMatchObject({
      do: 'done',
      detail: textContaining('web 6'),
    });
    const only = { ...working, services: [orders] };
    expect(scaleOut.definition.describe(home.plan, only)).toMatchObject({ applies: false });
    expect(switchWorkers.definition.describe(home.plan, only)).toMatchObject({
      applies: true,
      region: HOME,
      calls: ['application-autoscaling:RegisterScalableTarget', 'ecs:UpdateService'],
      note: 'starts orders',
    });
    expect(switchWorkers.definition.describe(buildPlanAndFacts().plan, only)).toMatchObject({ applies: false });
  });

  const running = { ok: true, value: observedService({ name: 'orders', desired: 0, min: 0, running: 1 }) } as const;
  const seen = { listeners: [], services: [running], workers: [] };
  test('a failback waits up to 15 minutes for the standby’s workers to stop', () => {
    for (const seconds of [116, 230, 990]) {
      expect(decideFenceStep(seen, at('fence', seconds)), `${seconds}`).toMatchObject({ do: 'wait' });
    }
    const silent = { ok: false, failure: { kind: 'silent', text: 'no answer' } } as const;
    expect(decideFenceStep({ ...seen, services: [silent] }, at('fence', 200))).toMatchObject({ do: 'wait' });
    const { operation } = at('fence', 100);
    expect(fence.getTimeLimit_s(working, operation)).toBe(900);
    expect(fence.needsDecisionAtLimit?.(operation)).toBe(true);
    expect(fence.needsDecisionAtLimit?.(buildStepContext('fence', 100).operation)).toBe(false);
  });

  test('a failback starts home’s worker services without waiting for their tasks', () => {
    const first = switchWorkers.decide([{ service: orders, standby: idle }], at('switch-workers', 100));
    expect(listDecidedActs(first)).toEqual([
      {
        kind: 'set-capacity',
        service: { kind: 'ecs', name: 'orders' },
        region: HOME,
        capacity: { min: 3, desired: 3, max: 12 },
      },
    ]);
    const started = atHome({ name: 'orders', min: 3, desired: 3, max: 12, running: 0 });
    const events = listActingEvents('switch-workers', first, 100);
    expect(
      switchWorkers.decide([{ service: orders, standby: started }], at('switch-workers', 101, { events })),
    ).toMatchObject({ do: 'done', outcome: 'done' });
    const unseen = switchWorkers.decide([{ service: orders, standby: unknown('silent') }], at('switch-workers', 100));
    expect(unseen.do).toBe('wait');
  });
});

test('a promote starts worker services during scale-out', () => {
  expect(findServiceStartStep(orders, buildPlanAndFacts().plan)).toBe('scale-out');
  expect(buildPlanAndFacts().plan.to).toBe(STANDBY);
});
