import type { Action } from '@aws-sdk/client-elastic-load-balancing-v2';
import { describe, expect, test } from 'vitest';
import { toListenerObservation, withForwardAction } from '../../../../lambdas/aws/listener.ts';
import { decideListenerSwitch, switchListener } from '../../../../lambdas/steps/switch-listener/step.ts';
import { buildPlanAndFacts, buildTestConfig, getShop } from '../../../core/fixture.ts';
import { buildStepContext, listActingEvents, listChanges } from '../fixture.ts';

const elb = 'arn:aws:elasticloadbalancing:us-west-2:111122223333';
const listener = { arn: `${elb}:listener/app/shop/0/1`, activeTargetGroupArn: `${elb}:targetgroup/web/1` };
const active = listener.activeTargetGroupArn;
const maintenance = `${elb}:targetgroup/maintenance/2`;
const green = `${elb}:targetgroup/web-green/3`;
const at = (events = {}) => buildStepContext('switch-listener', 101, events);

describe('the default action of a listener', () => {
  const weights = (one: number, two: number): Action => ({
    Type: 'forward',
    ForwardConfig: {
      TargetGroups: [
        { TargetGroupArn: maintenance, Weight: one },
        { TargetGroupArn: active, Weight: two },
      ],
    },
  });
  test.each<[string, Action[], string | undefined]>([
    ['forwards', [{ Type: 'forward', TargetGroupArn: active }], active],
    ['forwards by weight, all to one', [weights(0, 1)], active],
    ['forwards by weight, all to the other', [weights(1, 0)], maintenance],
    ['forwards by weight, to both', [weights(1, 1)], undefined],
    ['answers by itself', [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503' } }], undefined],
    ['redirects', [{ Type: 'redirect', RedirectConfig: { StatusCode: 'HTTP_302', Host: 'x.example.com' } }], undefined],
    ['has nothing', [], undefined],
    [
      'authenticates and forwards, in whatever order it is told',
      [
        { Type: 'forward', Order: 2, TargetGroupArn: active },
        { Type: 'authenticate-cognito', Order: 1 },
      ],
      active,
    ],
  ])('finds the sole target group, if any, of a listener that %s', (_, actions, found) =>
    expect(toListenerObservation(actions).targetGroupArn).toBe(found),
  );
  test('describes a listener’s default action in words, including weights', () => {
    expect(
      toListenerObservation([{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503' } }]).destinationText,
    ).toBe('fixed-response 503');
    expect(toListenerObservation([weights(1, 0)]).destinationText).toContain(`${active} (weight 0)`);
  });
});

describe('switching a listener to forward', () => {
  test('keeps the JWT validation action when replacing the forward action', () => {
    const jwt: Action = {
      Type: 'jwt-validation',
      Order: 1,
      JwtValidationConfig: { JwksEndpoint: 'https://id.example.com/jwks', Issuer: 'https://id.example.com' },
    };
    const was: Action[] = [{ Type: 'forward', Order: 2, TargetGroupArn: maintenance }, jwt];
    expect(withForwardAction(was, active)).toEqual([jwt, { Type: 'forward', Order: 2, TargetGroupArn: active }]);
  });
  test('keeps the alternate blue/green target group in the listener with weight 0', () => {
    const [action] = withForwardAction([{ Type: 'forward', TargetGroupArn: maintenance }], active, [green]);
    expect(action?.ForwardConfig?.TargetGroups).toEqual([
      { TargetGroupArn: active, Weight: 100 },
      { TargetGroupArn: green, Weight: 0 },
    ]);
  });
  test('replaces a maintenance page with a forward action', () => {
    const was: Action[] = [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503' } }];
    expect(withForwardAction(was, active)).toEqual([{ Type: 'forward', TargetGroupArn: active }]);
  });
  test('keeps the OIDC action and reuses its existing client secret', () => {
    const oidc = { Issuer: 'i', AuthorizationEndpoint: 'a', TokenEndpoint: 't', UserInfoEndpoint: 'u', ClientId: 'c' };
    const was: Action[] = [
      { Type: 'authenticate-oidc', Order: 1, AuthenticateOidcConfig: oidc },
      { Type: 'forward', Order: 2, TargetGroupArn: maintenance },
    ];
    expect(withForwardAction(was, active)).toEqual([
      { Type: 'authenticate-oidc', Order: 1, AuthenticateOidcConfig: { ...oidc, UseExistingClientSecret: true } },
      { Type: 'forward', Order: 2, TargetGroupArn: active },
    ]);
  });
  test('applying the forward action twice gives the same result', () => {
    const once = withForwardAction(
      [
        { Type: 'authenticate-cognito', Order: 1 },
        { Type: 'redirect', Order: 2 },
      ],
      active,
    );
    expect(withForwardAction(once, active)).toEqual(once);
  });
});

describe('switch-listener', () => {
  test('switch-listener does not apply when no listener is configured', () => {
    const without = getShop(
      buildTestConfig((raw) => {
        delete raw.applications.shop['listener'];
      }),
    );
    expect(switchListener.definition.describe(buildPlanAndFacts().plan, without)).toEqual({
      applies: false,
      why: expect.any(String),
    });
  });
  const group = { arn: active, alternateArns: [] };
  const seen = (leads: string, targetGroupArn?: string) => ({
    listener: { destinationText: leads, targetGroupArn },
    desiredTargetGroup: group,
  });
  const first = decideListenerSwitch(seen('fixed-response 503'), listener, at());
  test('sets the listener, and records its previous action', () => {
    expect(listChanges(first)).toEqual([
      {
        action: { listenerArn: listener.arn, targetGroup: group },
        act: { kind: 'forward-listener', listener: listener.arn, targetGroup: active },
        change: {
          resource: { kind: 'listener', name: listener.arn },
          region: 'us-west-2',
          before: 'fixed-response 503',
          after: `forward to ${active}`,
        },
      },
    ]);
  });
  test('finishes once the listener forwards to the active target group', () => {
    const there = seen(`forward to ${active}`, active);
    const events = listActingEvents('switch-listener', first, 100);
    expect(decideListenerSwitch(there, listener, at({ events }))).toMatchObject({ do: 'done', outcome: 'done' });
    expect(decideListenerSwitch(there, listener, at())).toMatchObject({ do: 'done', outcome: 'adopted' });
  });
  test('pauses when the listener forwards to another application’s target group', () => {
    const blogs = buildTestConfig().applications['blog']?.services[0]?.standby.targetGroupArn ?? '';
    const led: Action[] = [
      { Type: 'forward', TargetGroupArn: blogs },
      {
        Type: 'forward',
        ForwardConfig: { TargetGroups: [{ TargetGroupArn: maintenance }, { TargetGroupArn: blogs }] },
      },
    ];
    for (const action of led)
      expect(
        decideListenerSwitch({ listener: toListenerObservation([action]), desiredTargetGroup: group }, listener, at()),
      ).toEqual({
        do: 'pause',
        why: expect.stringContaining('blog'),
      });
    const idle = { TargetGroups: [{ TargetGroupArn: maintenance }, { TargetGroupArn: blogs, Weight: 0 }] };
    const unused = toListenerObservation([{ Type: 'forward', ForwardConfig: idle }]);
    expect(decideListenerSwitch({ listener: unused, desiredTargetGroup: group }, listener, at()).do).toBe('change');
  });
  test('forwards to the target group that a blue/green deployment made active', () => {
    const moved = {
      ...seen(`forward to ${active}`, active),
      desiredTargetGroup: { arn: green, alternateArns: [active] },
    };
    const [change] = listChanges(decideListenerSwitch(moved, listener, at()));
    expect(change?.act).toEqual({ kind: 'forward-listener', listener: listener.arn, targetGroup: green });
  });
});
