import { buildDialsOfMove, formatDials, OPEN_DIAL_PERCENT } from '../../aws/dials.ts';
import type { KeyProblem } from '../../base/config/schema.ts';
import { SIDES, swapSides } from '../../base/side.ts';
import { ACCELERATOR_API_REGION, formatDialCommand } from '../../drivers/accelerator.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { createDriverRules } from '../driver-rules.ts';
import { describeUnhealthyEndpoint } from '../endpoint-health.ts';
import { NO_NOTICES, type TrafficFacts, type TrafficKind, type TrafficOf } from '../rules.ts';

export type AcceleratorTraffic = TrafficOf<'accelerator'>;

/** 340 s is the TCP idle timeout (Global Accelerator Developer Guide, "How AWS Global Accelerator works"). */
const OPEN_CONNECTIONS_NOTICE = 'Open connections stay in the old region, an idle one for up to 340 s.';

/**
 * The strategy `accelerator` moves users with the traffic dials of two endpoint groups of one Global Accelerator
 * listener.
 */
export const ACCELERATOR_STRATEGY: TrafficKind<AcceleratorTraffic> = {
  apiRegion: ACCELERATOR_API_REGION,
  createRotation: ({ endpointGroups }, { home, standby }) => ({
    serviceName: 'Global Accelerator',
    apiRegion: ACCELERATOR_API_REGION,
    promoteNotice: 'This move opens its traffic dial all the same, and the failback closes it again.',
    leakCause: `a target group of the load balancer in ${home} has no healthy target`,
    planSwitch: (isOut, recordedDials) => ({
      dials: isOut
        ? buildDialsOfMove(standby, home)
        : Object.fromEntries([home, standby].map((region) => [region, recordedDials?.[region] || OPEN_DIAL_PERCENT])),
    }),
    listCommands: (isOut) =>
      isOut
        ? [formatDialCommand(endpointGroups.home, OPEN_DIAL_PERCENT), formatDialCommand(endpointGroups.standby, 0)]
        : [`${formatDialCommand(endpointGroups.standby, OPEN_DIAL_PERCENT)} # or your usual dials`],
  }),
  describeMove: ({ from, to, traffic: { dials = buildDialsOfMove(from, to) } }, namesText) => ({
    region: ACCELERATOR_API_REGION,
    calls: ['globalaccelerator:UpdateEndpointGroup'],
    needs: [{ api: 'switch-driver', name: TRAFFIC_SWITCH_NAME, title: 'the Global Accelerator API' }],
    changeText: `${namesText}: the traffic dial of ${to} to ${dials[to]}, then that of ${from} to ${dials[from]}`,
    needsPin: false,
    adviceBeforeRetry: [`Check the endpoint in ${to} first: Global Accelerator avoids an unhealthy one.`],
  }),
  createRules: (traffic) => ({
    ...createDriverRules(traffic),
    exclusiveResources: SIDES.map((side) => ({
      label: `endpoint group ${traffic.endpointGroups[side]}`,
      path: ['endpointGroups', side],
      value: traffic.endpointGroups[side],
    })),
    configProblems: checkOneListener(traffic),
    propagation_s: 30,
    failbackExtras: {
      planFields: {},
      notices: [OPEN_CONNECTIONS_NOTICE],
      findSettingWarning: (before, regions) =>
        before === formatDials(regions, buildDialsOfMove(regions.standby, regions.home))
          ? undefined
          : `The promote found other traffic dials: ${before}. Muster does not restore them. If you want them back, set them after the failback.`,
    },
    reverseSides: () => ({ ...swapSides(traffic), endpointGroups: swapSides(traffic.endpointGroups) }),
    // Source of the first notice: Global Accelerator Developer Guide, "How failover works for unhealthy endpoints".
    buildNotices: (from, to, facts) => ({
      ...NO_NOTICES,
      warnings: listHealthWarnings(to, facts),
      notices: [
        `A traffic dial is no fence: if one region is unhealthy, Global Accelerator uses the other, even at 0. Users may reach ${to} before its writer, or ${from} if it wakes up before it is fenced.`,
        OPEN_CONNECTIONS_NOTICE,
      ],
    }),
  }),
};

/**
 * Warns if the accelerator finds the standby unhealthy although all its services run. With an idle service it may
 * recover once the move starts that service, so that case is left to readiness.
 */
function listHealthWarnings(to: string, { standbyServices = [], traffic }: TrafficFacts): readonly string[] {
  const isRunning = standbyServices.every((service) => service.known && service.value.running > 0);
  if (!isRunning || !traffic.known || !traffic.value.avoidedRegions?.includes(to)) return [];
  const { what, fix } = describeUnhealthyEndpoint(to, []);
  return [`${what}, so users may not follow. Before you approve, ${fix}.`];
}

function checkOneListener({ endpointGroups: { home, standby } }: AcceleratorTraffic): KeyProblem[] {
  const [homeListener, standbyListener] = [home, standby].map((arn) => arn.split('/endpoint-group/')[0]);
  const fix = `name the standby's endpoint group of home's listener, ${homeListener}: Muster moves one listener`;
  return homeListener === standbyListener ? [] : [{ path: ['endpointGroups', 'standby'], value: standby, fix }];
}
