import { afterEach, expect, test, vi } from 'vitest';
import { formatSkipEffect } from '../../../../core/slack/messages/choices.ts';
import { observeLoadBalancers } from '../../../../lambdas/steps/gate/observe-load-balancers.ts';
import { switchListener } from '../../../../lambdas/steps/switch-listener/step.ts';
import { buildPlanAndFacts, getShop } from '../../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, SILENT } from '../../aws.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

afterEach(() => vi.restoreAllMocks());

const arn = getShop().services[0]?.standby.targetGroupArn ?? '';
const app = { ...getShop(), listener: { arn: 'arn:l', activeTargetGroupArn: arn } };

function observe(DescribeServices: FakeAwsAnswer, states: readonly string[]) {
  fakeAws({
    DescribeServices,
    DescribeListeners: { Listeners: [{ DefaultActions: [{ Type: 'forward', TargetGroupArn: 'arn:page' }] }] },
    DescribeTargetHealth: { TargetHealthDescriptions: states.map((State) => ({ TargetHealth: { State } })) },
  });
  return switchListener.observe(buildObserveContext('switch-listener', 100, { app }).context);
}

test('while ECS is down, the listener opens to the configured group if that has targets', async () => {
  expect((await observe(SILENT, ['unused']))?.desiredTargetGroup).toEqual({ arn, alternateArns: [] });
});

test.each([
  ['the group is empty', SILENT, []],
  ['its targets are leaving', SILENT, ['draining']],
  ['ECS refuses the read', clientError('AccessDeniedException'), ['healthy']],
])('the step does not guess the target group if %s', async (_, answer, states) => {
  await expect(observe(answer, states)).rejects.toThrow();
});

test('Skip says what users would meet', () => {
  const effect = formatSkipEffect({ step: 'switch-listener', pause: undefined }, buildPlanAndFacts('lost').plan, app);
  expect(effect).toContain('may turn them all away');
});

test('after a Skip, the last check before the move no longer excuses the maintenance page', async () => {
  stubNetwork();
  fakeNetwork.resolve = () => ['203.0.113.1'];
  fakeNetwork.ask = () => ({ status: 503 });
  const observeStandby = async (...events: ReturnType<typeof stepDone>[]) => {
    const { operation, now_ms } = buildObserveContext('switch-traffic', 100, { app, events }).context;
    return (await observeLoadBalancers(app, operation, false, now_ms)).regions[app.standby];
  };
  expect(await observeStandby()).toHaveProperty('showsPage');
  expect(await observeStandby(stepDone('switch-listener', 90, 'skipped'))).not.toHaveProperty('showsPage');
});
