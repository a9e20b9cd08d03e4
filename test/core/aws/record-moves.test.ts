import { describe, expect, test } from 'vitest';
import {
  findZeroWeightFault,
  isSameRecordSet,
  listNewestRecordMoves,
  planRecordMoves,
  planRecordRestore,
  rebaseMoveOnCurrentHome,
  withRecordTarget,
} from '../../../core/aws/record-moves.ts';
import type { RecordSet } from '../../../core/aws/record-sets.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { createRecordClient } from '../../../lambdas/traffic/record/client.ts';
import { buildTestConfig } from '../fixture.ts';

const { blog } = buildTestConfig().applications;
if (blog === undefined) throw new Error('muster.yaml has no application blog');
const traffic = requireZone(blog.traffic);
const { home, standby } = traffic;
/** As a failback sees it: `home` is the region that is left. */
const back = { ...traffic, home: standby, standby: home };
const alias = (target: string, more: object = {}): RecordSet => ({
  Name: 'blog.example.com.',
  Type: 'A',
  AliasTarget: { DNSName: `${target}.`, HostedZoneId: 'ZOLD', EvaluateTargetHealth: true },
  ...more,
});
const THERE = { DNSName: standby.target, HostedZoneId: standby.zoneId, EvaluateTargetHealth: false };

describe('moving record sets to the standby', () => {
  test.each([
    ['failover', { Failover: 'PRIMARY', HealthCheckId: 'h' }],
    ['weighted', { Weight: 100 }],
    ['latency', { Region: 'us-east-2', HealthCheckId: 'h' }],
    ['geolocation', { GeoLocation: { CountryCode: '*' } }],
    ['geoproximity', { GeoProximityLocation: { AWSRegion: 'us-east-2', Bias: 3 } }],
    ['IP-based', { CidrRoutingConfig: { CollectionId: 'c', LocationName: 'l' } }],
  ])('moving a %s record set changes only its target and health check', (_, policy) => {
    const set = alias(home.target, { SetIdentifier: 'home', ...policy });
    const other = alias(standby.target, { SetIdentifier: 'standby', ...policy });
    const after = { ...set, AliasTarget: THERE, HealthCheckId: undefined };
    expect(planRecordMoves([set, other], traffic)).toEqual([{ before: set, after }]);
  });
  test.each([
    [{ Failover: 'PRIMARY' }, { Failover: 'SECONDARY' }],
    [{ Weight: 100 }, { Weight: 0 }],
  ])('removes the health check of a manually moved record (%o) that falls back to a maintenance page', (own, other) => {
    const site = alias(standby.target, { SetIdentifier: 'site', HealthCheckId: 'h', ...own });
    const page = alias('d1.cloudfront.net', { SetIdentifier: 'page', ...other });
    const moves = planRecordMoves([site, page], traffic);
    expect(moves).toEqual([{ before: site, after: { ...site, AliasTarget: THERE, HealthCheckId: undefined } }]);
    const now = [...moves.map(({ after }) => after), page];
    expect(planRecordMoves(now, traffic)).toEqual([]);
    expect(planRecordRestore(now, moves, back).moves).toMatchObject([
      { after: { HealthCheckId: 'h', AliasTarget: { DNSName: home.target } } },
    ]);
  });
  test('the standby’s record set keeps its health check when a third region also serves users', () => {
    const own = alias(standby.target, { SetIdentifier: 'us', Weight: 50, HealthCheckId: 'h' });
    const europe = alias('blog.elb.eu-west-1.amazonaws.com', { SetIdentifier: 'eu', Weight: 50 });
    expect(planRecordMoves([own, europe], traffic)).toEqual([]);
  });
  test('a moved CNAME keeps its TTL', () => {
    const cname = { Name: 'blog.example.com.', Type: 'CNAME', TTL: 30, ResourceRecords: [{ Value: home.target }] };
    expect(planRecordMoves([cname], { ...traffic, ipv6: true })).toEqual([
      { before: cname, after: { ...cname, ResourceRecords: [{ Value: standby.target }] } },
    ]);
  });
  test('moves a record set for any load balancer in the home region, but not in a third region', () => {
    const green = alias('blog-green.elb.us-east-2.amazonaws.com', { Weight: 50, SetIdentifier: 'green' });
    const europe = alias('blog.elb.eu-west-1.amazonaws.com', { Weight: 50, SetIdentifier: 'eu' });
    expect(planRecordMoves([green, europe], traffic).map(({ before }) => before)).toEqual([green]);
  });
  test('moves a simple record set unless it is an alias to another name of the application', () => {
    const cdn = alias('d111111abcdef8.cloudfront.net');
    const www = alias('blog.example.com', { Name: 'www.example.com.' });
    const names = { ...traffic, names: ['WWW.example.com'] };
    expect(planRecordMoves([cdn, www], names).map(({ before }) => before)).toEqual([cdn]);
  });
  test('replaces an A record’s IP addresses with an alias to the standby', () => {
    const addresses = { Name: 'blog.example.com.', Type: 'A', TTL: 60, ResourceRecords: [{ Value: '192.0.2.1' }] };
    expect(planRecordMoves([addresses], traffic)[0]?.after).toEqual({
      Name: 'blog.example.com.',
      Type: 'A',
      AliasTarget: THERE,
    });
  });
  test('a missing AAAA record is created only with ipv6, and an existing one always moves', () => {
    const types = (sets: readonly RecordSet[], ipv6: boolean) =>
      planRecordMoves(sets, { ...traffic, ipv6 }).map(({ after }) => after.Type);
    const [a, aaaa] = [alias(home.target), alias(home.target, { Type: 'AAAA' })];
    expect([types([a], false), types([a, aaaa], false), types([a], true)]).toEqual([
      ['A'],
      ['A', 'AAAA'],
      ['A', 'AAAA'],
    ]);
  });
});

describe('restoring record sets to home', () => {
  const before = alias(home.target, { Weight: 100, SetIdentifier: 'home' });
  const after = { ...before, AliasTarget: THERE };
  const kept = [{ before, after }];
  test('restores a record set when Route 53 returns its target in upper case with a trailing dot', () => {
    const answered = { ...after, AliasTarget: { ...THERE, DNSName: `${standby.target.toUpperCase()}.` } };
    expect(planRecordRestore([answered], kept, back)).toEqual({ moves: [{ before: answered, after: before }] });
  });
  test('does not overwrite a record set that already points to home', () => {
    expect(planRecordRestore([before], kept, back)).toEqual({ moves: [] });
    expect(planRecordRestore([{ ...before, Weight: 5 }], kept, back)).toEqual({ moves: [] });
  });
  test.each([
    ['changed', [{ ...after, Weight: 5 }], 'weight 5'],
    ['pointed elsewhere', [alias('d1.cloudfront.net', { Weight: 100, SetIdentifier: 'home' })], 'd1.cloudfront.net'],
    ['given another health check', [{ ...after, HealthCheckId: 'h' }], 'health check h'],
    ['deleted', [], 'deleted'],
  ])('refuses to overwrite a record set that a person has %s', (_, now, says) => {
    const way = planRecordRestore(now, kept, back);
    expect(way.moves).toEqual([]);
    expect(way.fault).toContain("A 'home'");
    expect(way.fault).toContain(says);
  });
  test('without a recorded move, only sets with an unambiguous target are restored', () => {
    expect(planRecordRestore([alias(standby.target)], [], back).moves).toMatchObject([
      { after: { AliasTarget: { DNSName: home.target } } },
    ]);
    const pair = ['PRIMARY', 'SECONDARY'].map((Failover) =>
      alias(standby.target, { Failover, SetIdentifier: Failover }),
    );
    expect(planRecordRestore(pair, [], back).moves).toMatchObject([
      { after: { Failover: 'PRIMARY', AliasTarget: { DNSName: home.target } } },
    ]);
    const weighted = [1, 2].map((Weight) => alias(standby.target, { Weight, SetIdentifier: `${Weight}` }));
    expect(planRecordRestore(weighted, [], back)).toMatchObject({
      moves: [],
      fault: expect.stringContaining('weight 2'),
    });
  });
  test('restoring a manually moved PRIMARY record drops its health check only if that is the standby’s', () => {
    const checkAtHome = (HealthCheckId: string) => {
      const primary = alias(standby.target, { Failover: 'PRIMARY', SetIdentifier: 'a', HealthCheckId });
      const secondary = alias(standby.target, { Failover: 'SECONDARY', SetIdentifier: 'b', HealthCheckId: 'standby' });
      return planRecordRestore([primary, secondary], [], back).moves.map(({ after }) => after.HealthCheckId);
    };
    expect([checkAtHome('standby'), checkAtHome('home')]).toEqual([[undefined], ['home']]);
  });
  test('uses the newest recorded change of a record set', () => {
    const newer = { before: { ...before, Weight: 1 }, after: { ...after, Weight: 1 } };
    expect(listNewestRecordMoves([[newer], kept])).toEqual([newer]);
  });
  test('record set comparison detects a changed weight and ignores the name’s case', () => {
    expect(isSameRecordSet(before, { ...before, Weight: 99 })).toBe(false);
    expect(isSameRecordSet(before, { ...before, Name: 'Blog.example.com' })).toBe(true);
  });
});

describe('a rebuilt load balancer in the home region', () => {
  const next = { target: 'next.elb.us-east-1.amazonaws.com', zoneId: 'ZNEXT' };
  const rebuilt = { ...traffic, home: next };
  const kept = { Weight: 100, SetIdentifier: 'home', HealthCheckId: 'hc' };
  const after = { ...alias(standby.target, kept), AliasTarget: THERE };
  test('a restored alias points to the new load balancer and keeps its other fields', () => {
    const AliasTarget = { DNSName: next.target, HostedZoneId: 'ZNEXT', EvaluateTargetHealth: true };
    const before = alias(home.target, kept);
    expect(rebaseMoveOnCurrentHome({ before, after }, home, rebuilt)).toEqual({
      before: { ...before, AliasTarget },
      after,
    });
  });
  test('a restored CNAME points to the new load balancer', () => {
    const before = { Name: 'blog.example.com.', Type: 'CNAME', TTL: 7, ResourceRecords: [{ Value: home.target }] };
    expect(rebaseMoveOnCurrentHome({ before, after }, home, rebuilt).before).toEqual({
      ...before,
      ResourceRecords: [{ Value: next.target }],
    });
  });
  test.each([
    ['led to another load balancer of home', alias('green.elb.us-east-1.amazonaws.com'), rebuilt],
    ['leads to the one of muster.yaml', alias(home.target), traffic],
  ])('a record set is restored unchanged if it %s', (_, before, now) => {
    expect(rebaseMoveOnCurrentHome({ before, after }, home, now)).toEqual({ before, after });
  });
});

test('restores the health check of a record set that force-home.sh pointed to home', () => {
  const before = alias(home.target, { SetIdentifier: 'home', Failover: 'PRIMARY', HealthCheckId: 'h' });
  const moves = planRecordMoves([before], traffic);
  const bare = moves.map(({ after }) => withRecordTarget(after, home, traffic));
  expect(planRecordRestore(bare, moves, back).moves).toEqual([{ before: bare[0], after: before }]);
});

describe('a home record set that was manually given weight 0', () => {
  const homeSet = alias(home.target, { SetIdentifier: 'home', Weight: 0, HealthCheckId: 'h' });
  const standbySet = alias(standby.target, { SetIdentifier: 'standby', Weight: 100 });
  const moves = planRecordMoves([homeSet, standbySet], traffic);
  const weigh = (home: number, standby: number): RecordSet[] => [
    { ...moves[0]?.after, Weight: home },
    { ...standbySet, Weight: standby },
  ];
  const preview = (sets: readonly RecordSet[]) => {
    if (back.strategy !== 'record') throw new Error('blog has another strategy');
    const move = {
      operationId: 'op',
      configuredApp: blog,
      isReturningHome: true,
      readEarlierRecordChanges: async () => moves,
    };
    return createRecordClient(back, blog).preview(sets, move);
  };
  test('the failback preview reports that home’s record set has weight 0', async () => {
    expect((await preview(weigh(0, 100))).fault).toMatch(/'home' has weight 0 .* only the weights/);
    expect(findZeroWeightFault([homeSet, standbySet], [], back)).toContain('only when the writer is at home');
  });
  test.each([
    [100, 0],
    [10, 90],
    [0, 0],
  ])(
    'the failback preview accepts and keeps weight %i for home and %i for the standby',
    async (Weight, standbyWeight) => {
      const { fault, setsToDestination } = await preview(weigh(Weight, standbyWeight));
      expect([fault, setsToDestination]).toEqual([undefined, [{ ...homeSet, Weight }]]);
    },
  );
  test('accepts weight 0 when another weighted record set points to home', () => {
    const green = alias(home.target, { SetIdentifier: 'green', Weight: 100 });
    expect(findZeroWeightFault([homeSet, green, standbySet], [], back)).toBeUndefined();
  });
  test('a rollback restores the target of a record set that has weight 0', () => {
    expect(planRecordRestore(weigh(0, 100), moves, back)).toEqual({
      moves: [{ before: weigh(0, 100)[0], after: homeSet }],
    });
  });
});
