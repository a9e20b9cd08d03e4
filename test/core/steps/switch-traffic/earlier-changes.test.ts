import { describe, expect, test } from 'vitest';
import { planRecordMoves, planRecordRestore } from '../../../../core/aws/record-moves.ts';
import { type RecordSet, summarizeRecordSet } from '../../../../core/aws/record-sets.ts';
import { requireZone } from '../../../../core/base/config/traffic-zone.ts';
import { swapSides } from '../../../../core/base/side.ts';
import { listFormerTargetWarnings } from '../../../../core/plan/former-targets.ts';
import { listChangesToUndo, listFormerRecordSets } from '../../../../core/steps/switch-traffic/earlier-changes.ts';
import { buildOperation } from '../../../lambdas/reconciler/operations.ts';
import { stepActing } from '../../../lambdas/steps/fixture.ts';
import { END_OPERATION, parseResource } from '../../acts.ts';
import { buildTestConfig, getShop, HOME } from '../../fixture.ts';

const { home, standby, record: Name } = requireZone(getShop().traffic);
const blog = buildTestConfig().applications['blog'] ?? expect.unreachable();
const traffic = { ...requireZone(blog.traffic), record: Name, home, standby };
const app = { ...getShop(), traffic };
const PAGE = 'd1.cloudfront.net';
const GREEN = `green.elb.${HOME}.amazonaws.com`;

const alias = (DNSName: string, more: object = {}): RecordSet => ({
  Name,
  Type: 'A',
  AliasTarget: { DNSName },
  ...more,
});
const plain = (Type: string, Value: string): RecordSet => ({ Name, Type, TTL: 30, ResourceRecords: [{ Value }] });

/** Plans a promote of these sets, people's change to each moved set, and then both ways back. */
function moveAndReturn(found: readonly RecordSet[], changeByHand = (set: RecordSet) => set) {
  const sets = planRecordMoves(found, traffic);
  const change = { resource: parseResource(`record ${Name}`), region: 'global', before: '', after: '', sets };
  const operations = [buildOperation([stepActing('switch-traffic', END_OPERATION, 110, change)])];
  const current = found.map((set) => {
    const move = sets.find(({ before }) => before === set);
    return move ? changeByHand(move.after) : set;
  });
  const { moves, fault } = planRecordRestore(current, listChangesToUndo(operations, app), swapSides(traffic));
  return {
    fault,
    byFailback: moves.map(({ after }) => after),
    byAbort: planRecordRestore(current, sets, swapSides(traffic)).moves.map(({ after }) => after),
    warnings: listFormerTargetWarnings(app, listFormerRecordSets(operations, app)),
  };
}

describe.each([
  ['an alias', alias(PAGE)],
  ['an IPv6 alias', alias(PAGE, { Type: 'AAAA' })],
  ['a CNAME', plain('CNAME', PAGE)],
  ['an address', plain('A', '192.0.2.1')],
  ['an IPv6 address', plain('AAAA', '2001:db8::1')],
  ['a bucket in the home region', alias(`s3-website-${HOME}.amazonaws.com`)],
  ['a load balancer in a third region', alias('page.elb.eu-west-1.amazonaws.com')],
])('a maintenance page as %s', (_, page) => {
  test('from before the promote is dropped and named by a failback, and restored by an abort', () => {
    const { byFailback, byAbort, warnings } = moveAndReturn([page]);
    expect(byFailback.map(summarizeRecordSet)).toMatchObject([{ type: page.Type, target: home.target }]);
    expect(warnings).toEqual([expect.stringContaining(`not back to ${summarizeRecordSet(page).target}.`)]);
    expect(byAbort).toEqual([page]);
  });
  test('that people show again after the promote stops the failback', () => {
    expect(moveAndReturn([page], () => page)).toMatchObject({
      byFailback: [],
      fault: expect.stringContaining('changed by hand'),
    });
  });
});

describe.each([
  ['failover', { Failover: 'PRIMARY' }, { Failover: 'SECONDARY' }],
  ['weighted', { Weight: 70 }, { Weight: 0 }],
  ['latency', { Region: HOME }, { Region: 'eu-west-1' }],
  ['geolocation', { GeoLocation: { CountryCode: '*' } }, { GeoLocation: { CountryCode: 'DE' } }],
  ['geoproximity', { GeoProximityLocation: { Bias: 3 } }, { GeoProximityLocation: { Bias: 0 } }],
  ['IP-based', { CidrRoutingConfig: { LocationName: '*' } }, { CidrRoutingConfig: { LocationName: 'l' } }],
])('%s record sets', (_, policy, otherPolicy) => {
  const own = alias(home.target, { SetIdentifier: 'own', HealthCheckId: 'h', ...policy });
  const page = alias(PAGE, { SetIdentifier: 'page', ...otherPolicy });
  const pointAtPage = (set: RecordSet): RecordSet => ({ ...set, AliasTarget: { DNSName: PAGE } });

  test('come home with their settings, and a page beside them stays', () => {
    expect(moveAndReturn([own, page])).toEqual({ byFailback: [own], byAbort: [own], warnings: [] });
  });
  test('are not recorded if people pointed them at a page before the promote', () => {
    expect(planRecordMoves([pointAtPage(own)], traffic)).toEqual([]);
  });
  test('are not overwritten if people pointed them at a page afterwards', () => {
    expect(moveAndReturn([own], pointAtPage)).toMatchObject({
      byFailback: [],
      byAbort: [],
      fault: expect.stringContaining(PAGE),
    });
  });
});

test.each([
  [0, { byFailback: [{ Weight: 100 }], fault: undefined }],
  [1, { byFailback: [], fault: expect.stringContaining('weight 1, now weight 100') }],
])('a failback does not restore the weight %i once people have raised it', (Weight, expected) => {
  const drained = alias(home.target, { SetIdentifier: 'own', Weight });
  expect(moveAndReturn([drained], (set) => ({ ...set, Weight: 100 }))).toMatchObject(expected);
});

test('a failback restores another load balancer at home, and names it', () => {
  expect(moveAndReturn([alias(GREEN)])).toMatchObject({
    byFailback: [alias(GREEN)],
    warnings: [expect.stringContaining(`sends users back to ${GREEN}`)],
  });
});
