import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { SwitchFunctions, SwitchOf } from '../../../core/base/config/switches.ts';
import type { DriverTraffic } from '../../../core/base/config/traffic-zone.ts';
import { changeShop } from './aws.ts';

const getListenerArn = ({ account }: ApplicationConfig): string =>
  `arn:aws:globalaccelerator::${account?.id ?? '111122223333'}:accelerator/0b7c1d52-3e4f-4a60-9b71-8c92da03eb14/listener/5a6b7c8d`;

const buildFunctions = ({ home, standby }: ApplicationConfig, name: string): SwitchFunctions => ({
  observe: `shop-${name}-observe`,
  set: `shop-${name}-set`,
  application: 'shop',
  regions: [home, standby],
});

function withoutZone(
  shop: ApplicationConfig,
  strategy: (shared: Pick<DriverTraffic, 'record' | 'names' | 'home' | 'standby'>) => DriverTraffic,
): ApplicationConfig {
  const { armed: _armed, drill, traffic, ...settings } = shop;
  const { record, names, home, standby } = traffic;
  return {
    ...settings,
    ...(drill && { drill: { ...drill, record: undefined } }),
    traffic: strategy({ record, names, home: { target: home.target }, standby: { target: standby.target } }),
    verify: { ...shop.verify, regionHeader: shop.verify.regionHeader ?? 'x-region' },
  };
}

export const byAccelerator = (config: Config): Config =>
  changeShop(config, (shop) =>
    withoutZone(shop, (shared) => ({
      ...shared,
      strategy: 'accelerator',
      endpointGroups: {
        home: `${getListenerArn(shop)}/endpoint-group/0a1b2c3d4e5f`,
        standby: `${getListenerArn(shop)}/endpoint-group/6a7b8c9d0e1f`,
      },
    })),
  );

export const withoutRegionHeader = (config: Config): Config =>
  changeShop(config, ({ verify: { regionHeader: _, ...verify }, ...shop }) => ({ ...shop, verify }));

export const byTrafficFunction = (config: Config): Config =>
  changeShop(config, (shop) =>
    withoutZone(shop, (shared) => ({ ...shared, strategy: 'function', function: buildFunctions(shop, 'traffic') })),
  );

export const byCloudflare = (config: Config): Config =>
  changeShop(config, (shop) => {
    const zone = { zoneId: 'a'.repeat(32), tokenSecret: 'shop/cloudflare', ttl_s: 60 };
    return withoutZone(shop, (shared) => ({ ...shared, ...zone, strategy: 'cloudflare' }));
  });

export const DATABASE_NAME: SwitchOf<'route53-name'> = {
  kind: 'route53-name',
  name: 'db',
  record: 'db.shop.internal',
  hostedZoneId: 'Z0SHOPPRIVATE',
  home: 'shop-use1.cluster-c0example.us-east-1.rds.amazonaws.com',
  standby: 'shop-usw2.cluster-c1example.us-west-2.rds.amazonaws.com',
};

export const withDatabaseName = (config: Config): Config =>
  changeShop(config, (shop) => ({ ...shop, switches: [...(shop.switches ?? []), DATABASE_NAME] }));

export const withFunctionSwitch = (config: Config): Config =>
  changeShop(config, (shop) => ({
    ...shop,
    switches: [
      ...(shop.switches ?? []),
      { kind: 'function', name: 'uploads', function: buildFunctions(shop, 'uploads') },
    ],
  }));
