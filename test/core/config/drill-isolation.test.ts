import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

const ALARMS = 'alarms: [shop-no-healthy-targets]';
const ONE = '{ subnets: [subnet-0a1b2c3d] }';
const list = (count: number, start: string): string => Array.from({ length: count }, (_, nth) => start + nth).join();
const withKey = (isolate: string): string =>
  EXAMPLE_YAML.replace('    drill:\n', `    drill:\n      isolate: ${isolate}\n`);
const ELSEWHERE = '    account: { id: "222233334444", externalId: abc }\n    drill:\n';

test('`drill.isolate` accepts six subnets, five alarms and 30 minutes', () => {
  const text = withKey(`{ subnets: [${list(6, 'subnet-0a1b2c3')}], for_minutes: 30 }`);
  expect(parseConfig(text.replace(ALARMS, `alarms: [${list(5, 'a')}]`)).ok).toBe(true);
});

test.each([
  ['no alarm', withKey(ONE).replace(ALARMS, ''), 'drill.isolate', 'add an alarm'],
  ['six alarms', withKey(ONE).replace(ALARMS, `alarms: [${list(6, 'a')}]`), 'verify.alarms', 'at most 5'],
  ['another account', withKey(ONE).replace('    drill:\n', ELSEWHERE), 'drill.isolate', 'its own account'],
  ['no subnet', withKey('{ subnets: [] }'), 'drill.isolate.subnets', 'at least one'],
  ['seven subnets', withKey(`{ subnets: [${list(7, 'subnet-0a1b2c3')}] }`), 'drill.isolate.subnets', 'at most 6'],
  ['a subnet twice', withKey('{ subnets: [subnet-0a1b2c3d, subnet-0a1b2c3d] }'), 'drill.isolate.subnets', 'once'],
  ['a pattern', withKey('{ subnets: ["subnet-*"] }'), 'drill.isolate.subnets', "a subnet's id"],
  ['31 minutes', withKey(ONE.replace(' }', ', for_minutes: 31 }')), 'drill.isolate.for_minutes', '1 to 30'],
])('rejects `drill.isolate` with %s', (_, text, key, fix) => {
  const parsed = parseConfig(text);
  const line = text.split('\n').findIndex((row) => row.includes(key === 'verify.alarms' ? 'alarms: [a' : 'isolate:'));
  expect(parsed.ok ? [] : parsed.failure).toContainEqual(
    expect.objectContaining({
      line: line + 1,
      key: expect.stringContaining(`applications.shop.${key}`),
      fix: expect.stringContaining(fix),
    }),
  );
});
