import { afterEach, expect, test, vi } from 'vitest';
import { areControlsSetToStandby, setControlsToStandby } from '../../../../lambdas/traffic/arc/controls.ts';
import { recordTraffic } from '../../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop } from '../../../core/fixture.ts';
import { answerInTurn, clientError, fakeAws, listCallNames, serverError, timeoutError } from '../../aws.ts';

afterEach(() => vi.restoreAllMocks());

const app = { home: 'us-east-1' };
const regions = ['us-east-1', 'us-west-2', 'eu-west-1', 'ap-northeast-1', 'ap-southeast-2'];
const traffic = {
  ...recordTraffic(getShop().traffic),
  strategy: 'arc' as const,
  controls: { home: 'arn:home', standby: 'arn:standby' },
  endpoints: regions.map((region) => `https://a.route53-recovery-cluster.${region}.amazonaws.com/v1`),
};

test('sets both ARC routing controls in one call outside the home region', async () => {
  const calls = fakeAws({ UpdateRoutingControlStates: {} });
  await setControlsToStandby(app, traffic);
  expect(calls.map(({ region, input }) => [region, input])).toEqual([
    [
      'us-west-2',
      {
        UpdateRoutingControlStateEntries: [
          { RoutingControlArn: 'arn:standby', RoutingControlState: 'On' },
          { RoutingControlArn: 'arn:home', RoutingControlState: 'Off' },
        ],
      },
    ],
  ]);
});

test('tries each ARC endpoint on timeouts, with the home region’s last', async () => {
  const silent = fakeAws({ UpdateRoutingControlStates: timeoutError() });
  await expect(setControlsToStandby(app, traffic)).rejects.toBeDefined();
  expect(listCallNames(silent).map((name) => name.split(' ')[0])).toEqual([...regions.slice(1), 'us-east-1']);
  const refused = fakeAws({ UpdateRoutingControlStates: clientError('ConflictException') });
  await expect(setControlsToStandby(app, traffic)).rejects.toMatchObject({ name: 'ConflictException' });
  expect(refused).toHaveLength(1);
});

test.each([
  ['fails', serverError('EndpointTemporarilyUnavailableException')],
  ['denies the call', clientError('AccessDeniedException')],
  ['throttles', clientError('ThrottlingException')],
])('tries the next ARC endpoint when one %s', async (_, error) => {
  const calls = fakeAws({ UpdateRoutingControlStates: answerInTurn(error, {}) });
  await setControlsToStandby(app, traffic);
  expect(calls.map(({ region }) => region)).toEqual(['us-west-2', 'eu-west-1']);
});

test('routing controls do not count as switched while both are On', async () => {
  fakeAws({ GetRoutingControlState: { RoutingControlState: 'On' } });
  expect(await areControlsSetToStandby(app, traffic)).toBe(false);
});

test('the silent endpoint of a lost region does not hide that the others deny the call', async () => {
  const denial = clientError('AccessDeniedException');
  const calls = fakeAws({ UpdateRoutingControlStates: answerInTurn(denial, denial, denial, denial, timeoutError()) });
  await expect(setControlsToStandby(app, traffic)).rejects.toMatchObject({ name: 'AccessDeniedException' });
  expect(calls).toHaveLength(5);
});

test.each([0, 3])('denials do not hide that endpoint %i has a passing error', async (index) => {
  const answers = regions.map((_, i) => clientError(i === index ? 'ThrottlingException' : 'AccessDeniedException'));
  fakeAws({ UpdateRoutingControlStates: answerInTurn(...answers) });
  await expect(setControlsToStandby(app, traffic)).rejects.toMatchObject({ name: 'ThrottlingException' });
});
