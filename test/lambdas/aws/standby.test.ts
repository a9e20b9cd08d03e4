import { afterEach, describe, expect, test, vi } from 'vitest';
import { parseRoleName } from '../../../core/aws/role-name.ts';
import type { WorkerConfig } from '../../../core/base/config/schema.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import { createListenerClient, toListenerObservation } from '../../../lambdas/aws/listener.ts';
import { createWorkerClient, findScheduleRoleMismatch } from '../../../lambdas/aws/workers.ts';
import { getClientOptions } from '../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { createBlockRuleClient } from '../../../lambdas/compute/block-rule.ts';
import { createEcsTaskClient } from '../../../lambdas/compute/ecs/tasks.ts';
import { getShop } from '../../core/fixture.ts';
import {
  answerInTurn,
  clientError,
  type FakeAwsAnswer,
  fakeAws,
  listInputs,
  SILENT,
  serverError,
  timeoutError,
} from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const reach = getClientOptions({}, STANDARD_RETRY);
const NOW_MS = Date.parse('2026-11-20T23:14:00.000Z');

describe('the fence’s 503 listener rule', () => {
  const LISTENER = 'arn:listener';
  const ours = (Priority: string, RuleArn = 'arn:ours') => ({
    Priority,
    RuleArn,
    Actions: [
      { Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503', MessageBody: 'closed (muster-fence)' } },
    ],
  });
  const theirs = (Priority: string) => ({
    Priority,
    RuleArn: `arn:theirs-${Priority}`,
    Actions: [{ Type: 'forward' }],
  });
  const client = () => createBlockRuleClient('us-east-1', reach, getShop());
  const seen = async (...pages: readonly (readonly object[])[]) => {
    const answers = pages.map((Rules, index) => ({
      Rules,
      ...(index < pages.length - 1 ? { NextMarker: `p${index + 2}` } : {}),
    }));
    const calls = fakeAws({ DescribeRules: answerInTurn(...answers), DeleteRule: {} });
    return { calls, listener: await client().observe(LISTENER) };
  };

  test.each<[string, readonly (readonly object[])[], { isBlocking: boolean; blocker?: RegExp }]>([
    ['blocks requests at priority 1', [[ours('1'), theirs('default')]], { isBlocking: true }],
    ['is found on the last page of rules', [[theirs('5')], [theirs('7')], [ours('1')]], { isBlocking: true }],
    ['is absent when the listener has only other rules', [[theirs('2'), theirs('default')]], { isBlocking: false }],
    ['closes nothing where another rule comes first', [[ours('10'), theirs('2')]], { isBlocking: false }],
    [
      'cannot be created when another rule has priority 1',
      [[theirs('1')]],
      { isBlocking: false, blocker: /arn:listener/ },
    ],
    ['is absent when the listener has no rules', [[]], { isBlocking: false }],
    [
      'is not confused with a rule that has no actions',
      [[{ Priority: '1' }]],
      { isBlocking: false, blocker: /arn:listener/ },
    ],
  ])('the 503 rule %s', async (_, pages, expected) => {
    const { listener } = await seen(...pages);
    expect(listener.isBlocking).toBe(expected.isBlocking);
    if (expected.blocker === undefined) expect(listener.blocker).toBeUndefined();
    else expect(listener.blocker).toMatch(expected.blocker);
  });
  test('searches every page of listener rules for the 503 rule', async () => {
    const { calls } = await seen([theirs('2')], [theirs('3')]);
    expect(listInputs(calls, 'DescribeRules')).toEqual([
      { ListenerArn: LISTENER },
      { ListenerArn: LISTENER, Marker: 'p2' },
    ]);
  });
  test.each([timeoutError(), serverError(), clientError('ListenerNotFound')])(
    'throws when DescribeRules fails (%s)',
    async (error) => {
      fakeAws({ DescribeRules: error });
      await expect(client().observe(LISTENER)).rejects.toBe(error);
    },
  );
  test('creates the 503 rule at priority 1 for all paths', async () => {
    const calls = fakeAws({ DescribeRules: { Rules: [] }, CreateRule: {} });
    await client().createBlockRules(LISTENER);
    expect(calls[1]).toMatchObject({
      region: 'us-east-1',
      input: {
        ListenerArn: LISTENER,
        Priority: 1,
        Conditions: [{ Field: 'path-pattern', PathPatternConfig: { Values: ['*'] } }],
        Actions: [
          {
            Type: 'fixed-response',
            FixedResponseConfig: {
              StatusCode: '503',
              ContentType: 'text/plain',
              MessageBody: expect.stringContaining('muster-fence'),
            },
          },
        ],
      },
    });
  });
  test('deletes only Muster’s 503 rules, at any priority', async () => {
    const calls = fakeAws({
      DescribeRules: answerInTurn(
        { Rules: [theirs('1'), ours('2', 'arn:a')], NextMarker: 'p2' },
        { Rules: [ours('9', 'arn:b')], NextMarker: '' },
      ),
      DeleteRule: {},
    });
    await client().deleteBlockRules(LISTENER);
    expect(listInputs(calls, 'DeleteRule')).toEqual([{ RuleArn: 'arn:a' }, { RuleArn: 'arn:b' }]);
  });
  test('deletes nothing when the 503 rule is already gone', async () => {
    const calls = fakeAws({ DescribeRules: {} });
    await client().deleteBlockRules(LISTENER);
    expect(listInputs(calls, 'DeleteRule')).toEqual([]);
  });
});

describe('a listener of the standby', () => {
  const client = () => createListenerClient('us-west-2', reach);
  test.each([{}, { Listeners: [] }, { Listeners: [{}] }])(
    'throws when the response %j omits the listener',
    async (answer) => {
      fakeAws({ DescribeListeners: answer });
      await expect(client().observe('arn:l')).rejects.toThrow('arn:l');
    },
  );
  test('does not modify a listener that cannot be read first', async () => {
    const calls = fakeAws({ DescribeListeners: timeoutError(), ModifyListener: {} });
    await expect(client().forward('arn:l', 'arn:tg')).rejects.toMatchObject(SILENT);
    expect(listInputs(calls, 'ModifyListener')).toEqual([]);
  });
  test('keeps a listener’s authentication actions when changing its target group', async () => {
    const DefaultActions = [
      { Type: 'forward', Order: 2, TargetGroupArn: 'old' },
      { Type: 'authenticate-cognito', Order: 1 },
    ];
    const calls = fakeAws({ DescribeListeners: { Listeners: [{ DefaultActions }] }, ModifyListener: {} });
    await client().forward('arn:l', 'arn:tg');
    expect(listInputs(calls, 'ModifyListener')).toEqual([
      {
        ListenerArn: 'arn:l',
        DefaultActions: [
          { Type: 'authenticate-cognito', Order: 1 },
          { Type: 'forward', TargetGroupArn: 'arn:tg', Order: 2 },
        ],
      },
    ]);
    expect(listInputs(calls, 'DescribeListeners')).toEqual([{ ListenerArns: ['arn:l'] }]);
  });
  test.each<[string, Parameters<typeof toListenerObservation>[0], string | undefined]>([
    [
      'leads nowhere where its only group has no weight',
      [{ Type: 'forward', ForwardConfig: { TargetGroups: [{ TargetGroupArn: 'a', Weight: 0 }] } }],
      undefined,
    ],
    [
      'uses ForwardConfig in preference to TargetGroupArn',
      [{ Type: 'forward', TargetGroupArn: 'a', ForwardConfig: { TargetGroups: [{ TargetGroupArn: 'b' }] } }],
      'b',
    ],
    [
      'with three weighted groups has no single target group',
      [
        {
          Type: 'forward',
          ForwardConfig: { TargetGroups: ['a', 'b', 'c'].map((TargetGroupArn) => ({ TargetGroupArn, Weight: 1 })) },
        },
      ],
      undefined,
    ],
    ['of another kind leads nowhere', [{ Type: 'jwt-validation' as 'forward' }], undefined],
  ])('a listener action %s', (_, actions, group) => {
    expect(toListenerObservation(actions).targetGroupArn).toBe(group);
  });
});

describe('a worker', () => {
  const rule: WorkerConfig = {
    kind: 'eventbridge-rule',
    name: 'nightly',
    home: { name: 'n-use1', bus: 'default' },
    standby: { name: 'n-usw2', bus: 'jobs' },
  };
  const queue: WorkerConfig = {
    kind: 'event-source-mapping',
    name: 'orders',
    home: { uuid: 'u-home' },
    standby: { uuid: 'u-standby' },
  };
  const hourly: WorkerConfig = {
    kind: 'schedule',
    name: 'hourly',
    home: { name: 'h', group: 'g', roleName: 'r' },
    standby: { name: 'h2', group: 'g2', roleName: 'r2' },
  };
  const whole = {
    Name: 'h2',
    ScheduleExpression: 'rate(1 hour)',
    FlexibleTimeWindow: { Mode: 'OFF' },
    State: 'ENABLED',
    Target: { Arn: 'a', RoleArn: 'arn:aws:iam::1:role/r2' },
  };
  const client = (side: 'home' | 'standby' = 'standby') =>
    createWorkerClient(side === 'home' ? 'us-east-1' : 'us-west-2', side, reach);
  const observe = (worker: WorkerConfig, answer: FakeAwsAnswer) => {
    fakeAws({ DescribeRule: answer, GetEventSourceMapping: answer, GetSchedule: answer });
    return client().observe(worker);
  };

  test.each([rule, queue])('reads the state of a $kind worker, defaulting to `changing`', async (worker) => {
    expect(await observe(worker, { State: 'DISABLED' })).toEqual({ state: 'disabled', awsState: 'DISABLED' });
    expect(await observe(worker, {})).toEqual({ state: 'changing', awsState: 'unknown' });
    await expect(observe(worker, clientError('ResourceNotFoundException'))).rejects.toThrow(
      'ResourceNotFoundException',
    );
  });
  test('a schedule can be switched only when its role matches muster.yaml', async () => {
    expect(await observe(hourly, whole)).toEqual({ state: 'enabled', awsState: 'ENABLED' });
    expect(await observe(hourly, { ...whole, Target: undefined })).toMatchObject({
      state: 'enabled',
      blocker: expect.any(String),
    });
  });
  test('enables and disables each worker by its region-specific name', async () => {
    const calls = fakeAws({
      EnableRule: {},
      DisableRule: {},
      UpdateEventSourceMapping: {},
      GetSchedule: whole,
      UpdateSchedule: {},
    });
    await client().setEnabled(rule, true, NOW_MS);
    await client('home').setEnabled(rule, false, NOW_MS);
    await client().setEnabled(queue, true, NOW_MS);
    await client('home').setEnabled(queue, false, NOW_MS);
    await client().setEnabled(hourly, false, NOW_MS);
    expect(calls.map(({ region, name, input }) => [region, name, input])).toEqual([
      ['us-west-2', 'EnableRule', { Name: 'n-usw2', EventBusName: 'jobs' }],
      ['us-east-1', 'DisableRule', { Name: 'n-use1', EventBusName: 'default' }],
      ['us-west-2', 'UpdateEventSourceMapping', { UUID: 'u-standby', Enabled: true }],
      ['us-east-1', 'UpdateEventSourceMapping', { UUID: 'u-home', Enabled: false }],
      ['us-west-2', 'GetSchedule', { Name: 'h2', GroupName: 'g2' }],
      ['us-west-2', 'UpdateSchedule', { ...whole, State: 'DISABLED' }],
    ]);
  });
  test.each<[string, FakeAwsAnswer]>([
    ['has another role', { ...whole, Target: { ...whole.Target, RoleArn: 'arn:aws:iam::1:role/other' } }],
    ['came in part', { Name: 'h2', State: 'ENABLED', Target: whole.Target }],
    ['cannot be read', timeoutError()],
  ])('does not update a schedule that %s', async (_, answer) => {
    const calls = fakeAws({ GetSchedule: answer, UpdateSchedule: {} });
    await expect(client().setEnabled(hourly, true, NOW_MS)).rejects.toThrow();
    expect(listInputs(calls, 'UpdateSchedule')).toEqual([]);
  });
  test('parses a role name from its ARN, including the path', () => {
    expect(['arn:aws:iam::1:role/jobs/hourly', 'arn:aws:iam::1:user/x', '', undefined].map(parseRoleName)).toEqual([
      'jobs/hourly',
      undefined,
      undefined,
      undefined,
    ]);
    expect(
      findScheduleRoleMismatch(hourly.home, { Target: { Arn: 'a', RoleArn: 'arn:aws:iam::1:role/r' } }, 'home'),
    ).toBeUndefined();
  });
});

describe('the tasks of a service', () => {
  const [service] = getShop().services as ServiceOfKind<'ecs'>[];
  const at = (seconds: number) => new Date(NOW_MS + seconds * 1000);
  const task = (taskArn: string, change: object = {}) => ({
    taskArn,
    desiredStatus: 'RUNNING',
    lastStatus: 'RUNNING',
    startedAt: at(-60),
    ...change,
  });
  const found = {
    status: 'ACTIVE',
    deploymentController: { type: 'ECS' },
    deployments: [{ createdAt: at(-90) }, { createdAt: at(-10) }, {}],
  };
  const observe = async (change: Readonly<Record<string, FakeAwsAnswer>>) => {
    const calls = fakeAws({
      DescribeServices: { services: [found] },
      ListTasks: { taskArns: [] },
      DescribeTasks: {},
      ...change,
    });
    if (service === undefined) throw new Error('the example has a service');
    return { calls, tasks: await createEcsTaskClient(service, 'us-west-2', 'standby', reach).observe() };
  };
  test('lists only tasks whose desired status is RUNNING', async () => {
    const { tasks } = await observe({
      ListTasks: { taskArns: ['a', 'b', 'c', 'd'] },
      DescribeTasks: {
        tasks: [
          task('a'),
          task('b', { desiredStatus: 'STOPPED' }),
          task('c', { lastStatus: 'PENDING', startedAt: undefined }),
          { desiredStatus: 'RUNNING' },
        ],
      },
    });
    expect(tasks).toEqual({
      controller: 'ECS',
      deployedAt_ms: at(-10).getTime(),
      tasks: [
        { arn: 'a', isRunning: true, startedAt_ms: at(-60).getTime() },
        { arn: 'c', isRunning: false, startedAt_ms: undefined },
      ],
    });
  });
  test('lists tasks from every page and describes them in batches of 100', async () => {
    const arns = (from: number, count: number) => Array.from({ length: count }, (_, index) => `t${from + index}`);
    const { calls, tasks } = await observe({
      ListTasks: answerInTurn(
        { taskArns: arns(0, 100), nextToken: 'n' },
        { taskArns: arns(100, 50), nextToken: 'o' },
        {},
      ),
      DescribeTasks: ({ tasks: asked }: { tasks: string[] }) => ({ tasks: asked.map((arn) => task(arn)) }),
    });
    expect(tasks.tasks.map(({ arn }) => arn)).toEqual(arns(0, 150));
    expect(listInputs(calls, 'DescribeTasks').map((input) => (input['tasks'] as string[]).length)).toEqual([100, 50]);
    expect(listInputs(calls, 'ListTasks')[0]).toMatchObject({
      cluster: 'shop',
      serviceName: 'web',
      desiredStatus: 'RUNNING',
    });
  });
  test('defaults to the ECS deployment controller when the service reports none', async () => {
    expect((await observe({ DescribeServices: { services: [{ status: 'ACTIVE' }] } })).tasks).toEqual({
      controller: 'ECS',
      deployedAt_ms: undefined,
      tasks: [],
    });
  });
  test.each<[string, Readonly<Record<string, FakeAwsAnswer>>]>([
    ['INACTIVE', { DescribeServices: { services: [{ ...found, status: 'INACTIVE' }] } }],
    ['shop/web', { DescribeServices: { services: [] } }],
    ['no answer', { ListTasks: timeoutError() }],
  ])('throws when a service’s tasks cannot be read: %s', async (why, change) => {
    await expect(observe(change)).rejects.toThrow(why);
  });
  test('redeploys a service and stops a task in the standby region', async () => {
    const calls = fakeAws({ UpdateService: {}, StopTask: {} });
    if (service === undefined) throw new Error('the example has a service');
    const client = createEcsTaskClient(service, 'us-west-2', 'standby', reach);
    await client.redeploy();
    await client.stop('a', 'why');
    expect(calls).toEqual([
      {
        name: 'UpdateService',
        region: 'us-west-2',
        input: { cluster: 'shop', service: 'web', forceNewDeployment: true },
      },
      { name: 'StopTask', region: 'us-west-2', input: { cluster: 'shop', task: 'a', reason: 'why' } },
    ]);
  });
});
