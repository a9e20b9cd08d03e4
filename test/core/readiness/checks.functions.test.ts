import { expect, test } from 'vitest';
import { withFunctionCounts } from '../../../core/base/config/lambda-services.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { listNotChecked, ReadError } from '../../../core/checks/check.ts';
import { runHomeChecks } from '../../../core/plan/home-checks.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { getShop, HOME } from '../fixture.ts';
import { type Answers, fakeAnswers, inStandby, NOW, runCheckWith } from './world.ts';

const buildApp = (home: string[], standby = home, change: object = {}): ApplicationConfig => ({
  ...getShop(),
  services: [
    withFunctionCounts({ kind: 'lambda', name: 'api', home: { functions: home }, standby: { functions: standby } }),
  ],
  ...change,
});
const NO_DATABASE = { database: { kind: 'none' } };

const withSettings = (home: object, standby: object): Answers => ({
  'lambda:ListFunctions': (request) => ({
    Functions: [{ FunctionName: 'read', ...(inStandby(request) ? standby : home) }],
  }),
});
const withPeaks = (home: number[], standby: number[] = []): Answers => ({
  'cloudwatch:GetMetricData': (request) => ({
    MetricDataResults: [{ Id: 'f0', Values: inStandby(request) ? standby : home }],
  }),
});
const reserveInStandby = (count: number): Answers => ({
  'lambda:GetFunctionConcurrency': (request) => (inStandby(request) ? { ReservedConcurrentExecutions: count } : {}),
});
const SOUND: Answers = {
  ...withSettings({}, {}),
  ...withPeaks([]),
  'lambda:GetFunctionConcurrency': {},
  'lambda:GetFunctionConfiguration': { State: 'Active' },
  'lambda:GetAccountSettings': { AccountLimit: { ConcurrentExecutions: 1_000, UnreservedConcurrentExecutions: 500 } },
};
const IN_VPC = { VpcConfig: { VpcId: 'vpc-1' } };

test.each<[string, Answers, string[], ApplicationConfig?]>([
  [
    'a reservation of 2 where home needs 400',
    { ...withPeaks([400, 390, 410]), ...reserveInStandby(2) },
    ['warn reserved', 'fail throttled'],
  ],
  ['a load above the unreserved concurrency', withPeaks([600, 700, 650]), ['fail throttled']],
  ['a single spike', withPeaks([20, 900, 30]), []],
  ['a load that fits exactly', withPeaks([500]), []],
  [
    'the load of both serving regions',
    withPeaks([300], [300]),
    ['fail throttled'],
    buildApp(['read'], ['read'], { serves: 'both' }),
  ],
  ['the load of an earlier stay in the standby', withPeaks([300], [300]), []],
  ['no VPC beside a database', withSettings(IN_VPC, { VpcConfig: { VpcId: '' } }), ['fail no-vpc']],
  ['no VPC without a database', withSettings(IN_VPC, {}), ['warn no-vpc'], buildApp(['read'], ['read'], NO_DATABASE)],
  ['a VPC in both regions', withSettings(IN_VPC, { VpcConfig: { VpcId: 'vpc-2' } }), []],
  [
    'layers with other names',
    withSettings({ Layers: [{ Arn: 'prod-deps:7' }] }, { Layers: [{ Arn: 'dr-deps:2' }] }),
    [],
  ],
  ['fewer functions', {}, ['warn fewer'], buildApp(['read', 'search', 'write'], ['read'])],
  ['more functions', {}, [], buildApp(['read'], ['read', 'search'])],
])('the check of functions evaluates %s', async (...[_, answers, expected, app = buildApp(['read'])]) => {
  const outcomes = await runCheckWith(getReadinessCheck('functions'), { ...SOUND, ...answers }, app);
  expect(outcomes.flatMap((one) => (one.verdict === 'pass' ? [] : `${one.verdict} ${one.id.split(' ')[0]}`))).toEqual(
    expected,
  );
});

test('functions whose names are not alike are listed as not compared', async () => {
  const outcomes = await runCheckWith(getReadinessCheck('functions'), SOUND, buildApp(['a', 'b'], ['c', 'd']));

  expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(listNotChecked(outcomes)).toContain('how a and 1 more of api compare with us-west-2, where no name is alike');
});

test('two builds of one release give no warning, and are not called the same', async () => {
  const builds = withSettings(
    { CodeSha256: 'a', LastModified: '2026-11-01T10:40:00.000+0000' },
    { CodeSha256: 'b', LastModified: '2026-11-01T10:00:00.000+0000' },
  );
  expect(await runCheckWith(getReadinessCheck('images'), builds, buildApp(['read']))).toEqual([
    { verdict: 'pass', notChecked: 'whether the two builds of api have the same code' },
  ]);
});

test('encrypted variables are listed as not checked, and none counts as missing', async () => {
  const answers = withSettings(
    { Environment: { Variables: { A: '1' } } },
    { Environment: { Error: { ErrorCode: 'KMSAccessDeniedException' } } },
  );
  const outcomes = await runCheckWith(getReadinessCheck('service-settings'), answers, buildApp(['read']));

  expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(listNotChecked(outcomes)).toContain('the encrypted variables of api');
});

test('a denied list of functions is unknown, and no pass', async () => {
  const deny = (): never => {
    throw new ReadError('denied', 'lambda:ListFunctions', 'no permission', 'allow it');
  };
  const outcomes = await runCheckWith(
    getReadinessCheck('home-references'),
    { 'lambda:ListFunctions': deny },
    buildApp(['a', 'b']),
  );
  expect(outcomes).toMatchObject([{ verdict: 'unknown', what: 'no permission' }]);
});

test('a failback’s plan finds home’s older code in the listed functions, within Lambda’s rate', async () => {
  const app = buildApp(
    Array.from({ length: 30 }, (_, index) => `f${index}`),
    undefined,
    NO_DATABASE,
  );
  const asked = new Set<string>();
  const read = fakeAnswers({
    'lambda:GetFunctionConfiguration': ({ region, input }) => {
      asked.add(`${region} ${input['FunctionName']}`);
      const isOld = region === HOME && input['FunctionName'] === 'f3';
      return { ...input, CodeSha256: isOld ? 'old' : 'new', LastModified: isOld ? '2026-10-01' : '2026-11-01' };
    },
  });

  const findings = await runHomeChecks({ appName: 'shop', app, fleet: { shop: app }, read, now: NOW });
  expect([...new Set(findings.map(({ state, what }) => `${state}: ${what}`))]).toEqual([
    'found: the function f3 in us-east-1 has older code than users have now',
    'out-of-reach: the code of some functions of api, which only the hourly check compares',
  ]);
  expect(asked.size).toBe(20);
});
