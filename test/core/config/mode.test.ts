import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseConfig } from '../../../core/config/parse.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

const EXAMPLE = parse(EXAMPLE_YAML);
const { home, standby, traffic: STOP_TRAFFIC } = EXAMPLE.applications.shop;
const CAPACITY = { active: { min: 1, desired: 1, max: 2 }, idle: { min: 0, desired: 0, max: 2 } };
const REPLICA = { kind: 'rds-replica', home: 'east', standby: 'west', maxLoss_s: 60 };

const buildApp = (name: string, keys: object): object => ({
  home,
  standby,
  database: 'none',
  traffic: {
    strategy: 'record',
    record: `${name}.example.com`,
    hostedZoneId: 'Z0123456789ABC',
    home: { target: `${name}-1.${home}.elb.amazonaws.com` },
    standby: { target: `${name}-2.${standby}.elb.amazonaws.com` },
  },
  verify: { healthUrl: `https://${name}.example.com/health` },
  ...keys,
});

/** Returns each error and warning as the text of its line, and its fix. */
function check(shop: object, blog: object = {}, top: object = {}) {
  const applications = { shop: buildApp('shop', shop), blog: buildApp('blog', blog) };
  const text = stringify({ ...EXAMPLE, applications, ...top }, { aliasDuplicateObjects: false });
  const result = parseConfig(text);
  const lines = (result.ok ? result.value.warnings : result.failure).map(
    ({ line = 0, fix }) => `${text.split('\n')[line - 1]?.trim()} -> ${fix}`,
  );
  return result.ok ? { errors: [], warnings: lines } : { errors: lines, warnings: [] };
}

const withDriver = (observe: string, set: string): object => ({
  services: [{ kind: 'function', name: 'web', function: { observe, set }, ...CAPACITY }],
});
const withService = (kind: string, target: object): object => ({
  services: [{ kind, name: 'web', home: target, standby: target, ...CAPACITY }],
});
const withAurora = (name: string, more: object = {}): object => ({
  database: {
    kind: 'aurora-global',
    globalCluster: name,
    home: name,
    standby: `${name}-west`,
    maxLoss_s: 60,
    homeInstances: ['application-autoscaling-*'],
    ...more,
  },
});

test.each(['watch', 'Observe', 'off', '', null, false, 0])('rejects the invalid mode %j', (mode) => {
  expect(check({ mode }).errors).toEqual([expect.stringMatching(/^mode:.* -> .*observe/)]);
});

test.each<[RegExp, object, object?]>([
  [/^mayDelete: null -> /, { database: { ...REPLICA, mayDelete: null } }],
  [/^mayDelete: false -> move this key to applications\.shop\.database$/, { mayDelete: false }],
  [/^armed: .* -> remove armed, or write `mode: move`/, { mode: 'drill', armed: {} }],
  [/^mode: observe -> add `recordsInStack`/, { mode: 'observe', traffic: STOP_TRAFFIC }],
  [/^replaceStandby: true -> remove/, { database: { ...REPLICA, mayDelete: false, replaceStandby: true } }],
  [/^set: both -> .*function.observe names it too/, { mode: 'observe', ...withDriver('both', 'both') }],
  [/^set: both -> .*`mode: drill`/, { mode: 'drill', ...withDriver('both', 'both') }],
  [
    /^function: hook -> .*smokeTests.0.function names it too/,
    {
      mode: 'drill',
      steps: { ready: { title: 'Warm', function: 'hook' } },
      drill: { smokeTests: [{ kind: 'lambda', name: 'one', function: 'hook' }] },
    },
  ],
  [/^mayDelete: false -> .*for blog/, withAurora('shop', { mayDelete: false }), withAurora('blog')],
  [
    /^mode: observe -> .*may delete 'east' for blog/,
    { mode: 'observe', database: REPLICA },
    { database: { ...REPLICA, standby: 'other' } },
  ],
])('rejects a contradictory `mode` or `mayDelete` setting: %s', (error, shop, blog = {}) => {
  expect(check(shop, blog).errors).toEqual([expect.stringMatching(error)]);
});

test.each([true, false])('`mode: observe` accepts `recordsInStack: %s` with `armed: false`', (recordsInStack) => {
  expect(check({ mode: 'observe', armed: false, traffic: { ...STOP_TRAFFIC, recordsInStack } }).errors).toEqual([]);
});

test('warns when a group includes an application with `mode: drill`', () => {
  expect(check({ mode: 'drill' }, {}, { groups: { both: [['blog', 'shop']] } }).warnings).toEqual([
    expect.stringMatching(/^- shop -> .*leaves it out/),
  ]);
});

test.each<[string, (name: string) => object]>([
  ['the function scale', () => withDriver('look', 'scale')],
  [
    'the listener arn',
    () => ({ fence: { listeners: [`arn:aws:elasticloadbalancing:${home}:111122223333:listener/app/main/1/2`] } }),
  ],
  [
    'the tasks of the ECS cluster main',
    (service) => ({ restartTasks: true, ...withService('ecs', { cluster: 'main', service }) }),
  ],
  [
    'the driver of the EKS cluster main',
    (namespace) => withService('eks', { cluster: 'main', namespace, deployment: 'web' }),
  ],
])('applications that share %s get a warning only if their modes differ', (label, buildKeys) => {
  const listWarnings = (mode: string) =>
    check({ ...buildKeys('shop'), mode: 'observe' }, { ...buildKeys('blog'), mode }).warnings.filter((text) =>
      text.includes('IAM'),
    );
  expect(listWarnings('move')).toEqual([
    expect.stringContaining(`mode: observe -> IAM cannot enforce it for ${label}`),
  ]);
  expect(listWarnings('observe')).toEqual([]);
});

test.each([
  [{ mode: 'drill' }, 'it has `mode: drill`,'],
  [{}, 'it has `mode: move` by default,'],
])('refuses `deployment.observeOnly` beside an application with %o', (blog, reason) => {
  const top = { deployment: { observeOnly: true } };
  expect(check({ mode: 'observe' }, blog, top).errors).toEqual([
    expect.stringContaining(`observeOnly: true -> remove this key, or write \`mode: observe\` in blog: ${reason}`),
  ]);
  expect(check({ mode: 'observe' }, { mode: 'observe' }, top).errors).toEqual([]);
  expect(check({ mode: 'observe' }, blog, { deployment: { observeOnly: false } }).errors).toEqual([]);
});
