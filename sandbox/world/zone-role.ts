import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';
import type { FaultOf } from '../../simulator/aws/latency.ts';
import { failCalls } from './api-faults.ts';
import { denyCall } from './denied-reads.ts';
import type { World } from './world.ts';

const DNS_ACCOUNT = '777788889999';
export const ZONE_ROLE = `arn:aws:iam::${DNS_ACCOUNT}:role/dns/read-zone`;

function moveMainZone(app: ApplicationConfig): ApplicationConfig {
  const { traffic, drill } = app;
  if (!hasZone(traffic)) return app;
  return {
    ...app,
    traffic: { ...traffic, zoneRole: ZONE_ROLE, ...('flag' in traffic && { recordsInStack: false }) },
    ...(drill && { drill: { ...drill, record: undefined } }),
  };
}

/** Gives the zone of each application's main entrance to a central DNS account. */
export const withZoneRole = (config: Config): Config => ({
  ...config,
  applications: Object.fromEntries(Object.entries(config.applications).map(([name, app]) => [name, moveMainZone(app)])),
});

/** The ways in which a zone's role fails. Each returns a function that ends the fault. */
export const ZONE_ROLE_FAULTS = {
  /** The owner deletes the role, which also takes all permissions from its open sessions. */
  refused: ({ rules }, zoneRole) => {
    const rule: FaultOf = (call) => {
      const { role } = call.caller;
      const isSession = role && zoneRole.includes(`:${role.accountId}:`) && zoneRole.endsWith(`/${role.name}`);
      return isSession || call.input['RoleArn'] === zoneRole ? denyCall(call) : undefined;
    };
    rules.push(rule);
    return () => void rules.splice(rules.indexOf(rule), 1);
  },
  hangs: (world, zoneRole) =>
    failCalls(world, { service: 'sts', how: 'hang', isHit: ({ input }) => input['RoleArn'] === zoneRole }, 'zone-role'),
} as const satisfies Readonly<Record<string, (world: World, zoneRole: string) => () => void>>;
