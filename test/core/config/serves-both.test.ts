import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { EXAMPLE_YAML } from '../fixture.ts';
import { type Path, problemsOf } from './mistakes.ts';

const EXAMPLE = readFileSync('examples/configs/both.yaml', 'utf8');
const ELB = 'arn:aws:elasticloadbalancing:us-west-2:111122223333';

/** Returns the keys that are refused after one change of the example. */
function listRefusedKeys(path: Path, value: unknown): readonly string[] {
  const document = parseDocument(EXAMPLE);
  if (value === undefined) document.deleteIn(['applications', ...path]);
  else document.setIn(['applications', ...path], value);
  return problemsOf(String(document)).map((problem) => problem.key.replace('applications.', ''));
}

test.each<[string, Path, unknown]>([
  ['cart.traffic.standbyCheckId', ['cart', 'traffic', 'standbyCheckId'], undefined],
  ['cart.traffic.standbyCheckId', ['cart', 'serves'], 'home'],
  ['cart.serves', ['cart', 'serves'], 'standby'],
  ['cart.traffic.routing', ['cart', 'traffic', 'routing'], 'failover'],
  ['cart.armed', ['cart', 'armed'], {}],
  [
    'cart.listener',
    ['cart', 'listener'],
    { arn: `${ELB}:listener/app/cart/1/2`, activeTargetGroupArn: `${ELB}:targetgroup/cart/1` },
  ],
  ['cart.database.kind', ['cart', 'database'], { kind: 'rds-replica', home: 'a', standby: 'b', maxLoss_s: 60 }],
  ['cart.data.0.writes', ['cart', 'data'], [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' }]],
  ['cart.services.0.idle.desired', ['cart', 'services', 0, 'idle'], { min: 0, desired: 0, max: 2 }],
  [
    'other.traffic.standbyCheckId',
    ['other'],
    parseDocument(EXAMPLE.replaceAll('cart', 'other')).toJS().applications.other,
  ],
])('`serves: both` rejects an invalid %s', (key, path, value) => expect(listRefusedKeys(path, value)).toContain(key));

test('`serves: both` rejects the traffic strategy `stop`', () => {
  const document = parseDocument(EXAMPLE_YAML);
  document.setIn(['applications', 'shop', 'serves'], 'both');
  expect(problemsOf(String(document)).map(({ key }) => key)).toContain('applications.shop.traffic.strategy');
});
