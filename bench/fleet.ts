import type { Config } from '../core/base/config/schema.ts';
import { parseConfig } from '../core/config/parse.ts';
import { requireValidConfig } from '../infra/config-file.ts';

export const FLEET_HOME = 'us-east-2';
export const FLEET_STANDBY = 'us-west-2';
export const FLEET_ZONE_ID = 'Z0123456789ABC';

interface FleetOptions {
  readonly deployment?: object;
  /** The number of entrances of each application. */
  readonly entrances?: number;
  /** The ECS cluster of all applications. By default, each has its own. */
  readonly cluster?: string | undefined;
  /** Returns keys that replace or add to those of the application. */
  readonly changeApplication?: (name: string) => object;
}

/** Returns a company's configuration: applications with Aurora, two ECS services and the strategy `record`. */
export function buildFleet(
  count: number,
  { deployment = { resourcePrefix: 'prod-' }, entrances = 1, cluster, changeApplication }: FleetOptions = {},
): Config {
  const names = Array.from({ length: count }, (_, index) => `billing-${String(index + 1).padStart(3, '0')}`);
  const file = {
    version: 1,
    account: '111122223333',
    deployment,
    slack: { team_id: 'T0MUSTER1', app_id: 'A0MUSTER1', channel: 'C0INCIDENT' },
    people: Object.fromEntries(
      ['Ana', 'Bo', 'Chen'].map((name) => [
        name.toLowerCase(),
        { name, slack: [`U0${name.toUpperCase()}`], approver: true },
      ]),
    ),
    applications: Object.fromEntries(
      names.map((name) => [name, { ...buildApplication(name, entrances, cluster), ...changeApplication?.(name) }]),
    ),
  };
  return requireValidConfig(parseConfig(JSON.stringify(file)), 'muster.yaml');
}

export const useReadReplica = (name: string): object => ({
  database: { kind: 'rds-replica', home: `prod-${name}-db`, standby: `prod-${name}-replica`, maxLoss_s: 60 },
});

const buildEntrance = (name: string): object => ({
  record: `${name}.example.com`,
  home: { target: `${name}-123456.${FLEET_HOME}.elb.amazonaws.com` },
  standby: { target: `${name}-654321.${FLEET_STANDBY}.elb.amazonaws.com` },
});

const buildApplication = (name: string, entrances: number, cluster = `prod-${name}`): object => ({
  home: FLEET_HOME,
  standby: FLEET_STANDBY,
  database: {
    kind: 'aurora-global',
    globalCluster: `prod-${name}-global`,
    home: `prod-${name}-${FLEET_HOME}`,
    standby: `prod-${name}-${FLEET_STANDBY}`,
    maxLoss_s: 60,
    writesThrough: 'global',
  },
  services: ['web', 'api'].map((service) => ({
    kind: 'ecs',
    name: service,
    home: { cluster, service: `prod-${name}-${service}` },
    standby: { cluster, service: `prod-${name}-${service}` },
    active: { min: 2, desired: 2, max: 6 },
    idle: { min: 1, desired: 1, max: 2 },
  })),
  traffic: {
    strategy: 'record',
    hostedZoneId: FLEET_ZONE_ID,
    ...buildEntrance(name),
    ...(entrances > 1 && {
      entrances: Array.from({ length: entrances - 1 }, (_, index) => ({
        ...buildEntrance(`e${index}-${name}`),
        healthUrl: `https://e${index}-${name}.example.com/health`,
      })),
    }),
  },
  verify: { healthUrl: `https://${name}.example.com/health`, writeUrl: `https://${name}.example.com/health/write` },
});
