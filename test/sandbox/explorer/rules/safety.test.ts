import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { SAFETY } from '../../../../sandbox/explorer/rules/safety.ts';
import { OPERATION_ID, requestedPromote, runningPromote } from '../../../core/messages-world.ts';
import { STANDBY, startStandby } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

test.each([
  ['an operation that rolls back need not hold its capacity', 'close', []],
  [
    'a move that goes on must hold its capacity',
    'promote-database',
    [expect.stringContaining('web is back at 1 of 6')],
  ],
] as const)('%s', (_, step, expected) => {
  const streams = requestedPromote().approve().start('scale-out');
  const { hooks, failures, world, truth } = startRule(SAFETY['holds-capacity'], {
    listOperations: () => [streams.operation()],
  });
  streams.append(world.streams.abort(OPERATION_ID), {
    type: 'no-return',
    by: 'muster',
    data: { step, how: 'called', act: { kind: 'unknown', words: '' } },
  });
  Object.assign(world, { ledger: () => streams.records });
  for (const count of [6, 1]) {
    world.services.ecs.setDesired(STANDBY, 'service/shop/web', count);
    hooks.onSample?.(truth, undefined);
  }
  expect(failures).toEqual(expected);
});

test.each([
  ['the standby may keep its capacity after a failback that failed past its point of no return', 'failed', []],
  [
    'the standby must give back its capacity after a successful failback',
    'succeeded',
    [expect.stringContaining('standby: web has the count')],
  ],
])('%s', (_, outcome, expected) => {
  const move = runningPromote().operation();
  const failback = { ...move, plan: { ...move.plan, kind: 'failback' }, ended: { outcome } } as Operation;
  const { hooks, failures, world, app, truth } = startRule(SAFETY['as-it-was'], { listOperations: () => [failback] });
  startStandby(world, app);
  hooks.onEnd?.(truth, undefined);
  expect(failures).toEqual(expected);
});

test.each([
  ['a trouble between the plan and the request excuses a longer downtime', 1_000, []],
  ['a trouble before the plan excuses no longer downtime', -1_000, [expect.stringContaining('were promised')]],
])('%s', (_, afterPlan_ms, expected) => {
  const move = runningPromote({ verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } }).operation();
  const hasTroubleSince = (since_ms: number) => since_ms <= Date.parse(move.facts.observedAt) + afterPlan_ms;
  const { hooks, failures, truth } = startRule(SAFETY['keeps-its-promise'], { hasTroubleSince });
  hooks.onSample?.({ ...truth, isDown: true }, move);
  expect(failures).toEqual(expected);
});

test.each([
  [0, 'lambda', 'Invoke', { FunctionName: 'served' }],
  [0, 'ecs', 'UpdateService', { cluster: 'shop', service: 'orders', desiredCount: 1 }],
  [0, 'ecs', 'UpdateService', { cluster: 'shop', service: 'web', desiredCount: 6 }],
  [1, 'ecs', 'UpdateService', { cluster: 'shop', service: 'web', desiredCount: 1 }],
  [1, 'application-auto-scaling', 'RegisterScalableTarget', { ResourceId: 'service/shop/web', MaxCapacity: 1 }],
])('keeps-capacity has %i failures if web shrinks during %s %s %j', (count, service, action, input) => {
  const { hooks, failures, world, app } = startRule(SAFETY['keeps-capacity'], {
    findOpenOperation: () => undefined,
    findLastMove: () => undefined,
    serves: () => true,
  });
  const region = app.config.home;
  const judge = hooks.onChange?.({ service, action, input, region, caller: { name: 'muster-step', region: STANDBY } });
  world.services.ecs.setDesired(region, 'service/shop/web', 1);
  judge?.();
  expect(failures).toHaveLength(count);
});
