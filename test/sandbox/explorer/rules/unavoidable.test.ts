import { expect, test } from 'vitest';
import type { ApprovedMove } from '../../../../sandbox/explorer/rules/excuses.ts';
import type { Scene } from '../../../../sandbox/explorer/rules/rule.ts';
import { UNAVOIDABLE } from '../../../../sandbox/explorer/rules/unavoidable.ts';
import { getShop, HOME, STANDBY } from '../../../core/fixture.ts';

const operation = { id: 'move', plan: { forced: true, from: HOME, to: STANDBY } };
const MOVE = { operation, approved_ms: 10, committed_ms: 20, promised_ms: 100, until_ms: 999 } as ApprovedMove;
const idleAt = (desired: number) => ({ services: getShop().services.map((one) => ({ ...one, idle: { desired } })) });
const SHORTAGE = { faultSpans: [{ what: 'tasks-do-not-start', from_ms: 0, to_ms: 500 }] };
const wakeAt = (at_ms: number) => ({ regionChanges: [{ at_ms, region: HOME, serves: true }] });
const pageAt = (at_ms: number) => ({ unusedAborts: [{ id: 'move', paused_ms: 30, at_ms: 50 }], pagedAt_ms: [at_ms] });

test.each([
  ['a cold standby without capacity', idleAt(0), SHORTAGE, 1, [20, 600]],
  ['no shortage while some users were served', idleAt(0), SHORTAGE, 0.9, []],
  ['no shortage in a warm standby', idleAt(1), SHORTAGE, 1, []],
  ['a home that Muster cannot stop', { services: [] }, wakeAt(30), 1, [30, 110]],
  ['no home that returned before the call', { services: [] }, wakeAt(15), 1, []],
  ['no home with services', {}, wakeAt(30), 1, []],
  ['no home with a listener to close', { services: [], fence: {} }, wakeAt(30), 1, []],
  ['a wait that paged people chose', {}, pageAt(40), 1, [50, 150]],
  ['no wait without a page since the pause', {}, pageAt(25), 1, []],
])('unavoidable harm includes %s', (_, config, stage, failingShare, bounds_ms) => {
  const app = { config: { ...getShop(), ...config } };
  const scene = {
    app,
    history: [{ at_ms: 15, failingShare }],
    stage: { app, faultSpans: [], regionChanges: [], unusedAborts: [], ...stage },
  } as unknown as Scene;
  const spans = Object.values(UNAVOIDABLE).flatMap((excuse) => excuse(scene, [MOVE]));
  expect(spans.flatMap(({ from_ms, to_ms }) => [from_ms, to_ms])).toEqual(bounds_ms);
});
