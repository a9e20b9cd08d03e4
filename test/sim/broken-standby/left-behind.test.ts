import { parse } from 'valibot';
import { expect, test } from 'vitest';
import type { ServiceConfig } from '../../../core/base/config/schema.ts';
import { type CheckContext, ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { runCheck } from '../../../core/checks/run.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { entrancesCheck } from '../../../core/readiness/checks/entrances.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { listLeftBehindWarnings } from '../../../core/slack/messages/left-behind.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { checkAccount, EC2 } from './account.ts';
import { API, withApi } from './left-behind.ts';

const STRANDED = withApi({ 'api.example.org': API, 'follower.example.org': 'api.example.org' });
const check = async (context: CheckContext, state = EMPTY_READINESS) =>
  applyCheckResults(state, new Map([['entrances', await runCheck(entrancesCheck, context)]]), context.now, context.now);

test.each<[string, 'silent' | 'denied', (request: ReadRequest<unknown>) => boolean]>([
  ['Route 53', 'silent', ({ action }) => action.startsWith('route53:')],
  ['home’s ELB', 'silent', ({ action }) => action.startsWith('elasticloadbalancing:')],
  ['its zone', 'denied', ({ input }) => input['HostedZoneId'] === 'ZORG'],
])('a stranded name is kept while %s is %s, and holds no armed promote', (_, why, isHit) =>
  checkAccount(STRANDED, async (context) => {
    const read: CheckContext['read'] = (request) =>
      isHit(request) ? Promise.reject(new ReadError(why, 'it', 'it fails', 'wait')) : context.read(request);
    const { findings } = await check({ ...context, read }, await check(context));
    expect(findings.flatMap(({ leftBehind }) => leftBehind ?? [])).toEqual([
      { part: 'name', name: 'api.example.org', isStranded: true },
    ]);
    expect(findHoldingFinding(context.app, findings)).toBeUndefined();
  }),
);

test('the finding ends once the name is an entrance', () =>
  checkAccount(STRANDED, async (context) => {
    const target = { target: API, zoneId: 'Z' };
    const entrances = [
      {
        record: 'API.example.org',
        names: [],
        hostedZoneId: 'ZORG',
        ipv6: false,
        home: target,
        standby: { ...context.app.traffic.standby, zoneId: 'Z' },
      },
    ];
    const app = { ...context.app, traffic: { ...context.app.traffic, entrances } };
    expect(await check({ ...context, app }, await check(context))).toMatchObject({
      passed: ['entrances'],
      findings: [],
    });
  }));

test('a stranded name is found in a zone that only its role can read', () =>
  checkAccount(STRANDED, async (context) => {
    const traffic = { ...context.app.traffic, hostedZoneId: 'ZORG', zoneRole: 'arn:aws:iam::444455556666:role/read' };
    const read: CheckContext['read'] = async (request) =>
      request.action === 'route53:ListHostedZones' ? parse(request.schema, { HostedZones: [] }) : context.read(request);
    const { findings } = await check({ ...context, app: { ...context.app, traffic }, read });
    expect(findings).toMatchObject([{ verdict: 'fail', id: 'stays ZORG api.example.org' }]);
  }));

test('a name for each customer gives ten findings, and the plan counts all', async () => {
  const names = Object.fromEntries(Array.from({ length: 40 }, (_, nth) => [`c${nth}.example.org`, API]));
  const { findings } = await checkAccount(withApi(names), check);
  expect(findings).toHaveLength(10);
  expect(
    listLeftBehindWarnings(
      findings.flatMap(({ leftBehind }) => leftBehind ?? []),
      'shop',
    ),
  ).toEqual([expect.stringContaining('and 37 more.')]);
});

test.each([
  ['function', ['further load balancers of web, whose target group is not known']],
  ['ec2', []],
])(
  'a service of the kind %s without targetGroupArn is "not checked" only if AWS does not list its groups',
  (kind, texts) =>
    checkAccount({ config: EC2 }, async (context) => {
      const services = context.app.services.map((one) =>
        one.kind === 'ec2' && one.name === 'web'
          ? ({ ...one, kind, home: { group: one.home.group } } as ServiceConfig)
          : one,
      );
      const { notChecked } = await check({ ...context, app: { ...context.app, services } });
      expect(notChecked?.filter((text) => text.includes('of web'))).toEqual(texts);
    }),
);

test('the fix of a stranded name advises no sixth further entrance', () =>
  checkAccount(STRANDED, async (context) => {
    const { traffic } = context.app;
    const sides = { home: { ...traffic.home, zoneId: 'Z' }, standby: { ...traffic.standby, zoneId: 'Z' } };
    const entrances = [...'abcde'].map((name) => ({ record: `${name}.example.com`, names: [], ipv6: false, ...sides }));
    const app = { ...context.app, traffic: { ...traffic, entrances } };
    const { findings } = await check({ ...context, app });
    expect(findings).toMatchObject([{ verdict: 'fail', fix: expect.stringContaining('traffic.entrances is full') }]);
  }));

test('the fix of a stranded name advises no entrance beside serves: both', () =>
  checkAccount(STRANDED, async (context) => {
    const { findings } = await check({ ...context, app: { ...context.app, serves: 'both' } });
    expect(findings).toMatchObject([{ fix: expect.stringContaining('serves: both allows no further one') }]);
  }));

test('a private zone that needs the whole budget of calls hides no stranded name', () =>
  checkAccount(STRANDED, async (context) => {
    const large = {
      Id: 'ZLARGE',
      Name: 'corp.internal.',
      ResourceRecordSetCount: 59 * 300,
      Config: { PrivateZone: true },
    };
    const read: CheckContext['read'] = async (request) => {
      const answer = await context.read(request);
      if (request.action !== 'route53:ListHostedZones') return answer;
      return parse(request.schema, { HostedZones: [large, answer].flat() });
    };
    const { findings } = await check({ ...context, read });
    expect(findings).toMatchObject([{ verdict: 'fail', id: 'stays ZORG api.example.org' }]);
  }));
