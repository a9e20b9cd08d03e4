import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { HOME } from '../../sandbox/world/bare-world.ts';
import {
  type Account,
  type AccountSetup,
  type Break,
  BY_RECORD,
  toCnames,
  withNames,
  withShopChange,
} from './account.ts';

/** Protects each `NAME TYPE` in the shop's zone. */
export const protect =
  (...keys: readonly string[]) =>
  ({ call }: Account): Promise<unknown> => {
    const Protections = keys.map((key) => ({ RecordName: key.split(' ')[0], RecordType: key.split(' ')[1] }));
    return call('route-53', 'CreateResourceRecordSetProtections', { HostedZoneId: 'Z0SHOPEXAMPLE', Protections }, HOME);
  };

export const byRecord = (
  plant: NonNullable<AccountSetup['plant']>,
  change: NonNullable<AccountSetup['config']> = (config) => config,
): AccountSetup => ({
  config: (config) => change(BY_RECORD(config)),
  plant,
});

const CHECK = 'record-protections';
const withIpv6 = withShopChange(({ traffic }) => ({ traffic: { ...traffic, ipv6: true } }));

export const PROTECTED_RECORDS: readonly Break[] = [
  [CHECK, 'fail: the strategy stop', byRecord(protect('shop.example.com A'))],
  [CHECK, 'fail: shop.example.com (AAAA) has', byRecord(protect('shop.example.com AAAA'), withIpv6)],
  [
    CHECK,
    'fail: *.shop.example.com (A) has',
    byRecord(protect('*.shop.example.com A'), withNames('*.shop.example.com')),
  ],
  [
    CHECK,
    'fail: shop.example.com (CNAME) has',
    { ...byRecord(protect('shop.example.com CNAME')), changes: { records: { shop: 'cname' } } },
  ],
  [CHECK, 'warn: so a drill cannot create it', protect('standby-test.example.com A')],
  // The protection is on the second page.
  [
    CHECK,
    'fail: shop.example.com (A) has',
    byRecord(async (account) => {
      for (const letter of 'abc')
        await protect(...Array.from({ length: 100 }, (_, nth) => `${letter}${nth}.example.com A`))(account);
      await protect('shop.example.com A')(account);
    }),
  ],
  // After a promote, the failback needs the record.
  [
    CHECK,
    'fail: so a move cannot change it',
    byRecord(async (account) => {
      const { target, zoneId } = requireZone(account.shop.config.traffic).standby;
      const AliasTarget = { DNSName: target, HostedZoneId: zoneId, EvaluateTargetHealth: false };
      await account.upsert({ Name: 'shop.example.com', Type: 'A', AliasTarget });
      await protect('shop.example.com A')(account);
    }),
  ],
];

export const SOUND_PROTECTIONS: readonly [Break[0], string, Break[2]][] = [
  [CHECK, 'a pair that a flag moves', protect('shop.example.com A')],
  [
    CHECK,
    'other names and types',
    byRecord(
      protect(
        'example.com A',
        '*.example.com A',
        'shop.example.com MX',
        'shop.example.com AAAA',
        'shop.example.com CNAME',
      ),
    ),
  ],
  [
    CHECK,
    'a name that follows the record',
    byRecord(async (account) => {
      await account.upsert(...toCnames({ 'www.example.com': 'shop.example.com' }));
      Object.assign(account.shop.config.traffic, { names: ['www.example.com'] });
      await protect('www.example.com CNAME')(account);
    }),
  ],
];
