import { afterEach, expect, test, vi } from 'vitest';
import { evaluateFunctions } from '../../../cli/doctor/deployment.ts';
import { checkFixedSettings } from '../../../cli/doctor/fixed-settings.ts';
import { checkAccountLimits } from '../../../cli/doctor/limits.ts';
import { formatRaisingNote } from '../../../cli/doctor/mode.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { computeConfigStamp } from '../../../core/base/config/stamp.ts';
import type { CheckContext, ReadAws } from '../../../core/checks/check.ts';
import { listStackFunctions } from '../../../core/flows/deployed.ts';
import { lambdaConcurrencyCheck } from '../../../core/readiness/checks/lambda-concurrency.ts';
import { fakeAws } from '../../lambdas/aws.ts';
import { withObserveMode, withObserveOnly } from '../../sim/observe-only.ts';
import { fileOf } from '../../sim/small-file.ts';

afterEach(() => vi.restoreAllMocks());

const TARGET = { region: 'eu-central-1', homeRegions: [] };
const FULL = withObserveMode(fileOf());
const TRIAL = withObserveOnly(FULL);

const listFunctions = (deployed: Config | undefined) =>
  (deployed ? listStackFunctions(deployed.deployment) : []).map(({ name }) => ({ FunctionName: `muster-${name}` }));

test.each([
  ['a trial', undefined, TRIAL, 26],
  ['a full deployment', undefined, FULL, 69],
  ['the step from one to the other', TRIAL, FULL, 43],
])('doctor counts the new roles of %s', async (_, deployed, config, roleCount) => {
  fakeAws({
    ListFunctions: { Functions: listFunctions(deployed) },
    GetAccountSettings: { AccountLimit: { ConcurrentExecutions: 1_000, UnreservedConcurrentExecutions: 1_000 } },
    GetAccountSummary: { SummaryMap: { Roles: 1_000, RolesQuota: 1_000 } },
  });
  expect((await checkAccountLimits(config, TARGET))[1]?.what).toContain(`Muster makes ${roleCount} more`);
});

test.each([
  ['a trial', TRIAL, 'pass'],
  ['a full deployment', FULL, 'fail'],
])('readiness judges room for 20 unreserved functions by the size of %s', async (_, config, verdict) => {
  const read: ReadAws = async () => ({ ConcurrentExecutions: 100, UnreservedConcurrentExecutions: 20 }) as never;
  const { applications: fleet, deployment } = config;
  const context = { app: fleet['till'], fleet, deployment, read } as CheckContext;
  expect(await lambdaConcurrencyCheck.run(context)).toMatchObject([{ verdict }]);
});

test.each([
  ['a full deployment', FULL, TRIAL, ['warn']],
  ['a trial', TRIAL, TRIAL, []],
  ['no deployment', undefined, TRIAL, []],
  ['a full deployment that stays full', FULL, FULL, []],
])('doctor warns of deleted logs only if the key shrinks the stack: %s', async (_, deployed, config, statuses) => {
  fakeAws({ ListFunctions: { Functions: listFunctions(deployed) } });
  const findings = await checkFixedSettings(config, '111122223333', TARGET);
  expect(findings).toMatchObject(statuses.map((status) => ({ status, what: expect.stringContaining('their logs') })));
});

test('doctor tells a trial that was not deployed again from a deployment that lost a function', () => {
  const describe = (config: Config, functions: readonly object[]) =>
    evaluateFunctions(config, TARGET.region, functions)[0]?.what;
  expect(describe(TRIAL, listFunctions(TRIAL))).toBe('all 19 functions are in eu-central-1');
  expect(describe(FULL, listFunctions(TRIAL))).toMatch(/^muster.yaml has no deployment.observeOnly/);
  expect(describe(FULL, listFunctions(FULL).slice(1))).toMatch(/^1 of \d+ functions are missing/);
});

test('doctor says that the next deployment removes an application, but not one that it adds', () => {
  const describe = (deployed: Config, config: Config) => {
    const Variables = {
      MUSTER_CONFIGURATION: computeConfigStamp(deployed),
      MUSTER_SLACK_APP_ID: deployed.slack.app_id,
      MUSTER_SLACK_TEAM_ID: deployed.slack.team_id,
    };
    const functions = listFunctions(deployed).map((one) => ({ ...one, Environment: { Variables } }));
    return evaluateFunctions(config, TARGET.region, functions)[1]?.what;
  };
  const [app = expect.unreachable()] = Object.values(FULL.applications);
  const withApi = { ...FULL, applications: { ...FULL.applications, api: app } };
  expect(describe(withApi, FULL)).toMatch(/The next one REMOVES api from Muster$/);
  expect(describe(FULL, withApi)).toMatch(/^applications\.api .* since the deployment$/);
});

test('the advice to raise the mode names the one command, with or without observeOnly', () => {
  const advise = ({ applications }: Config) => formatRaisingNote('till', applications['till'] ?? expect.unreachable());
  expect(advise(TRIAL)).toContain('it needs a deployment (npx --no-install muster setup --mode move till), and IAM');
  expect(advise(FULL)).toBe(advise(TRIAL));
});
