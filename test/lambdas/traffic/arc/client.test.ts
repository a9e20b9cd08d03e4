import { afterEach, expect, test, vi } from 'vitest';
import { toCallFailure } from '../../../../lambdas/base/errors.ts';
import { getSwitchCheck } from '../../../../lambdas/traffic/kinds.ts';
import { recordTraffic } from '../../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop, HOME, STANDBY } from '../../../core/fixture.ts';
import { clientError, type FakeAwsCall, fakeAws, timeoutError } from '../../aws.ts';
import { FIRST_TRY } from '../../steps/switch-change.ts';
import { applyChanges, leaveHome, listBestEffortMarks, returnHome } from '../fixture.ts';

afterEach(() => vi.restoreAllMocks());

const controls = { home: 'arn:east/routingcontrol/home', standby: 'arn:west/routingcontrol/standby' };
const endpoints = [HOME, STANDBY].map((region) => `https://a.route53-recovery-cluster.${region}.amazonaws.com/v1`);
const app = {
  ...getShop(),
  traffic: { ...recordTraffic(getShop().traffic), strategy: 'arc' as const, controls, endpoints },
};
const [away, back] = [leaveHome(app), returnHome(app)];
const change = {
  resource: { kind: 'routing-control', name: controls.standby },
  region: 'global',
  before: 'Off',
  after: 'On',
} as const;

const fakeControls = (home: string, standby: string) =>
  fakeAws({
    GetRoutingControlState: ({ RoutingControlArn }: { RoutingControlArn: string }) => ({
      RoutingControlState: RoutingControlArn === controls.home ? home : standby,
    }),
    UpdateRoutingControlStates: {},
    ListSafetyRules: {},
  });
const update = (region: string, on: string, off: string): FakeAwsCall => ({
  name: 'UpdateRoutingControlStates',
  region,
  input: {
    UpdateRoutingControlStateEntries: [
      { RoutingControlArn: on, RoutingControlState: 'On' },
      { RoutingControlArn: off, RoutingControlState: 'Off' },
    ],
  },
});

test.each([
  ['On', 'Off', false, true],
  ['Off', 'On', true, false],
  ['On', 'On', false, false],
  ['Off', 'Off', false, false],
])(
  'routing controls with home %s and standby %s are complete for a promote: %s, for a failback: %s',
  async (home, standby, isAway, isHome) => {
    fakeControls(home, standby);
    const states = [
      await away.client.observe(away.move, FIRST_TRY),
      await away.client.observeEarlySwitch(away.move),
      await back.client.observe(back.move, FIRST_TRY),
    ];
    expect(states.map(({ isSet, changes }) => [isSet, changes.length])).toEqual(
      [isAway, isAway, isHome].map((isSet) => [isSet, isSet ? 0 : 1]),
    );
  },
);

test('a promote switches the routing controls through an ARC endpoint outside the home region', async () => {
  const calls = fakeControls('On', 'Off');
  const state = await away.client.observe(away.move, FIRST_TRY);
  expect(state.changes).toMatchObject([{ act: { on: controls.standby, off: controls.home }, change }]);
  await applyChanges(state);
  expect(calls.slice(2)).toEqual([update(STANDBY, controls.standby, controls.home)]);
  expect(listBestEffortMarks()).toEqual([true, true, true]);
});

test('routing traffic back home uses an ARC endpoint outside the standby region', async () => {
  const calls = fakeControls('Off', 'On');
  await applyChanges(await back.client.observe(back.move, FIRST_TRY));
  await away.client.routeHome(change);
  expect(calls.slice(2)).toEqual(Array(2).fill(update(HOME, controls.home, controls.standby)));
});

test.each([timeoutError(), clientError('AccessDeniedException')])(
  'unreadable routing controls are reported and left unchanged: %s',
  async (error) => {
    fakeAws({ GetRoutingControlState: error });
    const fault = expect.stringContaining('no endpoint');
    expect(await away.client.observe(away.move, FIRST_TRY)).toMatchObject({ isSet: false, changes: [], fault });
  },
);

test.each([
  ['ConflictException', 44, undefined],
  ['ConflictException', 45, expect.stringContaining('ConflictException')],
  ['AccessDeniedException', 0, expect.stringContaining('AccessDeniedException')],
])('only an ARC conflict is retried, for up to 45 s: %s after %i s', async (code, elapsed_s, told) => {
  fakeControls('On', 'Off');
  const { changes } = await away.client.observe(away.move, FIRST_TRY);
  expect(changes.map((one) => one.explainRefusal?.(toCallFailure(clientError(code)), elapsed_s))).toEqual([told]);
});

test('the pre-move check reads both control panels’ safety rules from us-west-2', async () => {
  const calls = fakeControls('On', 'Off');
  expect(await getSwitchCheck(app)(away.move)).toBeUndefined();
  expect(calls.filter(({ name }) => name === 'ListSafetyRules')).toMatchObject([
    { region: 'us-west-2', input: { ControlPanelArn: 'arn:east' } },
    { region: 'us-west-2', input: { ControlPanelArn: 'arn:west' } },
  ]);
});
