import { afterEach, expect, test, vi } from 'vitest';
import { withFunctionCounts } from '../../../core/base/config/lambda-services.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../../../lambdas/ledger/recent-operations.ts';
import { restoreProvisionedConcurrency } from '../../../lambdas/reconciler/restore-provisioned.ts';
import { approvedOperation, getShop, HOME, STANDBY, START_TIME } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, timeoutError } from '../aws.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** An application of 30 functions, whose move has stopped them at home and was aborted. */
function buildHistory(name: string, account?: string): ApplicationHistory {
  const place = { functions: Array.from({ length: 30 }, (_, index) => `${name}-${index}`) };
  const services = [withFunctionCounts({ kind: 'lambda', name: 'api', home: place, standby: place })];
  const acts = [{ at: START_TIME, change: { resource: { kind: 'lambda', name: 'api' }, region: HOME } }];
  const move = {
    ...approvedOperation(),
    steps: new Map([['stop-writes', { acts }]]),
    ended: { outcome: 'aborted', at: START_TIME },
  };
  const app = { ...getShop(), services, ...(account && { account: { id: account, externalId: 'any' } }) };
  return { name, app, operations: [move as unknown as Operation], lockedAt: START_TIME };
}

/** Returns a function that plays the reconciler's run of a minute after the move. */
function setUp(histories: readonly ApplicationHistory[], ListTags: FakeAwsAnswer = {}) {
  vi.useFakeTimers();
  const calls = fakeAws({ ListTags });
  const event = { type: 'operation-started', data: { operation: approvedOperation().id } };
  const ledger = { app: String, readNewest: async () => [{ event }] };
  const environment = { stateMachineArnPrefix: 'arn:aws-cn:states:us-west-2:111122223333:stateMachine:muster' };

  return async (minute: number) => {
    const now_ms = Date.parse(START_TIME) + minute * 60_000;
    vi.setSystemTime(now_ms);
    const deps = { ledger, environment, now_ms } as unknown as ReconcilerDependencies;
    await Promise.all([restoreProvisionedConcurrency(histories, deps), vi.runAllTimersAsync()]);
    return { arns: calls.splice(0).map(({ input }) => input['Resource']), took_s: (Date.now() - now_ms) / 1000 };
  };
}

test('600 functions are each read once, in runs that end in time', async () => {
  const run = setUp(Array.from({ length: 20 }, (_, index) => buildHistory(`app${index}`)));
  const runs = [];
  for (let minute = 1; minute <= 5; minute += 1) runs.push(await run(minute));

  expect(runs.map(({ arns }) => arns.length)).toEqual([160, 160, 160, 120, 0]);
  expect(new Set(runs.flatMap(({ arns }) => arns)).size).toBe(600);
  expect(Math.max(...runs.map(({ took_s }) => took_s))).toBeLessThan(41);
});

test('a region that does not answer costs one call a run, for a day', async () => {
  const run = setUp([buildHistory('lost'), buildHistory('lost-too')], timeoutError());
  expect((await run(10)).arns).toEqual([expect.stringMatching(/:lost-0$/)]);
  expect((await run(11)).arns).toEqual([expect.stringMatching(/:lost-1$/)]);
  expect((await run(24 * 60 + 1)).arns).toEqual([]);
});

test('a function whose tags are denied holds up no other application', async () => {
  const deny = ({ Resource }: { readonly Resource: string }) =>
    Resource.endsWith(':denied-0') ? clientError('AccessDeniedException') : {};
  const run = setUp([buildHistory('denied'), buildHistory('sound')], deny);
  expect((await run(15)).arns).toHaveLength(60);
  expect((await run(16)).arns).toEqual([expect.stringMatching(/:denied-0$/)]);
});

test('a function’s ARN has the account of its application', async () => {
  const { arns } = await setUp([buildHistory('own'), buildHistory('other', '444455556666')])(20);
  expect([arns[0], arns[30]]).toEqual([
    `arn:aws-cn:lambda:${HOME}:111122223333:function:own-0`,
    `arn:aws-cn:lambda:${HOME}:444455556666:function:other-0`,
  ]);
});

test.each<[string, string, string, object, number]>([
  ['leaves the region', STANDBY, 'done', {}, 0],
  ['has yet to start the region', HOME, 'running', {}, 0],
  ['is being aborted', HOME, 'done', { abort: {} }, 0],
  ['has started the region', HOME, 'done', {}, 30],
])('while a later move %s', async (name, to, status, fields, callCount) => {
  const history = buildHistory(name);
  const { plan, ...approved } = approvedOperation();
  const steps = new Map([['scale-out', { status, acts: [] }]]);
  const open = {
    ...approved,
    plan: { ...plan, from: to === HOME ? STANDBY : HOME, to },
    steps,
    ...fields,
  } as unknown as Operation;

  const { arns } = await setUp([{ ...history, operations: [open, ...history.operations] }])(30);
  expect(arns).toHaveLength(callCount);
});
