import type { CloudFormationCustomResourceEvent } from 'aws-lambda';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { parseOperationKind } from '../../../core/base/kinds.ts';
import type { Mode } from '../../../core/base/mode.ts';
import { findDroppedOperation } from '../../../core/deploy-check/dropped.ts';
import { listAbandonedOperations } from '../../../core/deploy-check/lowered.ts';
import { getResourceVariables } from '../../../core/deploy-check/replacement.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { listStackKinds } from '../../../core/flows/deployed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { checkDeploy } from '../../../lambdas/deploy-check/check-deploy.ts';
import { recordDeployedNames } from '../../../lambdas/deploy-check/deployed-names.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  eventAt,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  START_TIME,
  timeAt,
} from '../../core/fixture.ts';
import { withObserveMode, withObserveOnly } from '../../sim/observe-only.ts';
import { fakeAws } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { stepActing } from '../steps/fixture.ts';

const CONFIG = buildTestConfig();

let ledger: MemoryLedger;
/** The operations whose executions run, as Step Functions lists them. */
let running: readonly string[] | Error;
/** The operations whose executions have ended, and which Step Functions still lists. */
let closed: readonly string[];
/** Lambda's answer about the deployed receiver. */
let receiver: object;
beforeEach(() => {
  receiver = { Environment: { Variables: {} } };
  closed = [];
  ledger = createMemoryLedger({ now: () => START_TIME });
  running = [];
  fakeAws({
    GetFunctionConfiguration: () => receiver,
    ListExecutions: ({ stateMachineArn, statusFilter }: { stateMachineArn: string; statusFilter?: string }) =>
      running instanceof Error
        ? running
        : {
            executions: [...running, ...(statusFilter === undefined ? closed : [])]
              .filter((id) => stateMachineArn.endsWith(`-${parseOperationKind(id)}`))
              .map((name) => ({ name, startDate: new Date(timeAt(-60)) })),
          },
  });
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => void vi.restoreAllMocks());

const { plan, facts } = buildPlanAndFacts();
const ended: NewEvent = { type: 'operation-ended', by: 'step:close', data: { outcome: 'aborted', why: '' } };
/** Asked for, with the application's lock. */
function begun(...more: readonly NewEvent[]): void {
  for (const event of [...listRequestEvents(plan, facts).map((one) => one.event), ...more])
    ledger.put(ledger.op(OPERATION_ID), event);
}
const locked = (): void => {
  ledger.put(ledger.app('shop'), {
    type: 'operation-started',
    by: 'ana',
    data: { operation: OPERATION_ID, by: 'ana' },
  });
};
const eventsOf = (): readonly string[] =>
  (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).map(({ event }) => event.type);

interface Asked {
  readonly override?: string;
  readonly type?: 'Create' | 'Update' | 'Delete';
  readonly of?: MemoryLedger;
  readonly config?: Config;
}

const asked = ({ override, type = 'Create', of = ledger, config = CONFIG }: Asked = {}) => {
  const event = {
    RequestType: type,
    ServiceToken: '',
    ResponseURL: 'https://example.com/',
    StackId: 'arn:stack',
    RequestId: 'r',
    LogicalResourceId: 'DeployCheckNew',
    PhysicalResourceId: 'DeployCheckOld',
    ResourceType: 'Custom::MusterDeployCheck',
    ResourceProperties: { ServiceToken: '', ...(override === undefined ? {} : { DeployDuringOperation: override }) },
    OldResourceProperties: {},
  } as CloudFormationCustomResourceEvent;
  return checkDeploy(event, { config, environment: ENVIRONMENT, ledger: of });
};

describe('a deployment', () => {
  test('a deployment is allowed when no operation is running', async () => {
    expect(await asked()).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'DeployCheckNew' });
    locked();
    begun(ended);
    expect(await asked()).toMatchObject({ Status: 'SUCCESS' });
    expect(eventsOf()).not.toContain('deploy-forced');
  });

  test('a deployment is refused while an operation holds an application’s lock', async () => {
    locked();
    begun();
    expect(await asked()).toMatchObject({
      Status: 'FAILED',
      Reason: expect.stringMatching(new RegExp(`23:14 UTC.*/dr status shop.*deployDuringOperation=${OPERATION_ID}$`)),
    });
  });

  test('a refused deployment’s message uses the configured slash command', async () => {
    locked();
    begun();
    const answer = await asked({ config: { ...CONFIG, slack: { ...CONFIG.slack, command: '/outage' } } });
    expect(answer).toMatchObject({ Reason: expect.stringContaining('(/outage status shop)') });
  });

  test('a deployment is refused while a state machine execution is running', async () => {
    begun();
    running = [OPERATION_ID];
    expect(await asked()).toMatchObject({ Status: 'FAILED' });
  });

  test('a deployment can be forced only with the running operation’s id', async () => {
    locked();
    begun();
    for (const other of ['promote-shop-20261120-2200-0000', 'yes', '']) {
      expect(await asked({ override: other })).toMatchObject({ Status: 'FAILED' });
    }
    expect(eventsOf()).not.toContain('deploy-forced');
    expect(await asked({ override: `promote-blog-20261120-2200-0000, ${OPERATION_ID}` })).toMatchObject({
      Status: 'SUCCESS',
    });
    expect(eventsOf().at(-1)).toBe('deploy-forced');
  });

  test('the deploy check always accepts CloudFormation Update and Delete events', async () => {
    locked();
    begun();
    running = new Error('no call was expected');
    for (const type of ['Update', 'Delete'] as const) {
      expect(await asked({ type })).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'DeployCheckOld' });
    }
  });

  test('the first deployment is allowed although the ledger table does not exist yet', async () => {
    const missing = Object.assign(new Error('no table'), {
      name: 'ResourceNotFoundException',
      $metadata: { httpStatusCode: 400 },
    });
    const of = createMemoryLedger({ now: () => START_TIME, at: () => Promise.reject(missing) });
    expect(await asked({ of })).toMatchObject({ Status: 'SUCCESS' });
  });

  test.each([
    [2, /In an emergency: npx cdk deploy Muster -c deployDuringOperation=(promote-[\w-]+,){2}promote-shop\S+$/],
    [40, /In an emergency: use the command in this log: aws logs .*-deploy-guard --start-time .*000$/],
  ])('a refusal keeps %i earlier overrides, and ends with a whole command', async (count, ending) => {
    begun();
    locked();
    const ids = Array.from(
      { length: count },
      (_, index) => `promote-application-with-a-long-name-20261120-2314-${index}`,
    );
    const { Reason } = (await asked({ override: ids.join() })) as { Reason: string };
    expect(Reason).toMatch(/^Nothing was deployed: promote-shop/);
    expect(Reason).toMatch(ending);
    expect(Reason.length).toBeLessThanOrEqual(900);
  });

  test('a deployment is refused when the check cannot read the running operations', async () => {
    const down = Object.assign(new Error('no'), { name: 'InternalServerError', $metadata: { httpStatusCode: 500 } });
    const of = createMemoryLedger({ now: () => timeAt(0), at: () => Promise.reject(down) });
    expect(await asked({ override: OPERATION_ID, of })).toMatchObject({
      Reason: expect.stringMatching(/deployDuringOperation=unchecked$/),
    });
    running = down;
    expect(await asked()).toMatchObject({ Status: 'FAILED' });
  });
});

describe('a deployment that renames an application', () => {
  const RENAMED: Config = { ...CONFIG, applications: { store: getShop() } };
  const succeeded: NewEvent = { type: 'operation-ended', by: 'step:close', data: { outcome: 'succeeded', why: '' } };
  const REFUSED = { Status: 'FAILED', Reason: expect.stringMatching(/no longer has shop.*\/dr failback shop/) };
  const recordNames = (config: Config) =>
    recordDeployedNames({ config, environment: ENVIRONMENT, ledger, now_ms: Date.parse('2026-11-20T23:55:00Z') });
  beforeEach(locked);

  test('renaming a promoted application is refused, even without a record of the deployed names', async () => {
    begun(succeeded);
    closed = [OPERATION_ID];
    expect(await asked({ config: RENAMED })).toMatchObject(REFUSED);
    expect(await asked()).toMatchObject({ Status: 'SUCCESS' });
  });

  test('renaming a promoted application is refused after its Step Functions history has expired', async () => {
    begun(succeeded);
    await recordNames(CONFIG);
    await recordNames(CONFIG);
    expect(await ledger.read(ledger.shape('_deployment'))).toHaveLength(1);
    expect(await asked({ config: RENAMED })).toMatchObject(REFUSED);
  });

  test('renaming an application is allowed after a promote that moved nothing', async () => {
    begun(ended);
    closed = [OPERATION_ID];
    expect(await asked({ config: RENAMED })).toMatchObject({ Status: 'SUCCESS' });
  });

  test('renaming a promoted application needs the `forget:` override once', async () => {
    begun(succeeded);
    closed = [OPERATION_ID];
    expect(await asked({ config: RENAMED, override: OPERATION_ID })).toMatchObject(REFUSED);
    expect(await asked({ config: RENAMED, override: `forget:${OPERATION_ID}` })).toMatchObject({ Status: 'SUCCESS' });
    await recordNames(RENAMED);
    expect(await asked({ config: RENAMED })).toMatchObject({ Status: 'SUCCESS' });
  });

  const moved = [stepActing('promote-database', FAILOVER, 100, undefined, true), eventAt(succeeded, 200)];
  const promote = approvedOperation(moved);
  const liftFence = (cause: 'said-so' | 'home-writes') =>
    approvedOperation([
      ...moved,
      eventAt({ type: 'fence-lifted', by: 'muster', data: { cause, why: '', restores: true } }, 300),
    ]);
  const failback = { ...promote, plan: { ...plan, kind: 'failback', from: STANDBY, to: HOME } } as const;
  const rotation = { region: STANDBY, healthCheckId: 'check', isOut: true };
  const takeOut = { ...promote, plan: { ...plan, kind: 'take-out', to: HOME, forced: false, rotation } } as const;

  test.each([
    ['a fence of home', promote, undefined, 'stop fencing us-east-1'],
    ['a move whose fence people have lifted', liftFence('said-so'), undefined, 'forget that move'],
    ['a fence of the standby', failback, undefined, 'us-west-2 is fenced'],
    ['a take-out', takeOut, undefined, '/dr put-back shop'],
    ['a fence of a former home', promote, { ...getShop(), home: 'eu-west-1' }, 'changes the home of shop'],
    [
      'a fence in a former account',
      promote,
      { ...getShop(), account: { id: '444455556666', externalId: 'x' } },
      'changes the account',
    ],
  ])('detects a configuration change that would lose track of %s', (_, operation, newApp, why) => {
    expect(findDroppedOperation([operation], newApp)?.why).toContain(why);
  });

  test('an application can be removed once it is back in its home region', () => {
    expect(findDroppedOperation([liftFence('home-writes')], undefined)).toBeUndefined();
    expect(
      findDroppedOperation([{ ...failback, plan: { ...failback.plan, forced: false } }, promote], undefined),
    ).toBeUndefined();
  });
});

describe('a deployment that lowers the mode', () => {
  const inMode = (mode: Mode): Config => ({ ...CONFIG, applications: { shop: { ...getShop(), mode } } });
  const succeeded: NewEvent = { type: 'operation-ended', by: 'step:close', data: { outcome: 'succeeded', why: '' } };
  const [PASSED, REFUSED] = [{ Status: 'SUCCESS' }, { Status: 'FAILED' }];

  test('lowering a promoted application’s mode needs an override, and again after the mode was raised', async () => {
    locked();
    begun(succeeded);
    expect(await asked({ config: inMode('drill') })).toMatchObject({
      Reason: expect.stringMatching(`shop is away.*mode: drill.*deployDuringOperation=${OPERATION_ID}$`),
    });
    expect(eventsOf()).not.toContain('mode-deployed');
    expect(await asked({ config: inMode('drill'), override: OPERATION_ID })).toMatchObject(PASSED);
    expect(await asked({ config: inMode('observe') })).toMatchObject(PASSED);
    expect(await asked()).toMatchObject(PASSED);
    expect(await asked({ config: inMode('observe') })).toMatchObject(REFUSED);
  });

  test.each([
    ['keeps its override after the clean-up', 'observe', PASSED],
    ['needs the override again after a rollback', 'move', REFUSED],
  ] as const)('a deployment that lowers the mode %s', async (_, modeAtCleanUp, answer) => {
    locked();
    begun(succeeded);
    await asked({ config: inMode('observe'), override: OPERATION_ID });
    expect(await asked({ config: inMode(modeAtCleanUp), type: 'Delete' })).toMatchObject(PASSED);
    expect(await asked({ config: inMode('observe') })).toMatchObject(answer);
  });

  test('lowering the mode during an operation also needs the `forget:` override', async () => {
    locked();
    begun();
    expect(await asked({ config: inMode('observe'), override: OPERATION_ID })).toMatchObject({
      Reason: expect.stringMatching(`running promote.*=${OPERATION_ID},forget:${OPERATION_ID}$`),
    });
    expect(
      await asked({ config: inMode('observe'), override: `${OPERATION_ID},forget:${OPERATION_ID}` }),
    ).toMatchObject(PASSED);
  });

  test('any mode can be deployed when the ledger has no operation', async () => {
    for (const mode of ['observe', 'drill', 'move'] as const)
      expect(await asked({ config: inMode(mode) })).toMatchObject(PASSED);
  });

  const moved = [stepActing('promote-database', FAILOVER, 100, undefined, true), eventAt(succeeded, 200)];
  const promote = approvedOperation(moved);
  const replan = (operation: Operation, change: Partial<Plan>): Operation => ({
    ...operation,
    plan: { ...plan, ...change },
  });
  const HOMEWARD = { kind: 'failback', from: STANDBY, to: HOME } as const;
  const rotation = { region: STANDBY, healthCheckId: 'check', isOut: true };
  const change = {
    resource: { kind: 'ecs', name: 'web' },
    region: STANDBY,
    before: { desired: 1 },
    after: { desired: 4 },
  } as const;
  const prewarmed = [
    stepActing('prewarm', FAILOVER, 100, change),
    eventAt({ type: 'operation-ended', by: 'step:close', data: { outcome: 'expired', why: '' } }, 200),
  ];
  const drill = replan(approvedOperation(prewarmed), { kind: 'drill' });
  const undone = eventAt({ type: 'operation-undone', by: 'muster', data: { done: [], left: [] } }, 250);
  const lifted = eventAt(
    { type: 'fence-lifted', by: 'muster', data: { cause: 'home-writes', why: '', restores: true } },
    250,
  );
  const verified = eventAt(
    { type: 'step-done', by: 'muster', data: { step: 'verify', outcome: 'done', detail: '' } },
    150,
  );
  const baking = replan(approvedOperation(moved.toSpliced(1, 0, verified)), { ...HOMEWARD, forced: false });
  const explain = (operation: Operation, mode: Mode = 'observe', at_s = 300) =>
    listAbandonedOperations([operation], { ...getShop(), mode }, Date.parse(timeAt(at_s)))[0]?.why;

  test.each([
    ['a fence of home', promote, 'keep us-east-1 stopped'],
    ['a fence of the standby', replan(promote, HOMEWARD), '/dr reprotect shop'],
    ['a take-out', replan(promote, { kind: 'take-out', to: HOME, forced: false, rotation }), '/dr put-back shop'],
    ['a kept pre-warm', approvedOperation(prewarmed), 'left to undo'],
    ['the clean-up of a drill', drill, 'its drill left to undo'],
    ['the restart of home', approvedOperation([...moved, lifted]), 'left to undo'],
    ['a bake', baking, 'idle capacity'],
  ])('detects that lowering the mode would abandon %s', (_, operation, why) => {
    expect(explain(operation)).toContain(why);
    expect(explain(operation, 'move')).toBeUndefined();
  });

  test('lowering the mode is not blocked by work that is finished, expired or still permitted', () => {
    expect(explain(approvedOperation([...prewarmed, undone]))).toBeUndefined();
    expect(explain(baking, 'observe', 3 * 86_400)).toBeUndefined();
    expect(explain(drill, 'drill')).toBeUndefined();
  });
});

describe('the choice between a function URL and API Gateway', () => {
  const config: Config = { ...CONFIG, deployment: { ...CONFIG.deployment, entrance: 'api-gateway' } };
  const refusal = (text: string) => ({ Status: 'FAILED', Reason: expect.stringContaining(text) });

  test('a deployment cannot switch between a function URL and API Gateway', async () => {
    expect(await asked({ config, override: OPERATION_ID })).toMatchObject(refusal('Set it back to function-url'));
    receiver = { Environment: { Variables: { MUSTER_GATEWAY_URL: 'https://gateway.test/' } } };
    expect(await asked()).toMatchObject(refusal('Set it back to api-gateway'));
    expect(await asked({ config })).toMatchObject({ Status: 'SUCCESS' });
  });

  test('the first deployment may choose API Gateway', async () => {
    receiver = Object.assign(new Error('no function'), {
      name: 'ResourceNotFoundException',
      $metadata: { httpStatusCode: 404 },
    });
    expect(await asked({ config })).toMatchObject({ Status: 'SUCCESS' });
  });

  test('a deployment is refused when the receiver’s environment variables cannot be read', async () => {
    receiver = { Environment: { Error: { ErrorCode: 'KMSAccessDeniedException' } } };
    expect(await asked()).toMatchObject(refusal('KMSAccessDeniedException'));
  });
});

describe('a file with another Slack app', () => {
  const stamp = getResourceVariables(CONFIG);
  const copy = (from: string): Config =>
    JSON.parse(JSON.stringify(CONFIG).replaceAll(`"${from}"`, `"staging-${from}"`));
  const { database, traffic } = getShop();
  test.each([
    ['keeps the databases and records', CONFIG, stamp, 'SUCCESS'],
    ['has another record', copy(traffic.record), stamp, 'FAILED'],
    ['has another database', copy('home' in database ? database.home : ''), stamp, 'FAILED'],
    ['meets a version without the stamp', copy(traffic.record), {}, 'FAILED'],
    ['fills in the placeholder', CONFIG, { MUSTER_SLACK_APP_ID: 'A0PLACEHOLDER' }, 'SUCCESS'],
  ])('is judged by the deployed receiver when it %s', async (_, config, variables, Status) => {
    receiver = { Environment: { Variables: { MUSTER_SLACK_APP_ID: 'A0PROD', ...variables } } };
    expect(await asked({ config, override: 'forget:A0PROD2' })).toMatchObject({ Status });
    expect(await asked({ config, override: 'forget:A0PROD' })).toMatchObject({ Status: 'SUCCESS' });
  });
});

describe('a deployment with `deployment.observeOnly`', () => {
  const config = withObserveOnly(CONFIG);

  test('it passes if no operation has left logs, whatever the ledger has', async () => {
    locked();
    begun(ended);
    expect(await asked({ config })).toMatchObject({ Status: 'SUCCESS' });
  });

  test.each(listStackKinds(undefined).filter((kind) => !listStackKinds(config.deployment).includes(kind)))(
    'it deletes the logs of a %s only with the override',
    async (kind) => {
      closed = [`${kind}-shop-20261224-2314-7f3a`];
      expect(await asked({ config })).toMatchObject({
        Status: 'FAILED',
        Reason: expect.stringMatching(new RegExp(`logs of ${closed[0]}\\. Remove the key.*=forget:logs$`)),
      });
      expect(await asked({ config, override: 'forget:logs' })).toMatchObject({ Status: 'SUCCESS' });
      expect(await asked({ config: withObserveMode(CONFIG) })).toMatchObject({ Status: 'SUCCESS' });
    },
  );

  test('no override lets it delete the state machine of a running operation', async () => {
    locked();
    begun();
    expect(await asked({ config, override: `${OPERATION_ID},forget:${OPERATION_ID},forget:logs` })).toMatchObject({
      Status: 'FAILED',
      Reason: expect.stringContaining(`the steps of ${OPERATION_ID}, which is running`),
    });
    expect(eventsOf()).not.toContain('deploy-forced');
  });
});
