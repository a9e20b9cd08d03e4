import { describe, expect, test } from 'vitest';
import {
  findZeroWeightFault,
  getPreviousRecordTargets,
  isSameRecordSet,
  listNewestRecordMoves,
  planRecordMoves,
  planRecordRestore,
  rebaseMoveOnCurrentHome,
} from '../../../core/aws/record-moves.ts';
import type { RecordSet } from '../../../core/aws/record-sets.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { swapSides } from '../../../core/base/side.ts';
import { buildTestConfig } from '../fixture.ts';

const { blog } = buildTestConfig().applications;
if (blog === undefined) throw new Error('muster.yaml has no application blog');
const traffic = requireZone(blog.traffic);
const { home, standby } = traffic;
const back = swapSides(traffic);
const cdn = { target: 'd1.cloudfront.net', zoneId: 'ZCDN' };
const alias = ({ target, zoneId }: typeof home, more: RecordSet = {}): RecordSet => ({
  Name: 'blog.example.com',
  Type: 'A',
  AliasTarget: { DNSName: target, HostedZoneId: zoneId, EvaluateTargetHealth: false },
  ...more,
});
const alias6 = (to: typeof home, more: RecordSet = {}): RecordSet =>
  alias({ ...to, target: `dualstack.${to.target}` }, { Type: 'AAAA', ...more });
const cname = (Value: string, TTL = 60): RecordSet => ({
  Name: 'blog.example.com',
  Type: 'CNAME',
  TTL,
  ResourceRecords: [{ Value }],
});
const weight = (SetIdentifier: string, Weight: number): RecordSet => ({ SetIdentifier, Weight });
const PRIMARY = { SetIdentifier: 'first', Failover: 'PRIMARY' };
const SECONDARY = { SetIdentifier: 'second', Failover: 'SECONDARY' };

describe('moving record sets to the standby', () => {
  const checked = (more: RecordSet): RecordSet => alias(standby, { HealthCheckId: 'h', ...more });
  const page = alias(cdn, weight('page', 0));
  test.each([
    ['is the SECONDARY of a CDN', [checked(SECONDARY), alias(cdn, PRIMARY)], false],
    ['has weight 0', [checked(weight('site', 0)), page], false],
    ['is alone', [checked(weight('site', 1))], false],
    ['shares its users', [checked(weight('site', 1)), page, alias(cdn, weight('cdn', 1))], false],
    ['has a fallback in the standby', [checked(PRIMARY), alias(standby, SECONDARY)], false],
    ['has a fallback at home', [checked(PRIMARY), alias(home, SECONDARY)], false],
    ['has only a page of its type', [checked(weight('site', 1)), page, alias6(standby, weight('site', 1))], true],
  ])(
    'removes the standby record’s health check only if it falls back to a maintenance page: the record %s',
    (_, sets, losesCheck) => {
      expect(planRecordMoves(sets, traffic).some(({ before }) => before === sets[0])).toBe(losesCheck);
    },
  );
  test.each([
    ['no set', [], false, [alias(standby)]],
    ['no set', [], true, [alias(standby), alias6(standby)]],
    ['A and AAAA', [alias(standby), alias6(standby)], true, []],
    ['only AAAA', [alias6(standby)], false, []],
    ['a weighted A', [alias(standby, weight('a', 1))], true, []],
  ])('creates a simple record set only if it is missing: %s (%#)', (_, sets, ipv6, made) => {
    expect(planRecordMoves(sets, { ...traffic, ipv6 })).toEqual(made.map((after) => ({ after })));
  });
  test('lists the previous target of each moved record set', () => {
    const moves = [
      { before: alias(home, PRIMARY), after: alias(standby, PRIMARY) },
      { before: cname('old.example.net'), after: cname(standby.target) },
      { after: alias6(standby) },
    ];
    expect(getPreviousRecordTargets(moves)).toEqual({
      'blog.example.com A first': home.target,
      'blog.example.com CNAME': 'old.example.net',
    });
  });
});

describe('restoring record sets from the ledger', () => {
  const [before, after] = [alias(home, weight('a', 5)), alias(standby, weight('a', 5))];
  const www = { Name: 'www.example.com' };
  test('restores each of several record sets to its own previous value', () => {
    const oldSets = [before, alias(home, weight('b', 7)), alias6(home, weight('a', 5)), alias(cdn, www)];
    const moves = planRecordMoves(oldSets, { ...traffic, names: [www.Name] });
    const now = moves.map((move) => move.after).toReversed();
    expect(planRecordRestore(now, listNewestRecordMoves([moves]).toReversed(), { ...back, names: [www.Name] })).toEqual(
      {
        moves: oldSets.map((old, index) => ({ before: moves[index]?.after, after: old })),
      },
    );
  });
  test('uses the later change when one operation moved a record set twice', () => {
    const later = { before: { ...before, Weight: 9 }, after };
    expect(listNewestRecordMoves([[{ before, after }, later]])).toEqual([later]);
  });
  test('points a record set that Muster created at home’s current load balancer', () => {
    const made = rebaseMoveOnCurrentHome({ after: alias6(standby) }, cdn, traffic);
    expect(planRecordRestore([made.after], [made], back)).toEqual({
      moves: [{ before: made.after, after: alias6(home) }],
    });
  });
  test.each([
    ['one of its type leads home', [alias(home)], false],
    ['only another type leads home', [alias6(home)], true],
    ['the other leads elsewhere', [alias(standby)], true],
  ])('reports a deleted record set unless another one replaces it: %s', (_, now, isFault) => {
    const fault = expect.stringContaining("A 'a' was deleted by hand, it was weight 5");
    expect(planRecordRestore(now, [{ before, after }], back)).toEqual({ moves: [], ...(isFault && { fault }) });
  });
  test('reports a manually changed record set although another one points to home', () => {
    const now = [{ ...after, Weight: 6 }, alias(home, weight('b', 1))];
    expect(planRecordRestore(now, [{ before, after }], back).fault).toMatch(/by hand: weight 5, now weight 6$/);
  });
  const evaluating = { AliasTarget: { ...alias(standby).AliasTarget, EvaluateTargetHealth: true } };
  const inCountry = (CountryCode: string) => alias(standby, { GeoLocation: { CountryCode } });
  test.each([
    ['CNAME was changed by hand: TTL 60, now TTL 5', cname(standby.target), cname(standby.target, 5)],
    [`CNAME was changed by hand: -> ${standby.target}, now -> ${cdn.target}`, cname(standby.target), cname(cdn.target)],
    ['A was changed by hand: no such part, now evaluate target health', alias(standby), alias(standby, evaluating)],
    ['A was changed by hand, in GeoLocation', inCountry('DE'), inCountry('FR')],
    [`A was deleted by hand, it was -> ${standby.target}`, alias(standby), undefined],
  ])('the error for a manually changed record set names only the differences: %s', (says, written, now) => {
    expect(planRecordRestore(now === undefined ? [] : [now], [{ after: written }], back)).toEqual({
      moves: [],
      fault: `blog.example.com ${says}`,
    });
  });
  test('record set comparison ignores the order of values and an omitted `false`', () => {
    const withValues = (...values: string[]) => ({ ResourceRecords: values.map((Value) => ({ Value })) });
    expect(isSameRecordSet(withValues('192.0.2.1', '192.0.2.2'), withValues('192.0.2.2', '192.0.2.1'))).toBe(true);
    const AliasTarget = { DNSName: home.target, HostedZoneId: home.zoneId };
    expect(isSameRecordSet(alias(home), alias(home, { AliasTarget }))).toBe(true);
  });
});

describe('restoring record sets without the ledger', () => {
  test('restores an AAAA record while leaving an A record that already points to home', () => {
    const sets = [alias(home, PRIMARY), alias(standby, SECONDARY), alias6(standby, PRIMARY), alias6(cdn, SECONDARY)];
    expect(planRecordRestore(sets, [], back)).toEqual({ moves: [{ before: sets[2], after: alias6(home, PRIMARY) }] });
  });
  test.each([
    ['a failover pair', [alias(standby, PRIMARY), alias(standby, SECONDARY)]],
    ['a simple set', [alias(home)]],
  ])('does not guess which weighted AAAA record to restore when the A records are %s', (_, others) => {
    const { moves, fault } = planRecordRestore([...others, alias6(standby, weight('a', 1))], [], back);
    expect(moves.filter(({ after }) => after.Type === 'AAAA')).toEqual([]);
    expect(fault).toMatch(
      /^the ledger does not know which set of blog.example.com pointed to home \(AAAA weight 1 [^,]*$/,
    );
  });
});

test.each([
  ['home has weight 0', [alias(home, weight('a', 0))], true],
  ['only IPv6 users come home', [alias(home, weight('a', 0)), alias6(home, weight('a', 1))], true],
  [
    'only users of another name do',
    [alias(home, weight('a', 0)), alias(home, { ...weight('a', 1), Name: 'www' })],
    true,
  ],
  ['a static page has weight 0', [alias(cdn, weight('page', 0))], false],
  ['home has weight 1', [alias(home, weight('a', 1))], false],
])('reports DNS weights only if they keep all users in the standby: %s', (_, sets, isFault) => {
  expect(findZeroWeightFault([...sets, alias(standby, weight('b', 100))], [], back)).toEqual(
    isFault ? expect.stringContaining("A 'a' has weight 0 and 'b' has 100") : undefined,
  );
});
