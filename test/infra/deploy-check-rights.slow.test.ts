import type { CloudFormationCustomResourceEvent } from 'aws-lambda';
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { checkDeploy } from '../../lambdas/deploy-check/check-deploy.ts';
import { createLedger } from '../../lambdas/ledger/ledger.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import type { CallRecord } from '../../simulator/aws/faults.ts';
import { type Asked, evaluate, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { buildPlanAndFacts, listRequestEvents, OPERATION_ID, START_TIME } from '../core/fixture.ts';
import { clientError, type FakeAwsAnswer, type FakeAwsCall, fakeAws } from '../lambdas/aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../lambdas/memory-ledger.ts';
import { tableOf } from '../lambdas/table.ts';
import { rightsFor } from './call-rights.ts';
import { knownOf, synthesize, type Template } from './template.ts';

type Account = Readonly<Record<string, FakeAwsAnswer>>;

const GUARD = 'muster-deploy-guard';
const LEADING_KEYS = 'dynamodb:LeadingKeys';
const SERVICE_BY_ACTION: Readonly<Record<string, string>> = {
  GetFunctionConfiguration: 'lambda',
  ListExecutions: 'sfn',
  Query: 'dynamodb',
  BatchGetItem: 'dynamodb',
};
const EMPTY_ACCOUNT: Account = {
  GetFunctionConfiguration: clientError('ResourceNotFoundException'),
  ListExecutions: clientError('StateMachineDoesNotExist'),
  Query: clientError('ResourceNotFoundException'),
  BatchGetItem: clientError('ResourceNotFoundException'),
};

let config: Config;
let template: Template;
beforeAll(async () => {
  config = await loadConfigOrExample();
  await loadArtifacts(config);
  template = (await synthesize(config)).muster;
}, 300_000);
afterEach(() => void vi.restoreAllMocks());

function listRights({ name, region, input }: FakeAwsCall, suppliesKeys: boolean): readonly Asked[] {
  const call = { service: SERVICE_BY_ACTION[name], action: name, region, input, caller: { name: GUARD } };
  return rightsFor(call as CallRecord, knownOf(template)).map((asked) => {
    const { [LEADING_KEYS]: _, ...context } = asked.context;
    return suppliesKeys ? asked : { ...asked, context };
  });
}

/** Runs the deploy check with the real ledger client. IAM judges each call by the role before the account answers. */
async function runUnderRole(account: Account, suppliesKeys: boolean, role = template.grantsOf(GUARD)) {
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const answerIfAllowed = (input: never, call: FakeAwsCall): object => {
    if (listRights(call, suppliesKeys).some((asked) => !evaluate(role, asked).allowed))
      return clientError('AccessDeniedException');
    const answer = account[call.name];
    return typeof answer === 'function' ? answer(input, call) : (answer ?? expect.unreachable());
  };
  const calls = fakeAws(Object.fromEntries(Object.keys(account).map((action) => [action, answerIfAllowed])));
  const stateMachineArnPrefix = `arn:aws:states:${ENVIRONMENT.region}:${ACCOUNT}:stateMachine:muster`;
  const environment = { ...ENVIRONMENT, stateMachineArnPrefix };
  const event = { RequestType: 'Create', ResourceProperties: {} } as CloudFormationCustomResourceEvent;
  const response = await checkDeploy(event, { config, environment, ledger: createLedger(environment) });
  expect(calls.map(({ name }) => name)).toContain('Query');
  return response;
}

function createTableWithOperation(): Account {
  const ledger = createMemoryLedger({ now: () => START_TIME });
  const { plan, facts } = buildPlanAndFacts();
  for (const { event } of listRequestEvents(plan, facts)) ledger.put(ledger.op(OPERATION_ID), event);
  ledger.put(ledger.app('shop'), {
    type: 'operation-started',
    by: 'ana',
    data: { operation: OPERATION_ID, by: 'ana' },
  });
  return tableOf(ledger);
}

describe.each([
  ['supplies no LeadingKeys', false],
  ['supplies LeadingKeys', true],
])('the deploy check under its own role, if AWS %s', (_, suppliesKeys) => {
  test('the first deployment passes in an account without a table', async () => {
    expect(await runUnderRole(EMPTY_ACCOUNT, suppliesKeys)).toEqual({ Status: 'SUCCESS' });
  });

  test.each<[string, Account]>([
    ['exists', { GetFunctionConfiguration: { Environment: { Variables: {} } }, ListExecutions: { executions: [] } }],
    ['is missing', EMPTY_ACCOUNT],
  ])('a deployment during an operation is refused if the receiver %s', async (_, account) => {
    expect(await runUnderRole({ ...account, ...createTableWithOperation() }, suppliesKeys)).toEqual({
      Status: 'FAILED',
      Reason: expect.stringContaining(`deployDuringOperation=${OPERATION_ID}`),
    });
  });
});

test('a role that requires the key is denied the missing table, and the check does not forgive that', async () => {
  const role = template
    .grantsOf(GUARD)
    .map(
      (one): Statement =>
        one.Sid === 'LedgerRead' ? { ...one, Condition: { ...one.Condition, Null: { [LEADING_KEYS]: 'false' } } } : one,
    );
  expect(await runUnderRole(EMPTY_ACCOUNT, false, role)).toEqual({
    Status: 'FAILED',
    Reason: expect.stringContaining('AccessDeniedException'),
  });
});

test('without a key, a role may make only those calls that always carry one on an existing table', () => {
  const resource = `arn:aws:dynamodb:${ENVIRONMENT.region}:${ACCOUNT}:table/muster-ledger`;
  const actions = template
    .listRoles()
    .flatMap(([, statements]) => statements)
    .flatMap((one) => list(one.Action).filter((action) => evaluate([one], { action, resource, context: {} }).allowed))
    .filter((action) => /^dynamodb:(?!Describe|List)/.test(action));
  expect(new Set(actions)).toEqual(new Set(['dynamodb:BatchGetItem', 'dynamodb:Query']));
});
