import { afterEach, expect, test, vi } from 'vitest';
import { runReadinessChecks } from '../../../cli/doctor/checks.ts';
import { checkAccountLimits } from '../../../cli/doctor/limits.ts';
import type { CheckContext, ReadAws } from '../../../core/checks/check.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { lambdaConcurrencyCheck } from '../../../core/readiness/checks/lambda-concurrency.ts';
import { buildTestConfig, getShop } from '../../core/fixture.ts';
import { fakeAws } from '../../lambdas/aws.ts';
import { createContext } from '../doctor-checks.ts';

afterEach(() => vi.restoreAllMocks());

const target = { region: 'us-west-2', homeRegions: [] };
const everything = [...MAIN_FUNCTIONS.map(({ name }) => name), 'flag-endpoint-shop', 'await-check'].map((name) => ({
  FunctionName: `muster-${name}`,
}));
const reserved = MAIN_FUNCTIONS.reduce((sum, { reservedConcurrency = 0 }) => sum + reservedConcurrency, 0) + 5;

/** Returns the findings for an account with these limits. */
async function said(deployed: typeof everything, free: number, roles: number, more = {}): Promise<readonly string[]> {
  fakeAws({
    ListFunctions: { Functions: deployed },
    GetAccountSettings: { AccountLimit: { ConcurrentExecutions: 1_000, UnreservedConcurrentExecutions: free } },
    GetAccountSummary: { SummaryMap: { Roles: roles, RolesQuota: 1_000 } },
  });
  const deployment = { ...buildTestConfig().deployment, ...more };
  return (await checkAccountLimits({ ...buildTestConfig(), deployment }, target)).map(
    ({ status, what, todo = '' }) => `${status}: ${what}. ${todo}`,
  );
}

test('doctor passes the Lambda and IAM quotas if Muster fits or is already deployed', async () => {
  for (const findings of [await said([], 100 + reserved, 900), await said(everything, 100, 1_000)]) {
    expect(findings).toEqual([expect.stringMatching(/^ok: Lambda/), expect.stringMatching(/^ok: IAM/)]);
  }
});

test('doctor fails a quota that is too low for Muster, and prints the command that raises it', async () => {
  const [lambda, iam] = await said([], 99 + reserved, 990);
  expect(lambda).toContain(
    `bad: Lambda in us-west-2 may run 1000 functions at once; ${99 + reserved} are not reserved, and Muster reserves ${reserved}`,
  );
  expect(lambda).toContain('--quota-code L-B99A9384 --desired-value 1001');
  expect(iam).toMatch(/^bad: the account has 990 of 1000 IAM roles, and Muster makes \d\d more/);
});

test('doctor suggests reserveConcurrency: false for a new account, and warns while it is set', async () => {
  const lambda = async (free: number, more: object) => (await said([], free, 0, more))[0];
  const none = { reserveConcurrency: false };
  expect(await lambda(10, {})).toMatch(/^bad: .*set deployment.reserveConcurrency: false/);
  expect(await lambda(10, none)).toMatch(/^warn: .*raise the limit/);
  expect(await lambda(10, { ...none, warmReceiver: true })).toMatch(/^bad: .*set deployment.warmReceiver: false/);
  expect(await lambda(1_000, none)).toMatch(/^warn: .*them\. remove deployment.reserveConcurrency/);
});

test.each([
  [true, 'bad'],
  [false, 'warn'],
])(
  'with `reserveConcurrency: %s`, readiness rates a Lambda concurrency limit of 10 as `%s`',
  async (reserveConcurrency, status) => {
    fakeAws({ GetAccountSettings: { AccountLimit: { ConcurrentExecutions: 10, UnreservedConcurrentExecutions: 10 } } });
    const context = {
      ...createContext(getShop()),
      deployment: { ...buildTestConfig().deployment, reserveConcurrency },
    };
    expect(await runReadinessChecks('shop', context, [lambdaConcurrencyCheck])).toMatchObject([{ status }]);
  },
);

test.each([
  ['compares', 'an application without services', {}, 'warn'],
  ['does not compare', 'a second database', { shop: getShop() }, 'pass'],
])('readiness %s both regions’ Lambda limits for %s', async (_verb, _subject, others, verdict) => {
  const app = { ...getShop(), services: [], workers: [] };
  const read: ReadAws = async ({ region }) => {
    const limit = region === app.home ? 1_000 : 250;
    return { ConcurrentExecutions: limit, UnreservedConcurrentExecutions: limit } as never;
  };
  const context = { appName: 'app', app, fleet: { ...others, app }, read } as Partial<CheckContext>;
  expect(await lambdaConcurrencyCheck.run(context as CheckContext)).toMatchObject([{ verdict }]);
});

test('a denied read of home’s Lambda limit leaves an application without services unchecked', async () => {
  const app = { ...getShop(), services: [], workers: [] };
  const read: ReadAws = async ({ region }) => {
    if (region === app.home) throw new Error('AccessDenied');
    return { ConcurrentExecutions: 1_000, UnreservedConcurrentExecutions: 1_000 } as never;
  };
  const context = { appName: 'app', app, fleet: { app }, read } as Partial<CheckContext>;
  expect(await lambdaConcurrencyCheck.run(context as CheckContext)).toMatchObject([
    { verdict: 'pass', notChecked: expect.stringContaining(app.home) },
  ]);
});
