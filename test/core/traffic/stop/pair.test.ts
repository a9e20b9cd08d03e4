import { expect, test } from 'vitest';
import { formatFlagPath, parseFlagPath } from '../../../../core/aws/flag-path.ts';
import { withRecordTarget } from '../../../../core/aws/record-moves.ts';
import type { RecordSet } from '../../../../core/aws/record-sets.ts';
import { buildFailoverPairSets, diffRecordSets, listFailoverPairBlockers } from '../../../../core/traffic/stop/pair.ts';
import { getShop } from '../../fixture.ts';

const { traffic: configured } = getShop();
if (configured.strategy !== 'stop') throw new Error('the shop has another strategy than stop');
const traffic = { ...configured, names: ['www.example.com'] };
const to = (side: 'home' | 'standby', more: RecordSet = {}): RecordSet =>
  withRecordTarget({ Name: `${traffic.record}.`, Type: 'A', ...more }, traffic[side], traffic);
const CDN = { DNSName: 'd1.cloudfront.net.' };

test.each<[string, RecordSet[]]>([
  ['no record', []],
  ['an alias', [to('home')]],
  ['a CNAME', [to('home', { Type: 'CNAME' })]],
  [
    'a name that follows the first',
    [to('home'), { Name: 'www.example.com.', Type: 'A', AliasTarget: { DNSName: traffic.record } }],
  ],
  ['weighted sets', [to('home', { SetIdentifier: 'a', Weight: 9 }), to('standby', { SetIdentifier: 'b', Weight: 0 })]],
])('the failover pair may replace %s', (_, sets) => {
  expect(listFailoverPairBlockers(sets, traffic)).toEqual([]);
});

test.each<[string, RecordSet[]]>([
  ['no load balancer of muster.yaml', [{ ...to('home'), AliasTarget: CDN }]],
  [
    'no load balancer of muster.yaml',
    [to('home', { Failover: 'PRIMARY' }), { ...to('home', { Failover: 'SECONDARY' }), AliasTarget: CDN }],
  ],
  ['users are in the standby', [to('standby')]],
  ['users are in the standby', [to('home', { Weight: 0 }), to('standby', { Weight: 1 })]],
  ['traffic.ipv6', [to('home'), to('home', { Type: 'AAAA' })]],
  ['traffic policy', [to('home', { TrafficPolicyInstanceId: 'p' })]],
])('refuses to replace existing records with a failover pair, giving the reason "%s"', (why, sets) => {
  expect(listFailoverPairBlockers(sets, traffic)).toEqual([expect.stringContaining(why)]);
});

test('a new health check changes only the PRIMARY record', () => {
  const changes = diffRecordSets(buildFailoverPairSets(configured, 'old'), buildFailoverPairSets(configured, 'new'));
  expect(changes.map(({ Action, ResourceRecordSet: set }) => [Action, set.HealthCheckId])).toEqual([
    ['DELETE', 'old'],
    ['CREATE', 'new'],
  ]);
});

test.each(['shop/standby-is-active', 'shop/is it on?', 'läden/#1 100%'])(
  'the S3 flag key %s survives a round trip through the health check’s URL path',
  (key) => {
    const { pathname } = new URL(formatFlagPath(key), 'https://flag.example.com');
    expect([pathname, parseFlagPath(pathname)]).toEqual([formatFlagPath(key), key]);
  },
);

test.each([
  ['CNAME', 300, 10, 'CNAME 10'],
  ['CNAME', 10, 60, 'CNAME 10'],
  ['CNAME', 60, 60, 'A alias'],
  ['A', 10, 10, 'A alias'],
])('a live %s of %i s with a ttl_s of %i becomes a pair of: %s', (Type, TTL, ttl_s, wanted) => {
  const short = { ...configured, ttl_s };
  const live = { Name: short.record, Type, TTL, ResourceRecords: [{ Value: short.home.target }] };
  const pair = buildFailoverPairSets(short, 'check', [live]);
  expect(pair.map((set) => `${set.Type} ${set.TTL ?? 'alias'}`)).toEqual([wanted, wanted]);
  expect(diffRecordSets(pair, buildFailoverPairSets(short, 'check', pair))).toEqual([]);
});
