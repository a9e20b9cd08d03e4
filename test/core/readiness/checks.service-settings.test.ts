import { expect, test } from 'vitest';
import { type CheckContext, hasPassed, ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { getShop } from '../fixture.ts';
import { HEALTHY_ANSWERS } from './healthy.ts';
import { type Answers, fakeAnswers, inStandby, NOW } from './world.ts';

const ID = 'service-settings';
const APP = { ...getShop(), services: getShop().services.slice(0, 1) };
const COUNTS = { active: { min: 2, desired: 10, max: 20 }, idle: { min: 0, desired: 0, max: 2 } };
const ON_EC2: Partial<CheckContext> = {
  app: { ...APP, services: [{ kind: 'ec2', name: 'web', home: { group: 'a' }, standby: { group: 'b' }, ...COUNTS }] },
};
const HOURLY: Partial<CheckContext> = {
  means: { askedBy: 'readiness', partition: 'aws', account: '111122223333', rights: 'not-due' },
};

const compare = (answers: Answers, context: Partial<CheckContext> = {}) =>
  getReadinessCheck(ID).run({
    appName: 'shop',
    app: APP,
    fleet: { shop: APP },
    read: fakeAnswers({ ...HEALTHY_ANSWERS, ...answers }),
    now: NOW,
    ...context,
  });
const listWarnings = async (...args: Parameters<typeof compare>): Promise<readonly string[]> =>
  (await compare(...args)).flatMap(({ verdict, what }) => (verdict === 'pass' ? [] : `${verdict}: ${what}`));

const web = (names: readonly string[], more: object = {}) => ({
  containerDefinitions: [
    { name: 'web', image: 'web:1', environment: names.map((name) => ({ name, value: 'hunter2' })), ...more },
  ],
});
const tasks = (home: object, standby: object = {}): Answers => ({
  'ecs:DescribeTaskDefinition': (request: ReadRequest<unknown>) => ({
    taskDefinition: { cpu: '1024', memory: '5120', ...web([]), ...(inStandby(request) ? standby : home) },
  }),
});
const registered = (age_min: number) => ({ registeredAt: new Date(Date.parse(NOW) - age_min * 60_000) });

const SIZES = { large: [2, 8_192], xlarge: [4, 16_384] };
/** Each override is a type, with an optional weight: `xlarge*2`. */
const groups = (home: readonly string[], standby: readonly string[]): Answers => ({
  'autoscaling:DescribeAutoScalingGroups': (request: ReadRequest<unknown>) => {
    const Overrides = (inStandby(request) ? standby : home)
      .map((text) => text.split('*'))
      .map(([InstanceType, WeightedCapacity]) => ({ InstanceType, WeightedCapacity }));
    const LaunchTemplate = { LaunchTemplateSpecification: { LaunchTemplateId: 'lt-1' }, Overrides };
    return { AutoScalingGroups: [{ MixedInstancesPolicy: { LaunchTemplate } }] };
  },
  'ec2:DescribeLaunchTemplateVersions': { LaunchTemplateVersions: [{ LaunchTemplateData: {} }] },
  'ec2:DescribeInstanceTypes': {
    InstanceTypes: Object.entries(SIZES).map(([InstanceType, [DefaultVCpus, SizeInMiB]]) => ({
      InstanceType,
      VCpuInfo: { DefaultVCpus },
      MemoryInfo: { SizeInMiB },
    })),
  },
});

test.each([
  ['4096', []],
  ['4095', [expect.stringMatching(/^warn: .* smaller than at home: 4095 MiB of memory instead of 5120$/)]],
  [undefined, []],
])('a task with %s MiB warns only below 80 percent of home’s 5120', async (memory, warnings) => {
  expect(await listWarnings(tasks({}, { memory }))).toEqual(warnings);
});

test.each([
  [['xlarge', 'large'], ['large', 'xlarge'], 0],
  [['xlarge', 'large'], ['large'], 0],
  [['xlarge'], ['large', 'xlarge'], 0],
  [['xlarge*2'], ['large'], 0],
  [['xlarge'], ['xlarge*2'], 1],
  [['xlarge'], ['large'], 1],
])('the instance types %j at home and %j in the standby give %i warnings', async (home, standby, count) => {
  expect(await listWarnings(groups(home, standby), ON_EC2)).toHaveLength(count);
});

test.each([
  ['a task without a size', tasks({ cpu: undefined, memory: undefined }), {}],
  ['a group that chooses its types by attributes', groups(['large'], []), ON_EC2],
])('the size of %s is not checked', async (_, answers, context) => {
  const outcomes = await compare(answers, context);
  expect(outcomes).toContainEqual({ verdict: 'pass', notChecked: 'whether web has home’s CPU and memory' });
});

test('twins pass if the standby has further variables, or takes one from a secret', async () => {
  const standby = web(['B'], { secrets: [{ name: 'A', valueFrom: 'a' }] });
  expect(hasPassed(await compare(tasks(web(['A']), standby)))).toBe(true);
});

test('a container that only the standby runs is not compared with another of the same image', async () => {
  const containerDefinitions = [...web(['A']).containerDefinitions, { name: 'warm-up', image: 'web:1' }];
  expect(await listWarnings(tasks(web(['A']), { containerDefinitions }))).toEqual([]);
});

test('a finding names five variables, and has no value', async () => {
  const outcomes = await compare(tasks(web([...'GFEDCBA'])));
  expect(outcomes.at(-1)).toMatchObject({
    verdict: 'warn',
    what: expect.stringMatching(/: A, B, C, D, E and 2 more$/),
  });
  expect(JSON.stringify(outcomes)).not.toContain('hunter2');
});

test('a variable may be in the standby’s environment file, which is not checked', async () => {
  const answers = tasks(
    web(['A']),
    web([], { environmentFiles: [{ type: 's3', value: 'arn:aws:s3:::shop/web.env' }] }),
  );
  expect(await compare(answers)).toEqual([
    { verdict: 'pass' },
    { verdict: 'pass', notChecked: expect.stringContaining('the environment files of web') },
  ]);
});

test.each([
  ['the hourly check', 60, HOURLY],
  ['an audit', 5, {}],
])('%s reports a task definition that is %i minutes old', async (_, age_min, context) => {
  expect(await listWarnings(tasks({ ...web(['A']), ...registered(age_min) }), context)).toHaveLength(1);
});

const refuseAtHome = (why: 'denied' | 'silent' | 'absent', action: keyof Answers, answers: Answers): Answers => ({
  ...answers,
  [action]: (request: ReadRequest<unknown>) => {
    if (!inStandby(request)) throw new ReadError(why, action, why, 'wait');
    const answer = answers[action];
    return typeof answer === 'function' ? answer(request) : answer;
  },
});
const LACKING = tasks(web(['A']));
const SMALL_GROUP = groups(['xlarge'], ['large']);

test.each<[string, Answers, Answers, Partial<CheckContext>]>([
  ['a release at home', LACKING, tasks({ ...web(['A', 'B']), cpu: '2048', ...registered(59) }), HOURLY],
  ['a release in the standby', LACKING, tasks(web(['A', 'B']), registered(5)), HOURLY],
  ['images that differ', LACKING, tasks(web(['A', 'B'], { image: 'web:2' })), {}],
  ['a move', LACKING, tasks(web(['A', 'B'])), { isIntendedInStandby: true }],
  ['a silent home', LACKING, refuseAtHome('silent', 'ecs:DescribeTaskDefinition', LACKING), {}],
  ['a missing twin', LACKING, refuseAtHome('absent', 'ecs:DescribeTaskDefinition', LACKING), {}],
  ['a denied read of a group', SMALL_GROUP, refuseAtHome('denied', 'ec2:DescribeInstanceTypes', SMALL_GROUP), ON_EC2],
])('after %s, web is not checked, and keeps only its earlier finding', async (_, earlier, later, context) => {
  const first = await compare(earlier, { ...context, isIntendedInStandby: false });
  const before = applyCheckResults(EMPTY_READINESS, new Map([[ID, first]]), NOW, NOW);
  const after = applyCheckResults(before, new Map([[ID, await compare(later, context)]]), NOW, NOW);

  expect(before.findings).toHaveLength(1);
  expect(after.findings).toMatchObject(before.findings);
  expect(after.notChecked).toContainEqual(expect.stringContaining('web'));
  expect(after.passed).toEqual([]);
});
