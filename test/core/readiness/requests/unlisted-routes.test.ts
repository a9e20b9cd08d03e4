import { describe, expect, test } from 'vitest';
import type { ServiceConfig } from '../../../../core/base/config/schema.ts';
import { toLeftService } from '../../../../core/base/left-behind.ts';
import type { Side } from '../../../../core/base/side.ts';
import { type CheckContext, ReadError } from '../../../../core/checks/check.ts';
import type { Readiness } from '../../../../core/events/readiness.ts';
import { findHoldingFinding } from '../../../../core/watch/armed/holding-findings.ts';
import { getShop, HOME, STANDBY } from '../../fixture.ts';
import {
  type Account,
  ADMIN,
  AT_ENTRANCE,
  check,
  createContext,
  HEADER,
  REGEX,
  type Rule,
  SHOP,
  WITH_LISTENER,
  WWW,
} from './account.ts';

const {
  home: { target: AT_HOME },
  standby: { target: IN_STANDBY },
} = getShop().traffic;
const CHECKOUT: Rule = { path: '/checkout/*', to: 'checkout' };
const API: Rule = { path: '/api/*', to: 'api' };
const OWN_HOST: Rule = { host: SHOP, to: 'web' };
const WIKI: Rule = { host: WWW, to: 'wiki' };
const OFFICE = { Field: 'source-ip', SourceIpConfig: { Values: ['192.0.2.0/24'] } };
const WITH_SECRET: Rule = { condition: HEADER, to: 'web' };

const healthy = (count: number): readonly string[] => Array(count).fill('healthy');
const atHome = (...rules: readonly Rule[]): Account => ({ home: { rules } });
/** Both regions have the rule of `checkout`. */
const withTargets = (home: readonly string[], standby: readonly string[], rule = CHECKOUT): Account => ({
  home: { rules: [rule], targets: { checkout: home } },
  standby: { rules: [rule], targets: { checkout: standby } },
});
const split = (weights: Readonly<Record<string, number>>): object => ({
  ForwardConfig: {
    TargetGroups: Object.entries(weights).map(([name, Weight]) => ({ TargetGroupArn: `home/${name}`, Weight })),
  },
});
const EMPTY = withTargets(healthy(2), []);
const FEW = withTargets(healthy(5), healthy(2));
const FILLED = withTargets(healthy(2), healthy(2));

interface Compute {
  readonly isCold?: boolean;
  readonly isUnnamed?: boolean;
}
/** Makes `web` the only service, and gives it another kind. */
const runOn = (kind: ServiceConfig['kind'], { isCold, isUnnamed }: Compute = {}): Account => ({
  app: ({ services: [web] }) => {
    const locate = (side: Side): object => ({
      ...web?.[side],
      group: 'web',
      ...(isUnnamed && { targetGroupArn: undefined }),
    });
    const idle = { min: 0, desired: isCold ? 0 : 1, max: 4 };
    return { services: [{ ...web, kind, idle, home: locate('home'), standby: locate('standby') }] };
  },
});

const listFindings = ({ findings }: Readiness): readonly string[] =>
  findings.map(({ verdict, what }) => `${verdict}: ${what}`);

const NO_TARGET = `${SHOP}/checkout/* goes to checkout, which Muster does not move, and ${STANDBY} has no target for it`;
const CAUGHT = `${STANDBY} sends it to web`;

describe.each<ServiceConfig['kind']>(['ecs', 'ec2', 'eks', 'function'])('beside a service of the kind %s', (kind) => {
  test.each<[string, Account, string]>([
    ['has no target', EMPTY, NO_TARGET],
    ['lacks the rule', atHome(CHECKOUT), CAUGHT],
    ['refuses the path', { ...atHome(CHECKOUT), standby: { rules: [{ ...CHECKOUT, to: 404 }] } }, 'refuses it'],
  ])('a route fails if the standby %s', async (_, account, text) => {
    const context = createContext({ ...account, ...runOn(kind) });
    const { findings } = await check(context);

    expect(findings).toMatchObject([
      { verdict: 'fail', what: expect.stringContaining(text), leftBehind: toLeftService('checkout') },
    ]);
    expect(findings[0]?.fix).toContain('add /checkout/* to readiness.accept');
    expect(findHoldingFinding(context.app, findings)).toBeUndefined();
  });

  test('a route passes if it runs in both regions', async () => {
    const { findings, passed } = await check(createContext({ ...FILLED, ...runOn(kind) }));
    expect([findings, passed]).toEqual([[], expect.arrayContaining(['listener-rules'])]);
  });
});

test.each<[string, Account, string]>([
  ['only targets that drain or have stopped', withTargets(healthy(2), ['draining', 'unused']), NO_TARGET],
  ['a Lambda function at home only', withTargets(['unavailable'], []), NO_TARGET],
  ['a Lambda function beside listed ones', { ...EMPTY, ...runOn('lambda', { isUnnamed: true }) }, NO_TARGET],
  ['a file without services', { ...EMPTY, app: () => ({ services: [] }) }, NO_TARGET],
  ['a cold ECS service, which cannot fill the group', { ...EMPTY, ...runOn('ecs', { isCold: true }) }, NO_TARGET],
  ['a cold Auto Scaling group, which cannot either', { ...EMPTY, ...runOn('ec2', { isCold: true }) }, NO_TARGET],
  ['a warm Deployment, which would be in the group', { ...EMPTY, ...runOn('eks', { isUnnamed: true }) }, NO_TARGET],
  [
    'a rule with two paths',
    withTargets(healthy(2), [], { ...CHECKOUT, path: ['/checkout', '/checkout/*'] }),
    'no target',
  ],
  ['a path for the office', atHome({ ...CHECKOUT, condition: OFFICE }), CAUGHT],
  [
    'a path behind a CDN’s secret header',
    {
      home: { rules: [{ ...CHECKOUT, condition: HEADER }, WITH_SECRET], otherwise: 403 },
      standby: { rules: [WITH_SECRET], otherwise: 403 },
    },
    CAUGHT,
  ],
  [
    'a narrower path of a listed service',
    { home: { rules: [{ path: '/api/v2/*', to: 'v2' }, API] }, standby: { rules: [API] } },
    'sends it to api',
  ],
  [
    'a narrower path of another unlisted service',
    { home: { rules: [{ path: '/checkout/v2/*', to: 'v2' }, CHECKOUT] }, standby: { rules: [CHECKOUT] } },
    'sends it to checkout',
  ],
  [
    'a path that falls to an unlisted front page',
    { home: { rules: [CHECKOUT, OWN_HOST], otherwise: 404 }, app: () => ({ services: [] }) },
    CAUGHT,
  ],
  ['a finished shift of weight', atHome({ ...CHECKOUT, to: split({ web: 0, checkout: 1 }) }), CAUGHT],
  ['a host that follows the record', { ...atHome(WIKI), dns: { [WWW]: SHOP } }, `${WWW} goes to wiki`],
  [
    'a host that the standby refuses',
    {
      home: { rules: [OWN_HOST, WIKI], otherwise: 404 },
      standby: { rules: [OWN_HOST], otherwise: 404 },
      dns: { [WWW]: SHOP },
    },
    'refuses it',
  ],
  [
    'a host that the file names',
    { ...atHome(WIKI), app: ({ traffic }) => ({ traffic: { ...traffic, names: [WWW] } }) },
    CAUGHT,
  ],
  ['a further entrance', { ...EMPTY, ...AT_ENTRANCE }, `${ADMIN}/checkout/* goes to checkout`],
  ['a load balancer behind a Network Load Balancer', { ...EMPTY, balancer: 'other', targetType: 'network' }, NO_TARGET],
  [
    'a switched listener that lacks the rule',
    { ...atHome(CHECKOUT), standby: { otherwise: 503 }, ...WITH_LISTENER },
    CAUGHT,
  ],
  ['a switched listener without targets', { ...EMPTY, ...WITH_LISTENER }, NO_TARGET],
  ['a promote that has left it behind', { ...EMPTY, isAway: true }, NO_TARGET],
])('a route fails with %s', async (_, account, text) => {
  const findings = listFindings(await check(createContext(account)));
  expect(findings).toEqual([expect.stringContaining(text)]);
  expect(findings[0]).toMatch(/^fail: /);
});

test.each<[string, Account, string]>([
  ['fewer than half of home’s targets', FEW, 'too few healthy targets'],
  ['only unhealthy targets', withTargets(healthy(2), ['unhealthy']), 'too few healthy targets'],
  ['a cold Deployment', { ...EMPTY, ...runOn('eks', { isCold: true }) }, 'unless web fills that group'],
  ['a cold driver', { ...EMPTY, ...runOn('function', { isCold: true }) }, 'unless web fills that group'],
  ['a Deployment that may own both groups', { ...atHome(CHECKOUT), ...runOn('eks', { isUnnamed: true }) }, CAUGHT],
  ['the team’s own step', { ...EMPTY, app: () => ({ steps: { capacity: { function: 'start' } } }) }, NO_TARGET],
  ['the team’s own switch', { ...EMPTY, app: () => ({ switches: [{ kind: 'function', name: 'start' }] }) }, NO_TARGET],
  [
    'a service that people have stopped at home',
    { ...withTargets([], healthy(2)), isAway: true },
    `${HOME} has no target`,
  ],
  ['production’s new route', { standby: { rules: [CHECKOUT] }, isAway: true }, `${HOME} sends it to web`],
])('a route only warns with %s', async (_, account, text) => {
  expect((await check(createContext(account))).findings).toMatchObject([
    { verdict: 'warn', what: expect.stringContaining(text), leftBehind: toLeftService('checkout') },
  ]);
});

const PREVIEWS = '*.preview.example.com';
const SOUND_WITHOUT_CALLS: readonly (readonly [string, Account])[] = [
  ['listed services', { home: { rules: [API] }, standby: { rules: [API] } }],
  ['a canary with weight 0', { home: { otherwise: split({ web: 1, canary: 0 }) } }],
  ['a canary with a share', { home: { otherwise: split({ web: 9, canary: 1 }) } }],
  ['a canary by header', atHome({ condition: HEADER, to: 'canary' })],
  ['a canary by address', atHome({ condition: OFFICE, to: 'canary' })],
  ['a canary of one path', atHome({ ...CHECKOUT, condition: HEADER })],
  ['a canary that is empty in the standby', withTargets(healthy(1), [], { condition: HEADER, to: 'checkout' })],
  [
    'a maintenance page at home',
    {
      home: { rules: [{ path: '*', to: 'page' }], certificates: [WWW] },
      standby: { certificates: [WWW] },
      dns: { [WWW]: SHOP },
    },
  ],
  ['a new blue/green group at home', { home: { rules: [{ path: '/static/*', to: 'new' }], otherwise: 'new' } }],
  ['a new blue/green group of one path', { ...atHome({ ...API, to: 'new' }), standby: { rules: [API] } }],
  ['a neighbour’s host', { ...atHome(WIKI), dns: { [WWW]: AT_HOME } }],
  ['a neighbour’s pair of records', { ...atHome(WIKI), dns: { [WWW]: { [AT_HOME]: 1, [IN_STANDBY]: 1 } } }],
  [
    'a preview under a wildcard record',
    { ...atHome({ host: 'pr-7.preview.example.com', to: 'pr-7' }), dns: { [PREVIEWS]: SHOP } },
  ],
  ['one rule for all previews', { ...atHome({ host: PREVIEWS, to: 'previews' }), dns: { [PREVIEWS]: SHOP } }],
  ['a path of another listed application', { ...atHome(CHECKOUT), neighbour: ['checkout'] }],
  [
    'a redirect in the standby',
    { ...atHome(CHECKOUT), standby: { rules: [{ ...CHECKOUT, to: { RedirectConfig: {} } }] } },
  ],
  [
    'the second target group of a cold Auto Scaling group',
    {
      home: { rules: [{ ...API, to: 'web-green' }] },
      standby: { rules: [{ ...API, to: 'web-green' }], targets: { 'web-green': [] } },
      ...runOn('ec2', { isCold: true }),
    },
  ],
  [
    'a switched listener, whose group no service names',
    { standby: { otherwise: 503 }, app: (app) => ({ ...WITH_LISTENER.app?.(app), services: [] }) },
  ],
];

test.each(SOUND_WITHOUT_CALLS)('nothing is reported, and no target is read, for %s', async (_, account) => {
  const context = createContext(account);
  const actions: string[] = [];
  const read: CheckContext['read'] = (request) => {
    actions.push(request.action);
    return context.read(request);
  };

  expect(await check({ ...context, read })).toMatchObject({ findings: [], notChecked: [] });
  expect(actions).not.toContain('elasticloadbalancing:DescribeTargetHealth');
});

test.each<[string, Account]>([
  ['half of home’s targets', withTargets(healthy(4), healthy(2))],
  ['a Lambda function without a health check', withTargets(['unavailable'], ['unavailable'])],
  ['a rule without targets', withTargets([], [])],
  ['a rule without targets that only home has', { home: { rules: [CHECKOUT], targets: { checkout: [] } } }],
  ['another spelling of the path', { ...FILLED, standby: { rules: [{ ...CHECKOUT, path: '/checkout*' }] } }],
  [
    'a wider rule that only the standby has',
    { ...atHome({ ...CHECKOUT, path: '/checkout/v1/*' }), standby: { rules: [CHECKOUT] } },
  ],
  [
    'an empty canary before the standby’s rule',
    {
      ...FILLED,
      standby: { rules: [{ ...CHECKOUT, condition: HEADER, to: 'canary' }, CHECKOUT], targets: { canary: [] } },
    },
  ],
  [
    'a proxy that waits for a cold standby',
    { ...withTargets(healthy(2), ['unhealthy']), ...runOn('ecs', { isCold: true }) },
  ],
  [
    'a proxy that waits for the writer',
    { ...withTargets(healthy(2), ['unhealthy']), app: ({ verify }) => ({ verify: { ...verify, needsWriter: true } }) },
  ],
  ['a warm Deployment without targetGroupArn', runOn('eks', { isUnnamed: true })],
  ['a route that only the idle standby has', { standby: { rules: [CHECKOUT] } }],
  ['a route that runs in both regions after a promote', { ...FILLED, isAway: true }],
])('nothing is reported for %s', async (_, account) => {
  expect(await check(createContext(account))).toMatchObject({ findings: [], notChecked: [] });
});

const UNNAMED = 'because web has no targetGroupArn';

test.each<[string, Account, string]>([
  [
    'a cold Deployment',
    { standby: { targets: { web: [] } }, ...runOn('eks', { isCold: true, isUnnamed: true }) },
    UNNAMED,
  ],
  [
    'a cold driver',
    { standby: { targets: { web: [] } }, ...runOn('function', { isCold: true, isUnnamed: true }) },
    UNNAMED,
  ],
  [
    'a warm Deployment that a promote scales out',
    { home: { targets: { web: healthy(6) } }, ...runOn('eks', { isUnnamed: true }) },
    UNNAMED,
  ],
  [
    'a regular expression in the standby',
    { ...atHome(CHECKOUT), standby: { rules: [{ condition: REGEX, to: 'web' }] } },
    'regular expressions',
  ],
])('a route is "not checked" beside %s', async (_, account, text) => {
  expect(await check(createContext(account))).toMatchObject({
    findings: [],
    notChecked: [expect.stringContaining(text)],
  });
});

function withFailingReads(account: Account, calls: string): CheckContext {
  const context = createContext(account);
  const read: CheckContext['read'] = (request) => {
    const id = `${request.action}@${request.region}`;
    return id.includes(calls) ? Promise.reject(new ReadError('silent', id, id, 'wait')) : context.read(request);
  };
  return { ...context, read };
}

const AT_FURTHER_ENTRANCE: Account = { ...EMPTY, ...AT_ENTRANCE };

test.each<[string, Account, CheckContext]>([
  ['home is lost', EMPTY, withFailingReads(EMPTY, HOME)],
  ['home is lost, at a further entrance', AT_FURTHER_ENTRANCE, withFailingReads(AT_FURTHER_ENTRANCE, HOME)],
  ['home is lost, and the standby still lacks the rule', atHome(CHECKOUT), withFailingReads(atHome(CHECKOUT), HOME)],
  ['home is lost, and the standby still has few targets', FEW, withFailingReads(FEW, HOME)],
  ['home is lost, and the new targets are unhealthy', EMPTY, withFailingReads(withTargets([], ['initial']), HOME)],
  ['no region answers', EMPTY, withFailingReads(EMPTY, '@')],
  ['targets cannot be read', EMPTY, withFailingReads(EMPTY, 'DescribeTargetHealth')],
  ['home has lost its targets', EMPTY, createContext(withTargets([], []))],
  ['home has lost more targets than the standby lacks', FEW, createContext(withTargets([], healthy(2)))],
  ['home’s targets fail', FEW, createContext(withTargets(['healthy', ...Array(4).fill('unhealthy')], healthy(2)))],
])('a finding stays if %s', async (_, account, later) => {
  const before = await check(createContext(account));
  expect(before.findings).toHaveLength(1);
  expect(listFindings(await check(later, before))).toEqual(listFindings(before));
});

const LISTED: Account['app'] = ({ services: [web] }) => ({
  services: [web, JSON.parse(JSON.stringify(web).replaceAll('web', 'checkout'))],
});

test.each<[string, Account, CheckContext]>([
  ['the standby has targets', EMPTY, createContext(FILLED)],
  ['the standby has enough targets', FEW, createContext(withTargets(healthy(5), healthy(3)))],
  ['the standby has the rule', atHome(CHECKOUT), createContext(FILLED)],
  ['the file lists the service', EMPTY, createContext({ ...EMPTY, app: LISTED })],
  ['home’s rule is deleted', EMPTY, createContext({})],
  ['the standby has targets, while home has none', EMPTY, createContext(withTargets([], healthy(1)))],
  ['the standby has targets, while home is lost', EMPTY, withFailingReads(FILLED, HOME)],
  ['the file lists the service, while home is lost', EMPTY, withFailingReads({ ...EMPTY, app: LISTED }, HOME)],
  [
    'a further entrance has targets, while home is lost',
    AT_FURTHER_ENTRANCE,
    withFailingReads({ ...FILLED, ...AT_ENTRANCE }, HOME),
  ],
  [
    'the standby runs the proxy, which waits for the move',
    EMPTY,
    createContext({ ...withTargets(healthy(2), ['unhealthy']), ...runOn('ecs', { isCold: true }) }),
  ],
  [
    'home runs the service again',
    { ...withTargets([], healthy(2)), isAway: true },
    createContext({ ...FILLED, isAway: true }),
  ],
])('a finding ends once %s', async (_, account, later) => {
  const before = await check(createContext(account));
  expect(before.findings).toHaveLength(1);
  expect((await check(later, before)).findings).toEqual([]);
});

test('unread targets of one route do not hide the finding of another', async () => {
  const { findings, notChecked } = await check(withFailingReads(atHome(CHECKOUT, API), 'DescribeTargetHealth'));
  expect([findings.map(({ id }) => id), notChecked]).toEqual([[expect.stringMatching(/^no-rule/)], ['listener rules']]);
});

test('many warnings do not hide a failure, and the last finding counts the rest', async () => {
  const rules = Array.from({ length: 12 }, (_, index) => ({ ...CHECKOUT, path: `/v${index}/*` }));
  const account: Account = {
    home: { rules: [...rules, { path: '/admin/*', to: 'admin' }], targets: { checkout: healthy(5) } },
    standby: { rules },
  };
  const findings = listFindings(await check(createContext(account)));

  expect(findings).toHaveLength(10);
  expect([findings[0], findings[9]]).toEqual([
    expect.stringMatching(/^fail: .*admin/),
    expect.stringContaining('3 more'),
  ]);
});

test('a plan can count the services that have no finding of their own', async () => {
  const rules = Array.from({ length: 12 }, (_, index) => ({ path: `/v${index}/*`, to: `v${index}` }));
  const { findings } = await check(createContext(atHome(...rules)));
  expect(findings.slice(8).map(({ leftBehind }) => leftBehind)).toEqual([toLeftService('v8'), toLeftService('v9', 2)]);
});
