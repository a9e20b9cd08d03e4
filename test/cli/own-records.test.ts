import { expect, test } from 'vitest';
import { escapeRecordName, getHealthUrl, getHostToResolve } from '../../core/aws/alias.ts';
import { isUserFacingSet, summarizeRecordSet } from '../../core/aws/record-sets.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import { checkRoutingPolicy } from '../../core/traffic/record/checks.ts';
import type { RecordTraffic } from '../../core/traffic/record/rules.ts';
import { aliasRecord, aurora, draft, getBalancerHost, HOME, STANDBY, web } from './terraform-shapes.ts';

const { text } = await draft(...web(), ...aurora(), aliasRecord('app', getBalancerHost(HOME)));
const parseWith = (lines: string) => parseConfig(text.replace('record: app.desk.example', lines));
function getApp(lines: string) {
  const result = parseWith(lines);
  const app = result.ok ? result.value.config.applications['app'] : undefined;
  if (app === undefined) throw new Error(JSON.stringify(result));
  return app;
}
const set = (Name: string, region: string, more = {}) => ({
  Name,
  Type: 'A',
  AliasTarget: { DNSName: getBalancerHost(region) },
  ...more,
});

test.each([
  ['record: app.desk.example\n      names: [app-euc1.desk.example]', 'traffic.names.0'],
  ['record: app.eu-central-1.desk.example', 'traffic.record'],
  [`record: ${getBalancerHost(HOME)}`, 'traffic.record'],
  ['record: "*.other.example"', 'verify.healthUrl'],
  ['record: "a.*.desk.example"', 'traffic.record'],
  ['record: app.desk.example\n      routing: multivalue', 'traffic.routing'],
])('parseConfig rejects the traffic setting %s', (lines, key) => {
  expect(parseWith(lines)).toMatchObject({ ok: false, failure: [{ key: `applications.app.${key}` }] });
});

test('a plan refuses to move a region-specific DNS name', () => {
  const findFault = (other: string) =>
    getTrafficRules(getApp(`record: app-primary.desk.example\n      names: [${other}]`).traffic).findMoveBlocker(
      [set('app-primary.desk.example', HOME), set(other, STANDBY)].map(summarizeRecordSet),
    );
  expect(findFault('app-dr.desk.example')).toContain("a region's own name never moves");
  expect(findFault('www.desk.example')).toBeUndefined();
});

test('a wildcard record is matched against Route 53’s escaped name', () => {
  const app = getApp('record: "*.desk.example"\n      names: ["*.shop.desk.example"]');
  expect(isUserFacingSet(set('\\052.desk.example.', HOME), app.traffic.record)).toBe(true);
  expect(escapeRecordName(app.traffic.record)).toBe('\\052.desk.example');
  expect([getHostToResolve(app), getHostToResolve(app, '*.shop.desk.example')]).toEqual([
    'app.desk.example',
    'muster-check.shop.desk.example',
  ]);
  expect(getHealthUrl(app, '*.shop.desk.example')).toBe(app.verify.healthUrl);
});

test('doctor compares traffic.routing with the record sets', () => {
  const pair = [
    set('app.desk.example', HOME, { Failover: 'PRIMARY' }),
    set('app.desk.example', STANDBY, { Failover: 'SECONDARY' }),
  ];
  const check = (line: string, sets = pair) =>
    JSON.stringify(
      checkRoutingPolicy(
        getApp(`record: app.desk.example\n      ${line}`).traffic as RecordTraffic,
        sets.map(summarizeRecordSet),
      ),
    );
  expect(check('routing: failover')).not.toContain('set traffic.routing');
  for (const line of ['', 'routing: weighted']) expect(check(line)).toContain('set traffic.routing: failover ');
  expect(check('routing: failover', pair.slice(0, 1))).toContain('set traffic.routing: failover-page');
  expect(check('', [set('app.desk.example', HOME)])).toBe('[]');
});
