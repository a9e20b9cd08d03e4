import { expect, test } from 'vitest';
import type { Pause } from '../../../../core/operation/folds/pauses.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { RESUMPTION } from '../../../../sandbox/explorer/rules/resumption.ts';
import { MINUTE_MS } from '../../../../sandbox/explorer/stage.ts';
import type { Truth } from '../../../../sandbox/explorer/truth/truth.ts';
import { HOME, STANDBY } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const toTime = (minute: number): string => new Date(minute * MINUTE_MS).toISOString();
const createFault = (what: string, to_min = 2) => ({ what, hinders: [], from_ms: 0, to_ms: to_min * MINUTE_MS });
const RESCUE = {
  plan: { kind: 'promote', from: HOME, to: STANDBY, database: { method: 'failover' } },
  facts: { verdict: 'lost', observedAt: toTime(0) },
  request: { locksSinceRequest: [], terms: { rule: { people: 2, valid_minutes: 30 } } },
  rounds: [{ decision: { outcome: 'approved' } }],
};
const PLANNED = { facts: { ...RESCUE.facts, verdict: 'healthy' } };

test.each([
  { name: 'a rescue must go on, even if its pause is not marked', fails: true },
  {
    name: 'the loss of home is no obstacle',
    faults: [createFault('home-lost', 99), createFault('ecs-fails')],
    fails: true,
  },
  { name: 'the fault must have ended', faults: [createFault('kms-fails', 99)] },
  { name: 'the pause must have met the fault', pause: { at: toTime(4) } },
  { name: 'a refused change waits for people', faults: [createFault('safety-rule')] },
  { name: 'a confirmation waits for people', pause: { cause: 'question' } },
  { name: 'a failed own step waits for people', step: 'own-ready' },
  { name: 'a crashed own step must go on', step: 'own-ready', pause: { endsWith: 'function' }, fails: true },
  { name: 'a lock keeps the pause', move: { request: { ...RESCUE.request, locksSinceRequest: [{}] } } },
  { name: 'an old approval keeps the pause', minute: 24 },
  { name: 'no approval ages after the point of no return', minute: 24, move: { noReturn: {} }, fails: true },
  { name: 'a returned home keeps the pause', isHomeUp: true },
  { name: 'a planned move must go on while users are down', isHomeUp: true, move: PLANNED, fails: true },
  { name: 'a planned move may wait while users are served', isHomeUp: true, move: PLANNED, isDown: false },
])('pause-ends-with-fault: $name', (row) => {
  const { faults = [createFault('ledger-fails')], step = 'scale-out', minute = 10, isDown = true } = row;
  const history = [0, minute].map((one) => ({ at_ms: one * MINUTE_MS, isDownOnAllNames: isDown }) as Truth);
  const stage = { faultSpans: faults, serves: (region: string) => region !== HOME || row.isHomeUp === true };
  const { hooks, failures } = startRule(RESUMPTION['pause-ends-with-fault'], stage, { history });
  const steps = new Map([[step, { step, status: 'paused', pause: { at: toTime(1), ...row.pause } }]]);

  hooks.onSample?.(history[1] as Truth, { ...RESCUE, steps, ...row.move } as unknown as Operation);
  expect(failures).toHaveLength(row.fails ? 1 : 0);
});

test.each([
  { name: 'two minutes of service forbid a resumption', fails: true },
  { name: 'one minute does not', wellSince_min: 4 },
  { name: 'users in the target need the rest of the move', routedTo: STANDBY },
  { name: 'a stalled promotion has never stopped', cause: 'stalled' },
])('resuming-spares-source: $name', ({ wellSince_min = 3, routedTo = HOME, cause, fails }) => {
  const history = [2, 3, 4, 5, 6].map(
    (minute) => ({ at_ms: minute * MINUTE_MS, routedTo, isWell: minute >= wellSince_min && minute <= 5 }) as Truth,
  );
  const notes = [{ at: toTime(5), step: 'promote-database', note: { kind: 'pause-ended' } }];
  const stage = {
    listOperations: () => [{ ...RESCUE, notes } as unknown as Operation],
    pauses: [{ at: toTime(1), cause } as Pause],
  };
  const { hooks, failures, truth } = startRule(RESUMPTION['resuming-spares-source'], stage, { history });

  hooks.onEnd?.(truth, undefined);
  expect(failures).toHaveLength(fails ? 1 : 0);
});
