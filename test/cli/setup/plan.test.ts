import { expect, test, vi } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { describeChanges } from '../../../cli/setup/changes.ts';
import { tryReadDeployedConfig } from '../../../cli/setup/deployed-config.ts';
import { getValueAt, isMapping } from '../../../core/base/config/key-paths.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { withoutApplicationNames } from '../../../core/config/application-names.ts';
import { STAMP_OUTPUT } from '../../../core/deploy-check/own-stacks.ts';
import { buildEveryKind } from '../../../scripts/every-kind.ts';
import { clientError, fakeAws } from '../../lambdas/aws.ts';
import { describeCode } from '../cdk-stand-in.ts';
import { EXAMPLE, NO_BOOTSTRAP, openAccount, parse } from './account.ts';

// biome-ignore lint/suspicious/noExplicitAny: each row changes another part of the file
type Edit = (file: any) => unknown;

function edited(edit: Edit): string {
  const file = JSON.parse(JSON.stringify(parseYaml(EXAMPLE, { merge: true })));
  edit(file);
  return JSON.stringify(file);
}

/** Sets keys such as `blog.mode`, or deletes those that are undefined. `applications.` may be left out. */
const set =
  (values: Readonly<Record<string, unknown>>): Edit =>
  (file) => {
    for (const [key, value] of Object.entries(values)) {
      const path = key.replace(/^(shop|blog)\b/, 'applications.$1').split('.');
      Reflect.set(getValueAt(file, path.slice(0, -1)) as object, path.at(-1) ?? '', value);
    }
  };
const same: Edit = () => {};

const plan = (text: string, deployed = EXAMPLE, aws = {}) =>
  openAccount(text, deployed).setUp({ flags: { plan: true }, aws: { Query: clientError('AccessDenied'), ...aws } });

const NOOR = { 'people.noor': { name: 'Noor; Haddad', slack: 'U0NOOR', approver: true } };
const NO_BLOG = { blog: undefined, groups: undefined };
const ZONE_ROLE = {
  'blog.traffic.zoneRole': 'arn:aws:iam::444455556666:role/zone',
  'blog.traffic.hostedZoneId': 'Z0BLOG',
  'blog.drill.record': undefined,
};
const CLOUDFLARE = {
  'blog.drill.record': undefined,
  'blog.traffic': {
    strategy: 'cloudflare',
    record: 'blog.example.com',
    zoneId: 'a'.repeat(32),
    tokenSecret: 'blog/cloudflare',
    home: { target: 'blog-use2.elb.us-east-2.amazonaws.com' },
    standby: { target: 'blog-usw2.elb.us-west-2.amazonaws.com' },
  },
};
const inAccount = (externalId: string): Edit =>
  set({
    account: '111122223333',
    'blog.traffic.hostedZoneId': 'Z0BLOG',
    'blog.account': { id: '444455556666', externalId },
    'blog.services.0.home.targetGroupArn': undefined,
    'blog.services.0.standby.targetGroupArn': undefined,
  });
const TABLE = { kind: 'dynamodb-table', name: 'posts' };
const BUCKET = { kind: 's3-bucket', home: 'blog-use2', standby: 'blog-usw2' };
const PREFIXED = { 'deployment.resourcePrefix': 'prod-' };
/** With so many services, a pattern and its exceptions are shorter than their names. */
const sharePrefix =
  (mode: string): Edit =>
  (file) => {
    const { shop, blog } = file.applications;
    const inCluster = (service: string) => ({ cluster: 'prod-a', service: `prod-${service}` });
    const build = (name: string) => ({ ...shop.services[1], name, home: inCluster(name), standby: inCluster(name) });
    shop.services = ['a', 'b', 'c', 'd', 'e'].map(build);
    blog.services = [build('blog')];
    set({ ...PREFIXED, 'blog.mode': mode })(file);
  };

const REMOVES = 'Compared with what is deployed, this REMOVES:';
const AUTHORITY = 'It changes who may do what:';
const OTHER = 'It adds or changes:';
const RIGHTS = 'Its rights to change your applications, and to use secrets and roles:';

/** The kind of change, the deployed file, the new file, and parts of the plan in their order. */
const CHANGES: readonly (readonly [string, Edit, Edit, readonly string[]])[] = [
  [
    'a value',
    same,
    set({ 'shop.database.maxLoss_s': 3600 }),
    [OTHER, '~ applications.shop.database.maxLoss_s: 60 → 3600\n\nTo deploy'],
  ],
  ['a new key', same, set({ 'slack.command': '/failover' }), [OTHER, '+ slack.command: /failover']],
  [
    'a removed key',
    same,
    set({ 'blog.verify.writeUrl': undefined }),
    [REMOVES, '- applications.blog.verify.writeUrl: https://', 'This plan REMOVES applications.blog.verify.writeUrl.'],
  ],
  [
    'a list of values',
    same,
    set({ 'blog.verify.resolvers': ['1.1.1.1', '9.9.9.9'] }),
    ['resolvers: [1.1.1.1, 8.8.8.8] → [1.1.1.1, 9.9.9.9]'],
  ],
  [
    'a shorter list',
    same,
    set({ 'blog.verify.resolvers': ['1.1.1.1'] }),
    [REMOVES, '[1.1.1.1, 8.8.8.8] → [1.1.1.1]', 'This plan REMOVES items of applications.blog.verify.resolvers.'],
  ],
  [
    'a table that is removed beside a bucket',
    set({ 'blog.data': [TABLE, BUCKET] }),
    set({ 'blog.data': [BUCKET] }),
    [REMOVES, '- applications.blog.data.posts: {'],
  ],
  [
    'deleted restrictions',
    set({
      'blog.database.mayDelete': false,
      'blog.approvers': ['ana', 'bo', 'chen'],
      'slack.approverGroup': 'S0ONCALL',
    }),
    set({ 'slack.approverGroup': undefined }),
    [AUTHORITY, 'S0ONCALL → no restriction', 'mayDelete: false → true', '[ana, bo, chen] → all approvers'],
  ],
  [
    'a removed service',
    same,
    (file) => file.applications.shop.services.pop(),
    [
      REMOVES,
      '- applications.shop.services.orders: {',
      RIGHTS,
      '- ecs:UpdateService on service/shop/orders (us-east-1), service/shop/orders (us-west-2)',
    ],
  ],
  [
    'a new service',
    (file) => file.applications.shop.services.pop(),
    same,
    [OTHER, '+ applications.shop.services.orders: {', '+ ecs:UpdateService on service/shop/orders'],
  ],
  [
    'a new service in front',
    (file) => file.applications.shop.services.shift(),
    same,
    ['+ applications.shop.services.web: {', '~ applications.shop.services: [orders] → [web, orders]'],
  ],
  [
    'an order',
    same,
    (file) => file.applications.shop.services.reverse(),
    ['~ applications.shop.services: [web, orders] → [orders, web]'],
  ],
  [
    'a removed application',
    same,
    set(NO_BLOG),
    [
      REMOVES,
      '- applications.blog: Muster will neither watch',
      '- route53:ChangeResourceRecordSets on blog.example.com',
      'This plan REMOVES applications.blog',
    ],
  ],
  [
    'a new application',
    set(NO_BLOG),
    set({ 'blog.approvers': ['ana', 'bo', 'chen'] }),
    [
      AUTHORITY,
      '+ applications.blog.approvers: [ana, bo, chen]',
      '+ applications.blog.mode: move (the default). Muster may fail it over',
      OTHER,
      '+ applications.blog.database: {',
      'maxLoss_s: 300',
      RIGHTS,
    ],
  ],
  [
    'a new approver',
    same,
    set(NOOR),
    [AUTHORITY, '+ people.noor: Noor; Haddad (U0NOOR) becomes an approver\n\nTo deploy'],
  ],
  ['a leaver', set(NOOR), same, [REMOVES, '- people.noor: Noor; Haddad (U0NOOR) is no longer an approver']],
  [
    'a person who may now approve',
    same,
    set({ 'people.dee.approver': true }),
    [AUTHORITY, 'Dee Okafor (U0DEE) becomes an approver'],
  ],
  [
    'a person who may no longer approve',
    set({ 'people.dee.approver': true }),
    same,
    [REMOVES, 'Dee Okafor (U0DEE) is no longer an approver'],
  ],
  [
    'another account of an approver',
    same,
    set({ 'people.bo.slack': ['U0EVE'] }),
    [AUTHORITY, '~ people.bo.slack: [U0BO] → [U0EVE]'],
  ],
  [
    'a name that imitates a line',
    same,
    set({ 'people.noor': { ...NOOR['people.noor'], name: 'N\n+ x\u001b[2J' } }),
    [String.raw`"N\n+ x\e[2J" (U0NOOR) becomes`],
  ],
  [
    'a rule of approval',
    same,
    set({ 'approvals.promote.alone_after_minutes': 10 }),
    [AUTHORITY, '+ approvals.promote.alone_after_minutes: 10'],
  ],
  [
    'automatic failover',
    same,
    set({ 'blog.armed': {} }),
    [AUTHORITY, '+ applications.blog.armed: {veto_s: 60', 'of its roles change'],
  ],
  [
    'the right to delete',
    set({ 'blog.database.mayDelete': false }),
    set({ 'blog.database.mayDelete': true }),
    [AUTHORITY, 'mayDelete: false → true', RIGHTS, 'rds:DeleteDBCluster'],
  ],
  [
    'a lower mode',
    same,
    set({ 'blog.mode': 'drill' }),
    [AUTHORITY, 'blog.mode: move → drill', '- route53:ChangeResourceRecordSets on blog.example.com\n'],
  ],
  [
    'the mode drill',
    set({ 'blog.mode': 'observe' }),
    set({ 'blog.mode': 'drill' }),
    ['+ route53:ChangeResourceRecordSets on the test name drill.blog.example.com\n'],
  ],
  [
    'a deleted mode',
    set({ 'blog.mode': 'drill' }),
    same,
    [
      `${AUTHORITY}\n  ~ applications.blog.mode: drill → move (the default)`,
      '+ route53:ChangeResourceRecordSets on blog.example.com\n',
    ],
  ],
  [
    'a mode under a pattern',
    sharePrefix('observe'),
    sharePrefix('move'),
    [RIGHTS, '- Deny ecs:UpdateService on service/prod-a/prod-blog'],
  ],
  ['a stated default', same, set({ 'shop.mode': 'move' }), ['\nNo setting changes.\n\nTo deploy']],
  [
    'the default of restartTasks',
    same,
    set({ 'blog.restartTasks': undefined }),
    [`${OTHER}\n  ~ applications.blog.restartTasks: false → true (the default)`, '+ ecs:StopTask on task/blog/*'],
  ],
  [
    'a zone in another account',
    same,
    set(ZONE_ROLE),
    [
      REMOVES,
      '+ applications.blog.traffic.zoneRole: arn:',
      '+ sts:AssumeRole on role/zone (account 444455556666), role/zone-write (account 444455556666)',
    ],
  ],
  [
    'a zone that is only read',
    set({ 'blog.mode': 'drill' }),
    set({ ...ZONE_ROLE, 'blog.mode': 'drill' }),
    [REMOVES, '+ sts:AssumeRole on role/zone (account 444455556666)\n'],
  ],
  [
    'Cloudflare',
    same,
    set(CLOUDFLARE),
    [
      REMOVES,
      'strategy: record → cloudflare',
      '- route53:ChangeResourceRecordSets on blog.example.com',
      '+ lambda:InvokeFunction on',
      'muster-cloudflare-set',
      '+ secretsmanager:GetSecretValue on secret:blog/cloudflare-',
    ],
  ],
  [
    'secret headers',
    same,
    set({ 'blog.verify.headers': { secret: 'blog/headers' } }),
    ['+ secretsmanager:GetSecretValue on secret:blog/headers-'],
  ],
  [
    'a right to read',
    same,
    set({ 'blog.data': [{ kind: 'dynamodb-table', name: 'posts' }] }),
    ['+ applications.blog.data: [', 'of its roles change. npx cdk diff Muster'],
  ],
  [
    'another account',
    same,
    inAccount('hunter-1'),
    [
      REMOVES,
      'externalId: (not shown)',
      'service/blog/blog (us-east-2, account 444455556666)',
      'npx cdk deploy Access-444455556666',
    ],
  ],
  ['another external id', inAccount('hunter-1'), inAccount('hunter-2'), ['externalId: (not shown) → (not shown)']],
];

test.each(CHANGES)('the plan shows %s, without the ledger and without cdk', async (_, editDeployed, edit, parts) => {
  const { status, runs, said } = await plan(edited(edit), edited(editDeployed));
  expect({ status, runs }, said).toEqual({ status: 3, runs: [] });
  let rest = said;
  for (const part of parts) {
    expect(rest).toContain(part);
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
  expect(said).not.toMatch(/hunter|undefined|Another version/);
  if (!parts.includes(REMOVES)) expect(said).not.toContain('REMOVES');
});

const listLeafPaths = (value: unknown, path: readonly string[]): readonly (readonly string[])[] =>
  isMapping(value) || Array.isArray(value)
    ? Object.entries(value).flatMap(([key, child]) => listLeafPaths(child, [...path, key]))
    : [path];

test('the deployed code gives back every kind of application, and the plan hides no changed value of it', async () => {
  const config = buildEveryKind(() => ({}));
  fakeAws({ GetFunction: describeCode(config) });
  expect(await tryReadDeployedConfig('us-west-2')).toEqual(config);

  const hidden = listLeafPaths(withoutApplicationNames(config), []).filter((path) => {
    const [parent, key] = [getValueAt(config, path.slice(0, -1)) as object, path.at(-1) ?? ''];
    const value: unknown = Reflect.get(parent, key);
    if (value === undefined || key === 'kind' || key === 'mode') return false;
    const changed: Config = structuredClone(config);
    Reflect.set(
      getValueAt(changed, path.slice(0, -1)) as object,
      key,
      typeof value === 'boolean' ? !value : `${value}1`,
    );
    return describeChanges(config, changed).text === '';
  });
  expect(hidden).toEqual([]);
});

test('an unchanged file has no plan', async () => {
  expect(await plan(EXAMPLE)).toMatchObject({ status: 0, said: '' });
});

test('against another version, the plan says which rights it does not list', async () => {
  const account = openAccount(EXAMPLE, EXAMPLE);
  account.overrides.set('Muster', { Outputs: [{ OutputKey: STAMP_OUTPUT, OutputValue: '0.1.0 abc' }] });
  const { said } = await account.setUp({ flags: { plan: true } });
  expect(said).toMatch(/No setting changes\.\n\nAnother version is deployed.*CHANGELOG/);
});

test('a first plan names the test name of a drill, and the administrator of a bootstrap', async () => {
  const text = edited(set({ shop: undefined, groups: undefined, 'blog.mode': 'drill' }));
  const { said } = await openAccount(text).setUp({ flags: { plan: true }, aws: NO_BOOTSTRAP });
  expect(said).toContain('+ route53:ChangeResourceRecordSets on the test name drill.blog.example.com\n');
  expect(said).toMatch(/one is an administrator\.\n.*cdk bootstrap \S+us-west-2/);
});

const LINK = 'https://code.test/guard.zip?X-Amz-Signature=hunter';
const LINKED = { Code: { Location: LINK } };
const withLogin = (config: Config): Config =>
  JSON.parse(JSON.stringify(config).replace('https://blog.example.com/healthz', 'https://a:hunter@blog.example.com/'));

test.each<[string, () => object, (() => Promise<Response>) | undefined, string]>([
  ['is denied', () => clientError('AccessDeniedException'), undefined, 'lambda:GetFunction'],
  ['cannot be downloaded', () => LINKED, () => Promise.reject(new Error(LINK)), 'the download'],
  ['is refused by S3', () => LINKED, async () => new Response(LINK, { status: 403 }), 'the download'],
  ['has a password', () => describeCode(withLogin(parse(EXAMPLE))), undefined, 'this version refuses it'],
])('if the deployed code %s, the plan says so, shows the result, and prints no secret', async (_, answer, get, why) => {
  if (get !== undefined) vi.spyOn(globalThis, 'fetch').mockImplementation(get);
  const { status, said } = await plan(edited(set(NO_BLOG)), EXAMPLE, { GetFunction: answer });
  expect(status).toBe(3);
  expect(said).toMatch(new RegExp(`is not known, because ${why}.*NOT what it removes.*Approvers:`, 's'));
  expect(said).not.toContain('hunter');
});
