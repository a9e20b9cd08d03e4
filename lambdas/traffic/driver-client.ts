import { areDialsEqual, formatDials } from '../../core/aws/dials.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { type DriverTraffic, isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { isSameResource } from '../../core/base/resources.ts';
import {
  findSwitchFault,
  findUnhealthyRegion,
  formatLeadsTo,
  leadsOnlyTo,
  type SwitchObserved,
  TRAFFIC_SWITCH_NAME,
  type UnhealthyRegion,
} from '../../core/drivers/switch-state.ts';
import {
  describeUnhealthyEndpoint,
  lacksHealthyTarget,
  listForeignGroups,
  mayFillUnnamedGroups,
} from '../../core/traffic/endpoint-health.ts';
import { readBalancerTargetStates } from '../aws/targets.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { tryCall } from '../base/errors.ts';
import { createSwitchChange, getSwitchStepOptions, isSetStillPending } from '../drivers/switch-change.ts';
import {
  createBlockedSwitchState,
  createPendingSwitchState,
  DONE_SWITCH_STATE,
  type SwitchCheck,
  type SwitchState,
  type TrafficClient,
  type UserMove,
} from './client.ts';
import { createDialChange } from './dial-change.ts';
import { getTrafficDriver } from './drivers.ts';
import { previewWithUnchangedSets } from './preview.ts';

const createWaitingState = (waitReason: string): SwitchState => ({
  isSet: false,
  changes: [],
  detailSuffix: '',
  waitReason,
});

const formatReadFailure = (traffic: DriverTraffic, cause: string): string =>
  `Muster cannot read ${isAtCloudflare(traffic) ? 'the records at Cloudflare' : 'the traffic switch'} (${cause})`;

const TARGETS_TIMEOUT_MS = 3_000;

/** Returns the target groups that make a region unhealthy, as far as its load balancers tell. */
async function listGroupsAtFault(
  app: ApplicationConfig,
  { region, balancerArns }: UnhealthyRegion,
): Promise<readonly string[]> {
  const options = getBestEffortOptions(app, TARGETS_TIMEOUT_MS);
  const result = await tryCall(Promise.all(balancerArns.map((arn) => readBalancerTargetStates(region, options, arn))));
  return (result.ok ? result.value.flat() : []).flatMap(({ groupArn, states }) =>
    lacksHealthyTarget(states) ? groupArn : [],
  );
}

function formatUnhealthyTarget({ standby }: ApplicationConfig, groupArns: readonly string[]): string {
  const { what, fix } = describeUnhealthyEndpoint(standby, groupArns);
  return `${what}. You must ${fix}`;
}

/**
 * Formats the switch's state in the same form as `after`: one region, or both dials. Only a failback records dials, so
 * `app` is reversed in that case.
 */
const formatLike = (after: unknown, seen: SwitchObserved, { home, standby }: ApplicationConfig): string =>
  seen.dials === undefined || after === home || after === standby
    ? formatLeadsTo(seen)
    : formatDials({ home: standby, standby: home }, seen.dials);

/** Creates the traffic client for any strategy that uses a switch driver. */
export function createDriverClient(traffic: DriverTraffic, app: ApplicationConfig): TrafficClient {
  const driver = getTrafficDriver(traffic, app);
  const observeSwitch = () => driver.observe(getSwitchStepOptions(app));
  const isAsPlanned = (observation: SwitchObserved, { dials }: UserMove): boolean =>
    dials ? areDialsEqual(dials, observation.dials) : leadsOnlyTo(observation, app.standby);

  return {
    observe: async (move, progress) => {
      const result = await tryCall(observeSwitch());
      if (!result.ok) {
        const why = formatReadFailure(traffic, result.failure.text);
        return result.failure.kind === 'refused'
          ? createBlockedSwitchState(`${why}: correct that`)
          : createWaitingState(why);
      }

      const observation = result.value;
      if (isAsPlanned(observation, move)) {
        // Muster's own driver counts down from the records' last change, whoever made it.
        if (isAtCloudflare(traffic) && observation.settle_s)
          return { ...DONE_SWITCH_STATE, waitReason: 'Cloudflare’s proxy may still use its old setting' };

        const unhealthy = findUnhealthyRegion(observation, app.standby);
        const detailSuffix = (observation.problems ?? []).map((problem) => `; ${problem}`).join('');
        if (unhealthy === undefined) return { ...DONE_SWITCH_STATE, detailSuffix };
        const waitReason = formatUnhealthyTarget(app, await listGroupsAtFault(app, unhealthy));
        return { ...DONE_SWITCH_STATE, waitReason, isStalled: true };
      }

      const fault = findSwitchFault(observation);
      if (fault !== undefined) return createBlockedSwitchState(fault);
      const change =
        move.dials && observation.dials
          ? createDialChange(move.configuredApp, observation.dials, move.dials, app.standby)
          : createSwitchChange(driver, TRAFFIC_SWITCH_NAME, observation, app);
      return isSetStillPending(progress.getTimeSinceChangeFrom_s(String(change.change.before)))
        ? createWaitingState(`the traffic switch still points to ${formatLeadsTo(observation)}`)
        : createPendingSwitchState(change);
    },

    observeEarlySwitch: async () => createBlockedSwitchState('a switch driver moves no users early'),
    routeHome: () => driver.set({ from: app.standby, to: app.home }, getSwitchStepOptions(app)),
    preview: async (sets, move) => previewWithUnchangedSets(sets, traffic, move),
    readBack: ({ resource, after }, timeout_ms) =>
      isSameResource(resource, { kind: 'switch', name: TRAFFIC_SWITCH_NAME })
        ? driver.observe(getBestEffortOptions(app, timeout_ms)).then((seen) => formatLike(after, seen, app))
        : undefined,

    reversalDetector: {
      subject: 'the traffic switch',
      findReversal: async (move) => {
        const observation = await observeSwitch();
        // A different traffic split is not a reversal while both regions still get users.
        const isStillShared = Boolean(move.dials?.[app.home]) && observation.leadsTo.length > 1;
        return isStillShared || leadsOnlyTo(observation, app.standby)
          ? undefined
          : `the traffic switch points to ${formatLeadsTo(observation)} again`;
      },
    },
    pin: null,
    observeDeferredChanges: null,
  };
}

export const createDriverCheck =
  (traffic: DriverTraffic, app: ApplicationConfig): SwitchCheck =>
  async () => {
    const { observe, check = observe } = getTrafficDriver(traffic, app);
    const result = await tryCall(check(getSwitchStepOptions(app)));
    if (!result.ok) {
      const why = formatReadFailure(traffic, result.failure.text);
      return result.failure.kind === 'refused' ? { why } : { why, isTransient: true };
    }
    const { problems = [] } = result.value;
    if (problems.length > 0) return { why: `The traffic switch has a problem: ${problems.join('; ')}` };
    const unhealthy = findUnhealthyRegion(result.value, app.standby);
    if (unhealthy === undefined || mayFillUnnamedGroups(app, 'standby')) return undefined;
    // Ignore the target groups in which this move starts tasks. Other groups are a transient blocker, because an
    // application that moves at the same time may start theirs.
    const groupArns = listForeignGroups(app, 'standby', await listGroupsAtFault(app, unhealthy));
    return groupArns.length === 0 ? undefined : { why: formatUnhealthyTarget(app, groupArns), isTransient: true };
  };
