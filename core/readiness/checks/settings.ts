import { parseLoadBalancerRegion } from '../../base/config/regions.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { normalizeHostName } from '../../base/host-names.ts';
import { mayDeleteDatabase, mayMove } from '../../base/mode.ts';
import {
  addPlace,
  checkEach,
  checkEachSide,
  fail,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { readPair } from '../../checks/comparison.ts';
import { getEntranceKey } from '../../checks/file-terms.ts';
import { checkHasLoadBalancer } from '../../checks/listeners.ts';
import { findTargetBalancer, readAppBalancers } from '../../checks/load-balancers.ts';
import { getDatabaseRules } from '../../data/kinds.ts';
import { getTrafficRules } from '../../traffic/kinds.ts';
import { readTrafficRecords } from '../../traffic/read-records.ts';
import { ROUTING_CHECK } from '../../traffic/record-sets-check.ts';

const TARGETS_CHECK = {
  id: 'targets',
  title: 'The target groups and load balancers that muster.yaml names',
  why: 'Without a target group behind a load balancer, users reach nothing, and the service never counts as up.',
} as const;

/**
 * Checks that each traffic target exists. A missing load balancer is only a warning, because it may be in another
 * account.
 */
export const targetBalancersCheck: ReadinessCheck = {
  ...TARGETS_CHECK,
  run: (context) =>
    checkEachSide(async (side) => {
      const { target } = context.app.traffic[side];
      if (parseLoadBalancerRegion(normalizeHostName(target)) === undefined) return [];
      if ((await findTargetBalancer(context, side)) !== undefined) return PASS;
      const fix = `fix ${getEntranceKey(context)}.${side}.target in muster.yaml, unless it is a Classic Load Balancer or in another account`;
      return warn(`absent ${target}`, `there is no load balancer ${target} in the application’s account`, fix);
    }),
};

/** Checks that an entrance's two targets lead to the same service. With several entrances, they are easily exchanged. */
export const targetPairCheck: ReadinessCheck = {
  ...TARGETS_CHECK,
  why: 'After a move, the users of this name would reach another service.',
  run: async (context) => {
    if (context.wholeTraffic === undefined) return [];
    const { services, traffic } = context.app;
    const {
      home: [homeTarget, ...atHome],
      standby: [standbyTarget, ...inStandby],
    } = await readPair((side) => readAppBalancers(context, side));
    const served = services.flatMap(({ name }, index) => {
      const balancer = inStandby[index];
      return homeTarget && balancer && atHome[index]?.LoadBalancerArn === homeTarget.LoadBalancerArn
        ? [{ name, balancer }]
        : [];
    });
    const [first] = served;
    if (first === undefined || standbyTarget === undefined)
      return [markNotChecked(`whether both targets of ${traffic.record} forward to the same service`)];
    if (served.some(({ balancer }) => balancer.LoadBalancerArn === standbyTarget.LoadBalancerArn)) return [PASS];
    return [
      addPlace(
        { side: 'standby' },
        fail(
          `other-service ${traffic.standby.target}`,
          `${traffic.record} reaches the service ${first.name} at home, but its standby target, ${standbyTarget.label}, does not forward to that service`,
          `write ${first.balancer.DNSName} in ${getEntranceKey(context)}.standby.target in muster.yaml, or correct the standby’s target group of ${first.name}`,
        ),
      ),
    ];
  },
};

export const targetGroupsCheck: ReadinessCheck = {
  ...TARGETS_CHECK,
  doctorStatusIfReadFailed: 'unknown',
  run: ({ app, read }) =>
    checkEachSide((side) => {
      const targetGroupArns = app.services.flatMap((service) => service[side].targetGroupArn ?? []);
      return checkEach(targetGroupArns, (targetGroupArn) => checkHasLoadBalancer(read, app[side], targetGroupArn));
    }),
};

export const ipv6Check: ReadinessCheck = {
  ...ROUTING_CHECK,
  why: 'A promote does not wait until they point to the standby, and the stack Stop makes no pair for them.',
  run: async ({ app, appName, read, entranceKey = 'traffic' }) => {
    const aaaaRecords =
      !hasZone(app.traffic) || app.traffic.ipv6
        ? []
        : (await readTrafficRecords(read, app, entranceKey)).filter(({ type }) => type === 'AAAA');
    const advice = getTrafficRules(app.traffic).formatAdoptionAdvice?.(appName, app) ?? [];
    const fix = [`set ${entranceKey}.ipv6: true in muster.yaml`].concat(advice).join('. ');
    return aaaaRecords.map(({ name }) =>
      warn(name, `${name} has AAAA records, and muster.yaml says nothing of IPv6`, fix),
    );
  },
};

/** Only doctor runs this check, because the result depends on muster.yaml alone. */
export const reprotectCheck: ReadinessCheck = {
  id: null,
  title: 'The permission to replace a stale read replica',
  why: 'After each failback there is no standby until people replace it by hand.',
  run: async ({ app }) => {
    const { irreplaceableStandby: standby } = getDatabaseRules(app);
    const fix = 'set database.replaceStandby: true in muster.yaml, so that /dr reprotect does it';
    return !mayMove(app) || !mayDeleteDatabase(app) || standby === null
      ? []
      : [warn('irreplaceable', `Muster may not replace ${standby}`, fix)];
  },
};
