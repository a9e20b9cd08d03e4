import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { PER_ENTRANCE_CHECK_IDS } from '../../../core/base/readiness-ids.ts';
import { type CheckContext, ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { runCheck } from '../../../core/checks/run.ts';
import { withZoneRoles } from '../../../core/checks/zone-reader.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { readHostedZone } from '../../../core/traffic/read-records.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { findRecordObstacles } from '../../../core/watch/record-obstacles.ts';
import { getShop, HOME, STANDBY } from '../fixture.ts';
import { HEALTHY_ANSWERS } from '../readiness/healthy.ts';
import { type Answers, fakeAnswers, NOW } from '../readiness/world.ts';

const NAMES = ['shop', 'api', 'admin'];
const toHost = (name: string, region: string): string => `${name}.${region}.elb.amazonaws.com`;
const toEntrance = (name: string, standbyName = name) => ({
  record: `${name}.example.com`,
  names: [],
  ipv6: false,
  hostedZoneId: name,
  home: { target: toHost(name, HOME), zoneId: 'Z35SXDOTRQ7X7K' },
  standby: { target: toHost(standbyName, STANDBY), zoneId: 'Z1H1FL5HABSF5' },
});

/** Three names, each with its own zone, load balancers and service. Every resource has that name as its id. */
function createApp(entrances: readonly object[] = [toEntrance('api'), toEntrance('admin')]): ApplicationConfig {
  const { listener: _listener, fence: _fence, ...app } = getShop();
  const [web] = app.services;
  return {
    ...app,
    services: NAMES.map((name) => ({
      ...web,
      name,
      home: { ...web?.home, targetGroupArn: name },
      standby: { ...web?.standby, targetGroupArn: name },
    })),
    traffic: { strategy: 'record', ttl_s: 60, early: true, ...toEntrance('shop'), entrances },
  } as unknown as ApplicationConfig;
}

const listSets = ({ input: { HostedZoneId: name } }: ReadRequest<unknown>) => ({
  ResourceRecordSets: [
    { Name: `${name}.example.com.`, Type: 'A', AliasTarget: { DNSName: toHost(String(name), HOME) } },
  ],
});
const ANSWERS: Answers = {
  ...HEALTHY_ANSWERS,
  'route53:ListHostedZones': { HostedZones: NAMES.map((Id) => ({ Id, Name: `${Id}.example.com.` })) },
  'route53:ListResourceRecordSets': listSets,
  'elasticloadbalancing:DescribeLoadBalancers': ({ region }) => ({
    LoadBalancers: NAMES.map((name) => ({
      LoadBalancerArn: name,
      LoadBalancerName: name,
      DNSName: toHost(name, region),
    })),
  }),
  'elasticloadbalancing:DescribeTargetGroups': ({ input }) => ({
    TargetGroups: [{ LoadBalancerArns: input['TargetGroupArns'] }],
  }),
};

async function judge(
  answers: Answers,
  changes: Partial<CheckContext> = {},
  before = EMPTY_READINESS,
): Promise<Readiness> {
  const context = {
    appName: 'shop',
    app: createApp(),
    fleet: {},
    read: fakeAnswers({ ...ANSWERS, ...answers }),
    now: NOW,
    ...changes,
  };
  const ids = [...PER_ENTRANCE_CHECK_IDS, 'database-names', 'health-endpoint'] as const;
  const results = await Promise.all(
    ids.map(async (id) => [id, await runCheck(getReadinessCheck(id), context)] as const),
  );
  return applyCheckResults(before, new Map(results), NOW, NOW);
}

const breakZone = (name: string, why?: 'denied' | 'silent'): Answers => ({
  'route53:ListResourceRecordSets': (request) => {
    if (request.input['HostedZoneId'] !== name) return listSets(request);
    if (why === undefined) return { ResourceRecordSets: [] };
    expect(request.isIsolated ?? false).toBe(name !== 'shop');
    throw new ReadError(why, 'route53:ListResourceRecordSets@global', `the read is ${why}`, 'wait');
  },
});
const removeListener = (name: string): Answers => ({
  'elasticloadbalancing:DescribeListeners': ({ input, region }) => ({
    Listeners:
      region === STANDBY && input['LoadBalancerArn'] === name
        ? []
        : [{ ListenerArn: 'one', Port: 443, Protocol: 'TCP' }],
  }),
});

test('three sound entrances have no finding', async () => {
  expect((await judge({})).findings).toEqual([]);
});

test.each([
  ['a deleted record', (name: string) => breakZone(name)],
  ['a denied zone', (name: string) => breakZone(name, 'denied')],
  ['a silent zone', (name: string) => breakZone(name, 'silent')],
  ['a missing listener', removeListener],
])('%s holds a move only in the main entrance', async (_, createFault) => {
  const { findings } = await judge(createFault('api'));
  expect(findings).toMatchObject([{ entrance: 'api.example.com', what: expect.stringContaining('api.example.com') }]);
  expect(findings[0]?.id).not.toContain('defect');
  expect(findHoldingFinding(createApp(), findings)).toBeUndefined();
  expect(findRecordObstacles({ ...createApp(), home: 'eu-west-1' }, findings, undefined)).toEqual({});
  expect(findHoldingFinding(createApp(), (await judge(createFault('shop'))).findings)).toBeDefined();
});

test.each([
  ['shop', ['unknown']],
  ['admin', ['unknown']],
  ['api', ['fail', 'unknown']],
])('while the zone of api is silent, an earlier failure of %s leaves %j', async (name, verdicts) => {
  const { findings } = await judge(breakZone('api', 'silent'), {}, await judge(breakZone(name)));
  expect(findings.map(({ verdict }) => verdict)).toEqual(verdicts);
});

test('the same fault in two entrances gives two findings, each with its own key', async () => {
  const app = createApp(['api', 'admin'].map((name) => ({ ...toEntrance(name), routing: 'weighted' })));
  expect((await judge({}, { app })).findings.map(({ fix }) => /traffic\S+routing/.exec(fix)?.[0])).toEqual([
    'traffic.entrances.0.routing',
    'traffic.entrances.1.routing',
  ]);
});

test.each([
  ['shop', 'traffic'],
  ['admin', 'traffic.entrances.1'],
])('if the zone of %s is gone, every check names the section %s', async (name, key) => {
  const fixes = new Set<string>();
  const removeZone =
    (answer: (request: ReadRequest<unknown>) => unknown) =>
    (request: ReadRequest<unknown>): unknown => {
      const { input, ifMissing } = request;
      if ((input['HostedZoneId'] ?? input['Id']) !== name) return answer(request);
      if (ifMissing) fixes.add(ifMissing.fix);
      throw new ReadError('absent', name, 'it is gone', '');
    };
  await judge({
    'route53:ListResourceRecordSets': removeZone(listSets),
    'route53:GetHostedZone': removeZone(() => ({ HostedZone: { Name: 'example.com.' } })),
  });
  expect([...fixes]).toEqual([`fix ${key}.hostedZoneId in muster.yaml`]);
});

test.each([
  ['shop', 'traffic'],
  ['admin', 'traffic.entrances.1'],
])('if the zone of %s is denied, the fix suggests a role under %s', async (name, key) => {
  const deny = () => Promise.reject(new ReadError('denied', 'zone', 'no permission', 'allow it'));
  const read = withZoneRoles({ app: createApp(), fleet: {}, read: deny }, () => deny);
  await expect(readHostedZone(read, name)).rejects.toMatchObject({
    fix: expect.stringContaining(`set ${key}.zoneRole`),
  });
});

test('only the main entrance must fail over by itself for an armed promote', async () => {
  const { findings } = await judge(
    {},
    { app: { ...createApp(), armed: { maxLoss_s: 300, veto_s: 60 } } as ApplicationConfig },
  );
  expect(findings.map(({ what }) => what)).toEqual([
    expect.stringMatching(/^shop.example.com .* never moves it by itself/),
  ]);
});

test('exchanged standby targets fail, and the fix has the right target', async () => {
  const { findings } = await judge({}, { app: createApp([toEntrance('api', 'admin'), toEntrance('admin', 'api')]) });
  expect(findings).toMatchObject(
    ['api', 'admin'].map((name, index) => ({
      verdict: 'fail',
      fix: expect.stringContaining(`${toHost(name, STANDBY)} in traffic.entrances.${index}.standby.target`),
    })),
  );
});

test.each<[string, Record<string, boolean | undefined>, number]>([
  ['only it is missing', { 'shop.corp.internal': false }, 1],
  ['it resolves', {}, 0],
  ['DNS fails', { 'shop.corp.internal': undefined }, 0],
  ['the record is missing too', { 'shop.corp.internal': false, 'shop.example.com': false }, 0],
  ['home is lost', { 'shop.corp.internal': false, [toHost('shop', HOME)]: false }, 0],
])('the health endpoint’s host is judged when %s', async (_, dns, failureCount) => {
  const app = { ...createApp([]), verify: { ...getShop().verify, healthUrl: 'https://shop.corp.internal/' } };
  const { findings } = await judge({}, { app, isInPublicDns: async (host) => (host in dns ? dns[host] : true) });
  expect(findings).toMatchObject(
    Array(failureCount).fill({ verdict: 'fail', what: 'shop.corp.internal does not resolve in public DNS' }),
  );
});
