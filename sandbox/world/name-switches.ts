import type { ResourceRecordSet } from '@aws-sdk/client-route-53';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { SwitchOf } from '../../core/base/config/switches.ts';
import { normalizeHostName } from '../../core/base/host-names.ts';
import { SIDES } from '../../core/base/side.ts';
import { publishedAt, type Records } from '../../simulator/aws/services/route-53/records.ts';
import type { Route53 } from '../../simulator/aws/services/route-53/route-53.ts';

type NameSwitch = SwitchOf<'route53-name'>;

const TTL_S = 30;

export const listNameSwitches = ({ switches = [] }: ApplicationConfig): readonly NameSwitch[] =>
  switches.filter((one) => one.kind === 'route53-name');

export const buildNameRecord = ({ record, home }: NameSwitch, Value = home): ResourceRecordSet => ({
  Name: record,
  Type: 'CNAME',
  TTL: TTL_S,
  ResourceRecords: [{ Value }],
});

/** Creates a private zone for the names whose hosted zone does not exist yet. */
export function seedNameZones(names: readonly NameSwitch[], route53: Route53): void {
  const existingIds = [...route53.view.zones()].map(({ id }) => id);
  for (const id of new Set(names.map(({ hostedZoneId }) => hostedZoneId))) {
    if (existingIds.includes(id)) continue;
    const here = names.filter(({ hostedZoneId }) => hostedZoneId === id);
    const labels = normalizeHostName(here[0]?.record ?? '').split('.');
    const parents = labels.map((_, index) => labels.slice(index + 1).join('.'));
    const name =
      parents.find((parent) => here.every(({ record }) => normalizeHostName(record).endsWith(`.${parent}`))) ?? '';
    route53.seedZone({ id, name, isPrivate: true, records: here.map((one) => buildNameRecord(one)) });
  }
}

function findRegion(app: ApplicationConfig, config: NameSwitch, records: Records | undefined): string | undefined {
  const set = [...(records?.values() ?? [])].find(
    ({ Name, Type }) => Type === 'CNAME' && normalizeHostName(Name) === normalizeHostName(config.record),
  );
  const value = normalizeHostName(set?.ResourceRecords?.[0]?.Value ?? '');
  const side = SIDES.find((one) => normalizeHostName(config[one]) === value);
  return side && app[side];
}

const findZone = ({ view }: Route53, { hostedZoneId }: NameSwitch) =>
  [...view.zones()].find(({ id }) => id === hostedZoneId);

/** Returns the region that the switch's DNS record currently points to. */
export const readNameRegion = (app: ApplicationConfig, config: NameSwitch, route53: Route53): string | undefined =>
  findRegion(app, config, findZone(route53, config)?.records);

/**
 * Returns the DNS switch through which tasks reach their database: the first that points to RDS, or else the first that
 * does not point to a cache.
 */
export function findDatabaseName(app: ApplicationConfig): NameSwitch | undefined {
  const names = listNameSwitches(app);
  return names.find(({ home }) => home.includes('.rds.')) ?? names.find(({ home }) => !home.includes('.cache.'));
}

/** Returns the region that tasks reach by a name. They keep each answer for its whole TTL. */
export function resolveNameRegion(
  app: ApplicationConfig,
  config: NameSwitch,
  route53: Route53,
  now_ms: number,
): string | undefined {
  const zone = findZone(route53, config);
  return (
    zone && findRegion(app, config, publishedAt(zone, Math.max(now_ms - TTL_S * 1000, zone.published[0]?.at_ms ?? 0)))
  );
}
