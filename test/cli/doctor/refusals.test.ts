import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { runDoctor } from '../../../cli/doctor/doctor.ts';
import { VERSION } from '../../../core/base/version.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { listStackFunctions } from '../../../core/flows/deployed.ts';
import { buildPlanAndFacts, listRequestEvents, OPERATION_ID, START_TIME } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws } from '../../lambdas/aws.ts';
import { createMemoryLedger } from '../../lambdas/memory-ledger.ts';
import { createRepository } from '../installed-cdk.ts';

const state = vi.hoisted(() => ({ account: '', ledger: undefined as unknown }));
vi.mock('../../../cli/doctor/credentials.ts', () => ({
  checkCredentials: async () => ({ account: state.account, findings: [] }),
}));
vi.mock('../../../cli/doctor/applications.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  checkApplications: async () => [],
}));
vi.mock('../../../lambdas/ledger/ledger.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  createLedger: () => state.ledger,
}));
afterEach(() => vi.restoreAllMocks());

const DENIED = clientError('AccessDeniedException');
const listFunctions = (Variables = {}) => ({
  ListFunctions: {
    Functions: listStackFunctions({}).map(({ name }) => ({
      FunctionName: `muster-${name}`,
      Environment: { Variables: { MUSTER_VERSION: VERSION, ...Variables } },
    })),
  },
});
const NOT_DEPLOYED = { ListFunctions: { Functions: [] } };
const SOUND = {
  ...listFunctions(),
  GetAccountSettings: { AccountLimit: { ConcurrentExecutions: 1_000, UnreservedConcurrentExecutions: 1_000 } },
  GetAccountSummary: { SummaryMap: { Roles: 10, RolesQuota: 1_000 } },
  DescribeTable: clientError('ResourceNotFoundException'),
  GetBucketVersioning: clientError('NoSuchBucket'),
  GetBucketTagging: clientError('NoSuchBucket'),
  ListExecutions: { executions: [] },
};
const EXECUTIONS = { ListExecutions: { executions: [{ name: OPERATION_ID }] } };
const FLAG_TAGS = [
  { Key: 'aws:cloudformation:stack-name', Value: 'muster-stop' },
  { Key: 'aws:cloudformation:logical-id', Value: 'Flags1ABCDEF12' },
];

interface Situation {
  readonly aws?: Record<string, FakeAwsAnswer>;
  readonly account?: string;
  readonly observeOnly?: true;
  readonly isRunning?: true;
  readonly library?: string;
}

async function check({ aws, account = '111122223333', observeOnly, isRunning, library = '2.276.0' }: Situation) {
  const ledger = createMemoryLedger({ now: () => START_TIME });
  const { plan, facts } = buildPlanAndFacts();
  if (isRunning) for (const { event } of listRequestEvents(plan, facts)) ledger.put(ledger.op(OPERATION_ID), event);
  Object.assign(state, { account, ledger });
  const calls = fakeAws({ ...SOUND, ...aws });

  const parsed = parseConfig(readFileSync('muster.yaml', 'utf8'));
  if (!parsed.ok) return expect.unreachable();
  const { config } = parsed.value;
  const value = { ...parsed.value, config: { ...config, deployment: { ...config.deployment, observeOnly } } };
  const file = join(createRepository({ tool: '2.1149.0', library }), 'muster.yaml');
  const report = await runDoctor({ ...parsed, value } as typeof parsed, file, true);
  expect(calls.filter(({ name }) => !/^(Get|List|Describe)/.test(name))).toEqual([]);
  return report;
}

test.each<[string, Situation]>([
  ['is too old for aws-cdk-lib', { library: '2.280.0' }],
  ['would replace it', { aws: listFunctions({ MUSTER_SLACK_APP_ID: 'A0OTHER' }) }],
  ['Muster 999.0.0 is deployed', { aws: listFunctions({ MUSTER_VERSION: '999.0.0' }) }],
  ['already has the table', { aws: { ...NOT_DEPLOYED, DescribeTable: { Table: {} } } }],
  ['from Flags1 to Flags0', { aws: { GetBucketTagging: { TagSet: FLAG_TAGS } } }],
  ['is for 111122223333', { aws: NOT_DEPLOYED, account: '222233334444' }],
  ['Muster reserves', { aws: { ...NOT_DEPLOYED, GetAccountSettings: { AccountLimit: { ConcurrentExecutions: 10 } } } }],
  ['IAM roles', { aws: { ...NOT_DEPLOYED, GetAccountSummary: { SummaryMap: { Roles: 990, RolesQuota: 1_000 } } } }],
  ['with their logs', { aws: EXECUTIONS, observeOnly: true }],
  [`${OPERATION_ID} is running`, { aws: EXECUTIONS, isRunning: true }],
])('doctor --before-deploy is not ready if the deployment would be refused: %s', async (text, situation) => {
  expect(await check(situation)).toMatchObject({ ready: false, next: expect.stringContaining(text) });
});

test.each<[string, Situation]>([
  ['an update', {}],
  ['a first deployment', { aws: NOT_DEPLOYED }],
  ['a smaller stack that loses no logs', { observeOnly: true }],
  ['a narrow role', { aws: { GetAccountSettings: DENIED, GetAccountSummary: DENIED, ListExecutions: DENIED } }],
])('doctor --before-deploy is ready for %s, and warns of no refusal', async (_, situation) => {
  const { ready, findings } = await check(situation);
  expect(findings.filter(({ means }) => /refuse|fail/.test(means ?? ''))).toEqual([]);
  expect(ready).toBe(true);
});

test('an upgrade is ready, and its next step is the procedure instead of setup', async () => {
  const aws = { ...listFunctions({ MUSTER_VERSION: '0.12.0' }), GetTopicAttributes: DENIED, DescribeAlarms: DENIED };
  expect(await check({ aws })).toMatchObject({ ready: true, next: expect.stringContaining('steps marked "upgrade"') });
});

test('doctor --before-deploy says that it cannot recognise a Muster whose variables it may not decrypt', async () => {
  const receiver = { FunctionName: 'muster-slack', Environment: { Error: { ErrorCode: 'AccessDeniedException' } } };
  expect((await check({ aws: { ListFunctions: { Functions: [receiver] } } })).findings).toContainEqual(
    expect.objectContaining({ status: 'skipped', what: expect.stringContaining('would replace another Muster') }),
  );
});
