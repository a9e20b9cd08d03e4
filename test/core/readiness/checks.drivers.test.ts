import { describe, expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { ReadError } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import {
  byAccelerator,
  byTrafficFunction,
  DATABASE_NAME,
  withFunctionSwitch,
} from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { buildNameRecord } from '../../../sandbox/world/name-switches.ts';
import { buildTestConfig, getShop, HOME, STANDBY } from '../fixture.ts';
import { BALANCER, HEALTHY_ANSWERS } from './healthy.ts';
import { type Answers, runCheckWith, verdicts } from './world.ts';

const changeShop = (change: (config: Config) => Config): ApplicationConfig => getShop(change(buildTestConfig()));

const answerAsDriver = (answer: object): Answers => ({
  'lambda:InvokeFunction': { Payload: new TextEncoder().encode(JSON.stringify(answer)) },
  'lambda:GetFunctionConcurrency': {},
});
const answerDials = (standbyState: string, home_percent = 100, standby_percent = 0): Answers => ({
  'globalaccelerator:DescribeEndpointGroup': ({ input }) => {
    const isHome = String(input['EndpointGroupArn']).endsWith('0a1b2c3d4e5f');
    return {
      EndpointGroup: {
        EndpointGroupRegion: isHome ? HOME : STANDBY,
        TrafficDialPercentage: isHome ? home_percent : standby_percent,
        EndpointDescriptions: [{ EndpointId: BALANCER, Weight: 128, HealthState: isHome ? 'HEALTHY' : standbyState }],
      },
    };
  },
  'globalaccelerator:ListEndpointGroups': { EndpointGroups: [] },
});
const DIALS = answerDials('HEALTHY');

describe.each<[ReadinessCheckId, string, ApplicationConfig, Answers]>([
  ['traffic-switch', 'an accelerator', changeShop(byAccelerator), DIALS],
  ['traffic-switch', 'a function', changeShop(byTrafficFunction), answerAsDriver({ leadsTo: [HOME] })],
  ['switches', 'a function', changeShop(withFunctionSwitch), answerAsDriver({ leadsTo: [HOME] })],
  [
    'switches',
    'a name',
    // In us-east-1 a name always has a warning.
    { ...getShop(), home: 'us-east-2', switches: [DATABASE_NAME] },
    { 'route53:ListResourceRecordSets': { ResourceRecordSets: [buildNameRecord(DATABASE_NAME)], IsTruncated: false } },
  ],
  [
    'count-drivers',
    'a function',
    { ...getShop(), services: getShop().services.map((service) => withDriver('function', service)) },
    answerAsDriver({ desired: 2, ready: 2, present: 2 }),
  ],
])('the readiness check %s with %s', (id, _, app, ownAnswers) => {
  const check = getReadinessCheck(id);
  const answers = { ...HEALTHY_ANSWERS, ...ownAnswers };
  const actions = Object.keys(ownAnswers);

  test('the check passes for a working setup and has a title and a rationale', async () => {
    expect(new Set(await verdicts(check, answers, app))).toEqual(new Set(['pass']));
    expect(check.title).toMatch(/^[A-Z].{5,}[^.]$/);
    expect(check.why).toMatch(/^[A-Z].{20,}\.$/);
  });

  test.each(actions)('the check returns `unknown` when %s is denied or hangs', async (action) => {
    for (const why of ['denied', 'silent'] as const) {
      const refuse = (): never => {
        throw new ReadError(why, action, why, 'wait');
      };
      const outcomes = await runCheckWith(check, { ...answers, [action]: refuse }, app);
      expect(outcomes.map(({ verdict }) => verdict)).toContain('unknown');
    }
  });

  test('the check does not pass on a malformed response', async () => {
    // An empty answer of GetFunctionConcurrency means that nothing is reserved.
    const [action = ''] = actions;
    const nonsense = [{ [action]: {} }, ...(action.startsWith('lambda:') ? [answerAsDriver({})] : [])];
    for (const wrongAnswers of nonsense)
      expect(await verdicts(check, { ...answers, ...wrongAnswers }, app)).toContainEqual(
        expect.stringMatching(/^(fail|unknown)/),
      );
  });
});

test.each([
  ['its own group is empty, and idles at 0', 0, 'own', []],
  ['its own group is empty, and should have a task', 1, 'own', [/^fail .* has no healthy target/]],
  ['another service’s group is empty', 0, 'other', [/^fail .* group reports has no healthy target/]],
  ['no group is at fault', 0, 'none', [/^fail Global Accelerator avoids us-west-2 as unhealthy$/]],
] as const)(
  'readiness diagnoses a standby that Global Accelerator reports as unhealthy when %s',
  async (_, desired, group, findings) => {
    const base = changeShop(byAccelerator);
    const [web] = base.services;
    const app = { ...base, services: web ? [{ ...web, idle: { ...web.idle, desired } }] : [] };
    const arns = { own: [web?.standby.targetGroupArn], other: ['arn:targetgroup/reports/1'], none: [] }[group];
    const answers: Answers = {
      ...HEALTHY_ANSWERS,
      ...answerDials('UNHEALTHY'),
      'elasticloadbalancing:DescribeTargetGroups': { TargetGroups: arns.map((TargetGroupArn) => ({ TargetGroupArn })) },
      'elasticloadbalancing:DescribeTargetHealth': { TargetHealthDescriptions: [] },
    };
    const outcomes = await runCheckWith(getReadinessCheck('traffic-switch'), answers, app);
    expect(outcomes.flatMap(({ verdict, what }) => (verdict === 'pass' ? [] : `${verdict} ${what}`))).toEqual(
      findings.map((pattern) => expect.stringMatching(pattern)),
    );
  },
);

test.each([
  [80, 30, []],
  [100, 0, [`warn ${STANDBY} is OUT, so ${HOME} has all users`]],
  [0, 100, [`warn the traffic dial of ${HOME} is 0, although both regions should serve`]],
])(
  'with `serves: both`, traffic dials of %i and %i percent give the findings %j',
  async (home_percent, standby_percent, findings) => {
    const answers = { ...HEALTHY_ANSWERS, ...answerDials('HEALTHY', home_percent, standby_percent) };
    const outcomes = await runCheckWith(
      getReadinessCheck('traffic-switch'),
      answers,
      getShop(withBothRegions(byAccelerator(buildTestConfig()))),
    );
    expect(outcomes.flatMap(({ verdict, what }) => (verdict === 'pass' ? [] : `${verdict} ${what}`))).toEqual(findings);
  },
);
