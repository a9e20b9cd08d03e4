import { expect, test } from 'vitest';
import { mayRequestsStillRun } from '../../../../core/operation/fence/last-requests.ts';
import type { Operation } from '../../../../core/operation/operation.ts';

const NOW_MS = Date.parse('2026-11-20T03:06:00Z');
const ago = (seconds: number) => new Date(NOW_MS - seconds * 1000).toISOString();
const stop = (kind: string, name: string) => ({
  at: ago(70),
  change: { region: 'us-east-1', resource: { kind, name } },
});
const failed = (...unstopped: string[]) => ({
  at: ago(60),
  hasFailedStop: true,
  ...(unstopped.length > 0 && { unstopped }),
});

test.each([
  ['no stop has failed', { fence: { at: ago(1) } }, false],
  ['the stop of a listener has failed', { fence: failed() }, true],
  ['the stop of a service has failed', { fence: failed('web', 'order-placed') }, true],
  ['only the stop of a rule has failed', { fence: failed('order-placed') }, false],
  ['a failed stop has just been seen to work', { previousFence: failed('web'), fence: { at: ago(9) } }, true],
  ['a failed stop was seen to work 10 s ago', { previousFence: failed('web'), fence: { at: ago(10) } }, false],
])('whether requests may still run a minute after the first try, if %s', (_, states, expected) => {
  const fenceActs = [stop('ecs', 'web'), stop('eventbridge-rule', 'order-placed')];
  const operation = { plan: { from: 'us-east-1' }, steps: new Map(), home: { fenceActs, ...states } };
  expect(mayRequestsStillRun(operation as unknown as Operation, NOW_MS)).toBe(expected);
});
