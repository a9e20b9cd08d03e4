import { SIDES, type Side } from '../../../core/base/side.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { admitRange, setIngress } from '../../../sandbox/world/seed-protection.ts';
import { type Account, type Break, withShopChange } from './account.ts';

export const WITH_HEADERS = withShopChange(({ verify }) => ({
  verify: { ...verify, headers: { secret: 'shop/muster-headers' } },
}));

/** Closes a listener as CloudFront's guide advises. */
async function demandHeader({ call, elb, shop: { config } }: Account, side: Side): Promise<void> {
  const ListenerArn = config.listener?.arn ?? elb.listenerArn(config.traffic[side].target, 443);
  const Conditions = [
    { Field: 'http-header', HttpHeaderConfig: { HttpHeaderName: 'secret-of', Values: ['secret-of'] } },
  ];
  const Actions = [{ Type: 'forward', TargetGroupArn: config.services[0]?.[side].targetGroupArn }];
  const DefaultActions = [
    { Type: 'fixed-response', FixedResponseConfig: { StatusCode: '403', ContentType: 'text/plain' } },
  ];
  await call(
    'elastic-load-balancing-v2',
    'CreateRule',
    { ListenerArn, Priority: 77, Conditions, Actions },
    config[side],
  );
  await call('elastic-load-balancing-v2', 'ModifyListener', { ListenerArn, DefaultActions }, config[side]);
}

const WAYS_TO_CLOSE: readonly ((account: Account, side: Side) => unknown)[] = [
  demandHeader,
  (account, side) => setIngress(account, account.shop.config, side, 'balancer', [admitRange(443, '192.0.2.0/24')]),
  ({ elb, shop }, side) =>
    Object.assign(elb.findLoadBalancer(shop.config.traffic[side].target) ?? {}, { scheme: 'internal' }),
];

export const CLOSED_BALANCERS: readonly Break[] = [
  [
    'listener',
    'fail: a promote would open the listener in us-west-2 to everyone',
    {
      config: (config) => pageWhileMoving.config?.(config) ?? config,
      plant: (account) => demandHeader(account, 'standby'),
    },
  ],
  ...WAYS_TO_CLOSE.map(
    (close): Break => [
      'health-endpoint',
      'warn: The target group checks /healthz, not /deep, so Muster may miss a failing standby',
      {
        // The copy of `verify` is changed after the target groups were seeded from it.
        config: withShopChange(({ verify }) => ({ verify: { ...verify } })),
        plant: async (account) => {
          Object.assign(account.shop.config.verify, { healthUrl: 'https://shop.example.com/deep' });
          for (const side of SIDES) await close(account, side);
        },
      },
    ],
  ),
];
