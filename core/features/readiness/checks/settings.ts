import { hasSharedAddresses } from '../../../aws/alias.ts';
import { hasZone } from '../../../base/config/traffic-zone.ts';
import { SIDES } from '../../../base/side.ts';
import { checkEach, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { checkHasLoadBalancer } from '../../../checks/listeners.ts';
import { readTrafficRecords } from '../../../traffic/read-records.ts';

export const targetGroupsCheck: ReadinessCheck = {
  id: null,
  title: 'The target groups that muster.yaml names',
  why: 'Without a target group behind a load balancer, the service never counts as up.',
  run: ({ app, read }) =>
    checkEach(SIDES, (side) => {
      const targetGroupArns = app.services.flatMap((service) => service[side].targetGroupArn ?? []);
      return checkEach(targetGroupArns, (targetGroupArn) => checkHasLoadBalancer(read, app[side], targetGroupArn));
    }),
};

export const ipv6Check: ReadinessCheck = {
  id: null,
  title: 'AAAA records that muster.yaml does not know of',
  why: 'A promote does not wait until they lead to the standby, and the stack Stop makes no pair for them.',
  run: async ({ app, read }) => {
    const aaaaRecords =
      !hasZone(app.traffic) || app.traffic.ipv6
        ? []
        : (await readTrafficRecords(read, app)).filter(({ type }) => type === 'AAAA');
    const fix = 'set traffic.ipv6: true in muster.yaml';
    return aaaaRecords.map(({ name }) =>
      warn(name, `${name} has AAAA records, and muster.yaml says nothing of IPv6`, fix),
    );
  },
};

/** API Gateway's addresses change and belong to many APIs, so only the application can tell where users are. */
export const regionHeaderCheck: ReadinessCheck = {
  id: null,
  title: 'A header that names the region',
  why: 'Muster cannot see that users of a planned move have arrived, and asks people.',
  run: async ({ app: { traffic, verify } }) => {
    const { target } = traffic.standby;
    if (verify.regionHeader !== undefined || !hasSharedAddresses(target)) return [];
    const fix = 'let the application name its region in a response header, and name that header in verify.regionHeader';
    return [warn(target, `${target} has shared addresses, and verify.regionHeader is not set`, fix)];
  },
};
