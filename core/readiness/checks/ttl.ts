import { hasZone } from '../../base/config/traffic-zone.ts';
import { PASS, type ReadinessCheck, warn } from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { readTrafficRecords } from '../../traffic/read-records.ts';

/**
 * The recommended maximum for failover records: "We recommend a TTL of 60 seconds or less" (Route 53 Developer Guide,
 * "Best practices for DNS").
 */
const MAX_TTL_S = 60;

export const ttlCheck: ReadinessCheck = {
  id: 'ttl',
  title: 'How long resolvers keep the old address',
  why: 'The TTL is part of the downtime: users still reach the old region until it has passed.',
  run: async ({ app, read, entranceKey }) => {
    const { traffic } = app;
    if (!hasZone(traffic)) return [];
    const longTtlRecords = (await readTrafficRecords(read, app, entranceKey)).filter(
      ({ ttl_s }) => ttl_s !== undefined && ttl_s > MAX_TTL_S,
    );
    const warnings = longTtlRecords.map(({ name, type, ttl_s }) =>
      warn(
        `record ${name} ${type} ${ttl_s}`,
        `${name} (${type}) has a TTL of ${ttl_s} s`,
        `set it to ${MAX_TTL_S} s or less in the hosted zone ${traffic.hostedZoneId}`,
      ),
    );
    if (traffic.ttl_s > MAX_TTL_S && warnings.length === 0) {
      const what = `muster.yaml says that resolvers keep ${traffic.record} for ${traffic.ttl_s} s`;
      return [
        warn(
          formatFindingId({ kind: 'configured', subject: String(traffic.ttl_s) }),
          what,
          'lower it, then correct traffic.ttl_s',
        ),
      ];
    }
    return [...warnings, PASS];
  },
};
