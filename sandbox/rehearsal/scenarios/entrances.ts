import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { Entrance } from '../../../core/base/config/traffic.ts';
import { type CloudflareTraffic, isAtCloudflare, requireZone } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import { changeShop } from './aws.ts';

const RECORDS = ['api.example.org', 'admin.example.com', 'files.example.org', 'hooks.example.com', 'pay.example.com'];

/**
 * Returns up to five further entrances for the example's shop, with record sets like the main one's. Those below
 * example.org have a hosted zone of their own, and the others share the main one's. Only `admin` lacks a health endpoint.
 */
export function buildEntrances(shop: ApplicationConfig, count: number): Entrance[] {
  const { traffic } = shop;
  const mainDomain = traffic.record.split('.').slice(-2).join('.');
  return RECORDS.slice(0, count).map((name) => {
    const record = name.replace('example.com', mainDomain);
    const [label] = record.split('.');
    const buildTarget = (side: Side) => ({
      zoneId: '',
      ...traffic[side],
      target: `${label}-1.${shop[side]}.elb.amazonaws.com`,
    });
    return {
      record,
      names: [],
      ipv6: false,
      home: buildTarget('home'),
      standby: buildTarget('standby'),
      ...(record.endsWith('.org') && { hostedZoneId: 'Z0EXAMPLEORG' }),
      ...('routing' in traffic && traffic.routing && { routing: traffic.routing }),
      ...(label !== 'admin' && { healthUrl: `https://${record}/health` }),
    };
  });
}

/** The same entrances at Cloudflare, where example.org has a zone of its own too. */
const buildCloudflareEntrances = (shop: ApplicationConfig, count: number): CloudflareTraffic['entrances'] =>
  buildEntrances(shop, count).map(({ record, names, home, standby, healthUrl, hostedZoneId }) => ({
    record,
    names,
    home: { target: home.target },
    standby: { target: standby.target },
    ...(healthUrl && { healthUrl }),
    ...(hostedZoneId && { zoneId: 'b'.repeat(32) }),
  }));

/** Adds the service `api`, a small copy of the shop's ECS service behind a load balancer, if it has one. */
export function withApiService(shop: ApplicationConfig): ApplicationConfig {
  const web = shop.services.filter((one) => one.kind === 'ecs').find(({ home }) => home.targetGroupArn !== undefined);
  if (web === undefined) return shop;
  const place = (side: Side) => ({
    ...web[side],
    service: 'api',
    targetGroupArn: `${web[side].targetGroupArn}`.replace(/\/[^/]+/, '/api'),
  });
  const api = {
    ...web,
    name: 'api',
    home: place('home'),
    standby: place('standby'),
    active: { min: 2, desired: 2, max: 4 },
  };
  return { ...shop, services: [...shop.services, api] };
}

/** Gives the shop further entrances, and a service for the first. Apply it after any change of the strategy. */
export const withEntrances =
  (count: number) =>
  (config: Config): Config =>
    changeShop(config, (shop) => ({
      ...withApiService(shop),
      traffic: isAtCloudflare(shop.traffic)
        ? { ...shop.traffic, entrances: buildCloudflareEntrances(shop, count) }
        : { ...requireZone(shop.traffic), entrances: buildEntrances(shop, count) },
    }));
