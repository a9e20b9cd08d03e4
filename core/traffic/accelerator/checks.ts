import * as v from 'valibot';
import { SIDES, type Side } from '../../base/side.ts';
import { type CheckContext, type CheckOutcome, checkEach, fail, type ReadinessCheck } from '../../checks/check.ts';
import { findTargetBalancer } from '../../checks/load-balancers.ts';
import { ACCELERATOR_API_REGION, evaluateEndpointGroups } from '../../drivers/accelerator.ts';
import { evaluateTrafficSwitch, TRAFFIC_SWITCH_CHECK } from '../driver-check.ts';
import type { AcceleratorTraffic } from './rules.ts';
import { createAcceleratorRunbook } from './runbook.ts';

const EndpointGroupResponse = v.object({
  EndpointGroup: v.object({
    EndpointGroupRegion: v.string(),
    TrafficDialPercentage: v.optional(v.number()),
    EndpointDescriptions: v.optional(v.array(v.object({ Weight: v.optional(v.number()) }))),
  }),
});

async function checkDials(context: CheckContext, traffic: AcceleratorTraffic): Promise<readonly CheckOutcome[]> {
  const { app, read } = context;
  const readGroup = (side: Side) =>
    read({
      action: 'globalaccelerator:DescribeEndpointGroup',
      region: ACCELERATOR_API_REGION,
      input: { EndpointGroupArn: traffic.endpointGroups[side] },
      schema: EndpointGroupResponse,
      ifMissing: {
        what: `there is no endpoint group ${traffic.endpointGroups[side]}`,
        fix: `correct traffic.endpointGroups.${side} in muster.yaml`,
      },
    });
  const [home, standby] = await Promise.all([readGroup('home'), readGroup('standby')]);
  const observation = evaluateEndpointGroups({ home: home.EndpointGroup, standby: standby.EndpointGroup }, app);
  return evaluateTrafficSwitch(context, observation, (side) =>
    createAcceleratorRunbook(traffic, app, side).commands.join(' && '),
  );
}

/** Global Accelerator reaches an internal load balancer, and Muster does not. */
async function checkReachable(context: CheckContext, side: Side): Promise<readonly CheckOutcome[]> {
  const { target } = context.app.traffic[side];
  if ((await findTargetBalancer(context, side))?.Scheme !== 'internal') return [];
  const what = `${target} is an internal load balancer, so Muster cannot probe ${context.app[side]}`;
  return [fail(`internal ${side}`, what, `write an internet-facing load balancer in traffic.${side}.target`)];
}

const acceleratorCheck: ReadinessCheck = {
  ...TRAFFIC_SWITCH_CHECK,
  run: async (context) => {
    const { traffic } = context.app;
    if (traffic.strategy !== 'accelerator') return [];
    const checks = [() => checkDials(context, traffic), ...SIDES.map((side) => () => checkReachable(context, side))];
    return checkEach(checks, (check) => check());
  },
};

export const ACCELERATOR_CHECKS: readonly ReadinessCheck[] = [acceleratorCheck];
