import type { Side } from '../../../core/base/side.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { sampleLoad } from '../../world/capacity.ts';
import { createDirectReader } from '../../world/kinds/site.ts';
import type { World } from '../../world/world.ts';
import type { Trouble } from '../stage.ts';

/** A service that muster.yaml lacks, in one region. */
interface UnlistedService {
  readonly start: () => void;
  readonly stop: () => void;
}

const TARGETS = ['10.9.0.1', '10.9.0.2'];

/** Forwards `/checkout/*` to a new target group without targets. The simulated users never ask for that path. */
export function addCheckoutRule(world: World, app: RunningApplication, side: Side): UnlistedService {
  const { config, services } = app;
  const { elb } = services;
  const ListenerArn = elb.listenerArn(config.traffic[side].target, 443);
  if (ListenerArn === undefined) throw new Error('there is no load balancer');

  const group = elb.seedTargetGroup({ region: config[side], name: `${app.name}-checkout` });
  createDirectReader(world, app)(config[side], elb.service, 'CreateRule', {
    ListenerArn,
    Priority: 7,
    Conditions: [{ Field: 'path-pattern', PathPatternConfig: { Values: ['/checkout/*'] } }],
    Actions: [{ Type: 'forward', TargetGroupArn: group }],
  });

  return {
    start: () => {
      for (const id of TARGETS) {
        elb.register(group, id);
        elb.settle(group, id);
      }
    },
    stop: () => {
      for (const id of TARGETS) elb.deregister(group, id);
    },
  };
}

/** A team adds a service at home, and forgets the standby and muster.yaml. Readiness runs unless an operation postpones it. */
export const ROUTE_ADDED: Trouble = {
  fits: ({ services }, isOwn) => !isOwn && services.some(({ home }) => home.targetGroupArn !== undefined),
  begin: (stage) => {
    const { app, world } = stage;
    if (!stage.serves(app.config.home)) throw new Error('home is lost');
    addCheckoutRule(world, app, 'home').start();
    return sampleLoad(world);
  },
};
