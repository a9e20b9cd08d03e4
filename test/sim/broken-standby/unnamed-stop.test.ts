import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type CheckContext, ReadError } from '../../../core/checks/check.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { explainStandingHold } from '../../../core/watch/armed/decide.ts';
import { withListener } from '../../../sandbox/rehearsal/scenarios/fence.ts';
import { withNeighbour } from '../../../sandbox/rehearsal/scenarios/neighbours.ts';
import { buildTestConfig, getShop } from '../../core/fixture.ts';
import { HOME } from '../../sandbox/world/bare-world.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape } from '../stories/shape.ts';
import { type Account, type AccountSetup, checkAccount, REPLICA, withShopChange } from './account.ts';
import { arm } from './armed.ts';
import { ON_LAMBDA } from './functions.ts';

type Change = NonNullable<AccountSetup['config']>;

const combine =
  (...changes: readonly Change[]): Change =>
  (config) =>
    changes.reduce((changed, change) => change(changed), config);
const change = (keys: Partial<ApplicationConfig>): Change => withShopChange(() => keys);
const NO_SERVICES = change({ services: [] });
const TABLE = { kind: 'dynamodb-table', name: 'stock' } as const;

const listFindings = async (context: CheckContext) =>
  (await getReadinessCheck('fence').run(context)).filter((outcome) => outcome.verdict !== 'pass');
const findLine = (fix = ''): string => /`(.+?)`/.exec(fix)?.[1] ?? '';

const findBalancer = ({ elb, shop }: Account) => {
  const balancer = elb.findLoadBalancer(shop.config.traffic.home.target);
  if (balancer === undefined) throw new Error('home has no load balancer');
  return balancer;
};

test.each<[string, Change, string]>([
  ['a replica without services', combine(REPLICA, NO_SERVICES), 'can lose writes to the database'],
  ['a table without services', change({ services: [], data: [TABLE] }), 'can lose writes to stock'],
  ['a replica without the fence’s listener', REPLICA, 'go on writing to the old database'],
])('%s fails in the mode move, warns in the others, and holds no automatic failover', (_, config, what) =>
  checkAccount({ config }, async (context) => {
    for (const mode of [undefined, 'move', 'drill', 'observe'] as const) {
      const verdict = mode === 'drill' || mode === 'observe' ? 'warn' : 'fail';
      const findings = await listFindings({ ...context, app: { ...context.app, ...(mode && { mode }) } });
      expect(findings).toMatchObject([{ verdict, what: expect.stringContaining(what) }]);
    }

    const { now } = context;
    const { findings } = applyCheckResults(
      EMPTY_READINESS,
      new Map([['fence', await listFindings(context)]]),
      now,
      now,
    );
    expect(findings).toHaveLength(1);
    expect(explainStandingHold(getShop(arm().config?.(buildTestConfig())), findings)).toBeUndefined();
  }),
);

test('the printed services are valid in muster.yaml', () =>
  checkAccount({ config: combine(REPLICA, NO_SERVICES) }, async (context) => {
    const [finding] = await listFindings(context);
    const file = JSON.parse(formatShape(['replica', 'no-compute']));
    Object.assign(file.applications.shop, parse(findLine(finding?.fix)));
    expect(parseConfigOrThrow(JSON.stringify(file)).applications['shop']?.services).toMatchObject([{ kind: 'lambda' }]);
  }));

test.each<[string, AccountSetup]>([
  ['one listener', { config: REPLICA }],
  ['a blue/green deployment', { config: REPLICA, changes: { blueGreen: ['web'] } }],
  ['a shared load balancer', { config: combine(withNeighbour(false), REPLICA, change({ fence: undefined })) }],
])('with %s, the printed line ends the finding', (_, setup) =>
  checkAccount(setup, async (context) => {
    const [finding] = await listFindings(context);
    const { fence } = parse(findLine(finding?.fix));
    expect(fence.listeners).toHaveLength(1);
    expect(await listFindings({ ...context, app: { ...context.app, fence } })).toEqual([]);
  }),
);

test('the printed line keeps the named listeners, and adds none that only redirects or serves others', () => {
  const target = 'front.us-east-1.elb.amazonaws.com';
  const arns: string[] = [];
  const plant = ({ elb, shop }: Account): void => {
    const forwardTo = (TargetGroupArn: string | undefined) => [{ Type: 'forward', TargetGroupArn } as const];
    const listeners = [
      { port: 8443, protocol: 'HTTP', defaultActions: forwardTo(shop.config.services[0]?.home.targetGroupArn) },
      {
        port: 443,
        protocol: 'HTTP',
        defaultActions: [{ Type: 'redirect', RedirectConfig: { StatusCode: 'HTTP_301' } }],
      },
      { port: 9000, protocol: 'HTTP', defaultActions: forwardTo(elb.seedTargetGroup({ region: HOME, name: 'wiki' })) },
    ] as const;
    arns.push(...elb.seedLoadBalancer({ region: HOME, name: 'front', dnsName: target, listeners }).listenerArns);
  };

  return checkAccount({ config: combine(REPLICA, withListener), plant }, async ({ app, ...context }) => {
    const [finding] = await listFindings({
      ...context,
      app: { ...app, traffic: { ...app.traffic, home: { ...app.traffic.home, target } } as typeof app.traffic },
    });
    expect(parse(findLine(finding?.fix)).fence.listeners).toEqual([...(app.fence?.listeners ?? []), arns[0]]);
  });
});

test('a listener of the AWS Load Balancer Controller is never advised', () =>
  checkAccount(
    { config: REPLICA, plant: (account) => findBalancer(account).tags.set('elbv2.k8s.aws/cluster', 'main') },
    async (context) => {
      const findings = await listFindings(context);
      expect(findings).toMatchObject([{ verdict: 'warn', fix: expect.stringContaining('controllers.md#aws-load') }]);
      expect(JSON.stringify(findings)).not.toContain(':listener/');
    },
  ));

test.each<[string, AccountSetup]>([
  ['Aurora without a fence', {}],
  ['Aurora without services', { config: NO_SERVICES }],
  ['a table with services', { config: change({ data: [TABLE] }) }],
  [
    'a table that any region may write',
    { config: change({ services: [], data: [{ ...TABLE, writes: 'any-region' }] }) },
  ],
  [
    'a strongly consistent table',
    { config: change({ services: [], data: [TABLE] }), changes: { stores: { areStrong: true } } },
  ],
  ['a replica with its listener', { config: combine(REPLICA, withListener) }],
  ['a replica behind API Gateway', { config: combine(REPLICA, ON_LAMBDA) }],
])('%s has no finding, also after a promote', (_, setup) =>
  checkAccount(setup, async (context) => {
    expect(await listFindings(context)).toEqual([]);
    expect(await listFindings({ ...context, isIntendedInStandby: true })).toEqual([]);
  }),
);

test('a Network Load Balancer has no finding, because it has no rules', () =>
  checkAccount({ config: REPLICA }, async (context) => {
    const read: CheckContext['read'] = async (request) =>
      JSON.parse(JSON.stringify(await context.read(request)).replaceAll('loadbalancer/app/', 'loadbalancer/net/'));
    expect(await listFindings({ ...context, read })).toEqual([]);
  }));

test('while home is lost, the listeners are unknown, and nothing fails', () =>
  checkAccount({ config: combine(REPLICA, withListener) }, async (context) => {
    const read: CheckContext['read'] = (request) =>
      request.region === HOME
        ? Promise.reject(new ReadError('silent', 'elb', 'no answer', 'wait'))
        : context.read(request);
    expect(new Set((await listFindings({ ...context, read })).map(({ verdict }) => verdict))).toEqual(
      new Set(['unknown']),
    );
  }));
