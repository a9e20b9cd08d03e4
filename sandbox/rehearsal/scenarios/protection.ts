import type { WebACL } from '@aws-sdk/client-wafv2';
import type { RunningApplication } from '../../world/applications.ts';
import { checkReadinessSoon } from '../../world/capacity.ts';
import { admitRange, buildWebAcl, getVpcCidr, setIngress, TRAIL_NAME } from '../../world/seed-protection.ts';
import type { World } from '../../world/world.ts';
import type { Scenario } from '../scenario.ts';
import { homeRegionLost } from './basic.ts';

export function changeStandbyWebAcl(
  { config, services }: RunningApplication,
  change: (webAcl: ReturnType<typeof buildWebAcl>) => WebACL | undefined,
): void {
  const arn = services.elb.findLoadBalancer(config.traffic.standby.target)?.arn;
  if (arn !== undefined) services.waf.setWebAcl(arn, change(buildWebAcl(arn)));
}

interface ProtectionGap {
  readonly says: string;
  readonly plant: (running: RunningApplication) => void;
}

/** Ways in which the standby is not protected as home is, by the name of their scenario. */
export const PROTECTION_GAPS = {
  'standby-without-waf': {
    says: 'the standby’s load balancer has no web ACL',
    plant: (running) => changeStandbyWebAcl(running, () => undefined),
  },
  'waf-rule-only-counts': {
    says: 'a WAF rule that blocks at home only counts in the standby',
    plant: (running) =>
      changeStandbyWebAcl(running, (webAcl) => ({
        ...webAcl,
        Rules: webAcl.Rules.map((rule) => (rule.Name === 'rate-limit' ? { ...rule, Action: { Count: {} } } : rule)),
      })),
  },
  'standby-database-open': {
    says: 'the standby’s database admits everyone',
    plant: ({ config, services }) =>
      setIngress(services, config, 'standby', 'database', [
        admitRange(5432, getVpcCidr('standby')),
        admitRange(5432, '0.0.0.0/0'),
      ]),
  },
  'standby-port-closed': {
    says: 'a partner’s port is open at home and closed in the standby',
    plant: ({ config, services }) =>
      setIngress(services, config, 'home', 'balancer', [
        admitRange(443, '0.0.0.0/0'),
        admitRange(8443, '198.51.100.0/24'),
      ]),
  },
  'trail-only-at-home': {
    says: 'only home has a trail',
    plant: ({ config, services }) =>
      services.cloudtrail.seedTrail({ name: TRAIL_NAME, region: config.home, isMultiRegion: false, isLogging: true }),
  },
} as const satisfies Readonly<Record<string, ProtectionGap>>;

export function plantInShop(world: World, { plant }: ProtectionGap): void {
  for (const running of world.applications) if (running.name === 'shop') plant(running);
}

export const PROTECTION_SCENARIOS: readonly Scenario[] = Object.entries(PROTECTION_GAPS).map(([name, gap]) => ({
  ...homeRegionLost,
  name,
  says: `${gap.says}: readiness warns in the channel, and when home is lost the promote goes ahead`,
  warmUp: (world) => {
    plantInShop(world, gap);
    checkReadinessSoon(world);
  },
}));
