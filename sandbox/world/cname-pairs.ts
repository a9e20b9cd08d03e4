import type { ResourceRecordSet } from '@aws-sdk/client-route-53';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';

const SHORT_TTL_S = 10;

function shortenTtl(app: ApplicationConfig): ApplicationConfig {
  const { traffic } = app;
  if (!hasZone(traffic)) return app;
  return { ...app, traffic: { ...traffic, ttl_s: SHORT_TTL_S, ...('flag' in traffic && { recordsInStack: false }) } };
}

/** The file of a team whose names are CNAME records. The seed's `cnamePairs` makes them so. */
export const withShortTtl = (config: Config): Config => ({
  ...config,
  applications: Object.fromEntries(Object.entries(config.applications).map(([name, app]) => [name, shortenTtl(app)])),
});

/** Replaces the aliases of a failover pair. One CNAME serves both types of address. */
export const toCnameSets = (aliases: readonly ResourceRecordSet[], TTL: number): readonly ResourceRecordSet[] =>
  aliases
    .filter(({ Type }) => Type === 'A')
    .map(({ AliasTarget, ...set }) => ({
      ...set,
      Type: 'CNAME',
      TTL,
      ResourceRecords: [{ Value: AliasTarget?.DNSName }],
    }));
