import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { formatConfigProblem } from '../../../core/base/config/problem.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

type Raw = ReturnType<typeof parse>;

function warningsOf(change: (shop: Raw, file: Raw) => void): readonly string[] {
  const raw = parse(EXAMPLE_YAML);
  change(raw.applications.shop, raw);
  const result = parseConfig(stringify(raw));
  if (!result.ok) throw new Error(result.failure.map((problem) => formatConfigProblem(problem)).join('\n'));
  return result.value.warnings.map((warning) => formatConfigProblem(warning));
}

test('the example configuration produces no warnings', () => expect(warningsOf(() => undefined)).toEqual([]));

test('typographic quotation marks around a value get a warning, because they become part of it', () => {
  const warnings = warningsOf((shop) => {
    shop.traffic.flag.key = '“shop/active”';
    shop.drill.smokeTests[0].contains = 'The “Shop”';
  });
  expect(warnings).toEqual([
    expect.stringMatching(/applications\.shop\.traffic\.flag\.key is "“shop\/active”": .* straight/),
  ]);
});

test('an active capacity of zero gets a warning if the idle capacity is higher', () => {
  const [warning, ...others] = warningsOf((shop) => {
    shop.services[0].active = { min: 0, desired: 0, max: 4 };
    shop.services[1].active = { min: 0, desired: 0, max: 4 };
  });
  expect(warning).toMatch(
    /^muster\.yaml:\d+: applications\.shop\.services\.0\.active\.desired is 0: a promote would scale the standby from 1 to 0/,
  );
  expect(others).toEqual([]);
});

test('a list of two approvers gets a warning, because a deletion needs two besides the requester', () => {
  const [warning, ...others] = warningsOf((_, file) => {
    delete file.people.chen.approver;
  });
  expect(others).toEqual([]);
  expect(warning).toMatch(/approvals\.delete\.people is 2:/);
  const without = warningsOf((_, file) => {
    delete file.people.chen.approver;
    for (const app of Object.values<{ database: object }>(file.applications)) app.database = { kind: 'none' };
  });
  expect(without).toEqual([]);
});

test.each([
  [['home', 'standby'], 'Muster cannot probe the health endpoint or run HTTP smoke tests there. It uses target health'],
  [['standby'], 'takes it for a failing one'],
])('internal load balancers in %j give one warning', (sides, text) => {
  const warnings = warningsOf((shop) => {
    for (const side of sides) shop.traffic[side].target = `dualstack.internal-shop-1.${shop[side]}.elb.amazonaws.com`;
  });
  expect(warnings).toEqual([expect.stringContaining(text)]);
});

test.each([
  [undefined, true],
  [{ people: 2, expires_minutes: 60 }, true],
  [{ people: 2, requesterCounts: true }, false],
  [{ people: 1 }, false],
])('with two approvers, approvals.delete %j warns that no approver can request a deletion: %s', (rule, isWarned) => {
  const warnings = warningsOf((shop, file) => {
    file.applications = { shop };
    file.people.chen.approver = false;
    file.approvals.delete = rule;
  });
  const step =
    /only 2 approvers.*Name one more approver, or write `approvals: { delete: { people: 2, requesterCounts: true } }`/s;
  expect(warnings).toEqual(isWarned ? [expect.stringMatching(step)] : []);
});
