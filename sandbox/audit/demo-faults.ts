import { admitRange, getVpcCidr, setIngress } from '../world/seed-protection.ts';
import type { World } from '../world/world.ts';
import { REGIONS, setCertificateExpiry } from './account.ts';

export const DEMO_APPLICATIONS: readonly string[] = ['billing', 'checkout', 'search', 'shop', 'wiki'];

/** Injects faults that go unnoticed while the home region serves. Only the application `shop` gets no fault. */
export function plantDemoFaults(world: World): void {
  const { services, config, rules } = world;
  services.ecr.archiveImage(REGIONS.standby, 'sha256:billing-api');
  setCertificateExpiry(world, 'checkout', REGIONS.standby, -12);
  for (const app of [config.applications['billing'], config.applications['wiki']])
    if (app !== undefined)
      setIngress(services, app, 'standby', 'database', [
        admitRange(5432, getVpcCidr('standby')),
        admitRange(5432, '0.0.0.0/0'),
      ]);
  // The policy of one repository keeps the auditor out.
  rules.push(({ action, region, input }) =>
    action === 'DescribeImages' && region === REGIONS.standby && input['repositoryName'] === 'search-web'
      ? { kind: 'error', latency_ms: 0, code: 'AccessDeniedException', message: 'not authorized', status: 403 }
      : undefined,
  );
}
