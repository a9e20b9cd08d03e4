import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { findFailingTarget } from '../../../../lambdas/steps/switch-traffic/failing-target.ts';
import { PUT_FLAG } from '../../../core/acts.ts';
import { eventAt, getShop } from '../../../core/fixture.ts';
import type { Timed } from '../../../core/operation/rounds-fixture.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { stepActing, stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

interface Situation {
  readonly app?: ReturnType<typeof getShop>;
  readonly events?: readonly Timed[];
  readonly isSwitchSet?: boolean;
  readonly homeStatus?: number;
  readonly standbyStatus?: number;
}

const step = 'switch-traffic';
const APP = { ...getShop(), database: { kind: 'none' } } as const;
const STANDBY_IP = '203.0.113.1';
const WAITED = eventAt({ type: 'step-looked', by: 'muster', data: { step, says: '', waitsFor: 'route53-api' } }, 110);
const TRIED = stepActing(step, { kind: 'point-names' } as Act, 105, undefined, true);
const ACCEPTED = eventAt(
  { type: 'step-noted', by: 'muster', data: { step, note: { kind: 'record-change-accepted', change: '/change/C1' } } },
  106,
);

beforeEach(() => void stubNetwork());
afterEach(() => vi.restoreAllMocks());

/** By default, the step has waited for Route 53, home has recovered, and the standby fails. */
function findReason({
  app = APP,
  events = [WAITED],
  isSwitchSet = false,
  homeStatus = 200,
  standbyStatus = 503,
}: Situation): Promise<string | undefined> {
  fakeNetwork.resolve = (_, name) => [name === app.traffic.standby.target ? STANDBY_IP : '192.0.2.1'];
  fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY_IP ? standbyStatus : homeStatus });
  return findFailingTarget(buildObserveContext(step, 900, { app, events }).context, isSwitchSet);
}

test.each<[string, Situation]>([
  ['a wait for Route 53', {}],
  ['a change that Route 53 failed', { events: [TRIED, WAITED] }],
  [
    'a wait, with a table that both regions write',
    { app: { ...APP, data: [{ kind: 'dynamodb-table', name: 'carts', writes: 'any-region' }] } },
  ],
])('users stay in a healthy home if the standby fails after %s', async (_, situation) => {
  expect(await findReason(situation)).toContain('us-west-2 fails them');
});

test.each<[string, Situation]>([
  ['the standby is healthy', { standbyStatus: 200 }],
  ['home fails too', { homeStatus: 503 }],
  ['the step has not waited', { events: [] }],
  ['people have skipped the gate', { events: [stepDone('preflight', 70, 'skipped'), WAITED] }],
  ['the database moves', { app: getShop() }],
  [
    'only one region may write a table',
    { app: { ...APP, data: [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' }] } },
  ],
  ['the records show the change', { events: [TRIED, WAITED], isSwitchSet: true }],
  ['Route 53 has accepted the change', { events: [TRIED, ACCEPTED, WAITED] }],
  ['another irreversible call was made', { events: [TRIED, stepActing(step, PUT_FLAG, 106, undefined, true), WAITED] }],
])('users move if %s', async (_, situation) => {
  expect(await findReason(situation)).toBeUndefined();
});
