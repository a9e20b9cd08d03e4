import { afterEach, describe, expect, test, vi } from 'vitest';
import {
  listRunningOperations,
  observeExecution,
  startExecution,
  wakeExecution,
} from '../../../lambdas/aws/executions.ts';
import { invokeRedraw } from '../../../lambdas/aws/functions.ts';
import { publishPagerMessage } from '../../../lambdas/aws/pager.ts';
import { invokeApprove } from '../../../lambdas/slack/functions.ts';
import { buildTestConfig, OPERATION_ID } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, SILENT, serverError, timeoutError } from '../aws.ts';
import { ENVIRONMENT } from '../memory-ledger.ts';

afterEach(() => vi.restoreAllMocks());

const environment = { ...ENVIRONMENT, stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster' };
const MACHINE = 'arn:aws:states:us-west-2:1:stateMachine:muster-promote';
const EXECUTION = `arn:aws:states:us-west-2:1:execution:muster-promote:${OPERATION_ID}`;

describe('a Step Functions execution', () => {
  const seen = (answer: FakeAwsAnswer) => {
    const calls = fakeAws({ DescribeExecution: answer });
    return observeExecution(environment, OPERATION_ID).then((found) => ({ found, calls }));
  };
  test.each([
    ['RUNNING', 'RUNNING'],
    ['SUCCEEDED', 'SUCCEEDED'],
    ['FAILED', 'FAILED'],
    ['TIMED_OUT', 'TIMED_OUT'],
    ['ABORTED', 'ABORTED'],
    // An unknown status ends nothing.
    ['PENDING_REDRIVE', 'RUNNING'],
    [undefined, 'RUNNING'],
  ])('maps the execution status %s to %s', async (status, expected) => {
    const { found, calls } = await seen({ status });
    expect(found).toEqual({ status: expected, cause: undefined });
    expect(calls).toEqual([{ name: 'DescribeExecution', region: 'us-west-2', input: { executionArn: EXECUTION } }]);
  });
  test('returns the error and cause of a failed execution', async () => {
    expect((await seen({ status: 'FAILED', error: 'States.Runtime', cause: 'a path' })).found.cause).toBe(
      'States.Runtime: a path',
    );
    expect((await seen({ status: 'FAILED', error: '', cause: 'a path' })).found.cause).toBe('a path');
  });
  test('reports an execution as missing only on ExecutionDoesNotExist', async () => {
    expect((await seen(clientError('ExecutionDoesNotExist'))).found.status).toBe('MISSING');
    for (const error of [clientError('AccessDeniedException'), serverError(), timeoutError()]) {
      await expect(seen(error)).rejects.toBe(error);
    }
  });
  test('starts an execution named after the operation', async () => {
    const calls = fakeAws({ StartExecution: {} });
    expect(await startExecution(environment, OPERATION_ID)).toBe('started');
    expect(calls.map(({ input }) => input)).toEqual([
      { stateMachineArn: MACHINE, name: OPERATION_ID, input: `{"operation":"${OPERATION_ID}"}` },
    ]);
  });
  test.each([
    ['RUNNING', 'running'],
    ['FAILED', 'closed'],
    ['SUCCEEDED', 'closed'],
  ])('starting an execution that is already %s returns `%s`', async (status, expected) => {
    fakeAws({ StartExecution: clientError('ExecutionAlreadyExists'), DescribeExecution: { status } });
    expect(await startExecution(environment, OPERATION_ID)).toBe(expected);
  });
  test.each([clientError('ExecutionLimitExceeded'), serverError('ExecutionAlreadyExists'), timeoutError()])(
    'rethrows when StartExecution fails with %s',
    async (error) => {
      fakeAws({ StartExecution: error });
      await expect(startExecution(environment, OPERATION_ID)).rejects.toBe(error);
    },
  );
  test('rejects an unknown operation kind without calling Step Functions', async () => {
    const calls = fakeAws();
    await expect(startExecution(environment, 'drop-table')).rejects.toThrow('drop-table');
    await expect(observeExecution(environment, 'drop-table')).rejects.toThrow('drop-table');
    expect(calls).toEqual([]);
  });
  test('lists the running executions of every operation kind except the self-test', async () => {
    const running: Readonly<Record<string, FakeAwsAnswer>> = {
      promote: { executions: [{ name: OPERATION_ID }, {}] },
      failback: { executions: [{ name: 'failback-blog-1' }] },
      unfence: {},
      drill: {},
      'take-out': {},
      'put-back': {},
      reprotect: {},
    };
    const calls = fakeAws({
      ListExecutions: ({ stateMachineArn }: { stateMachineArn: string }) =>
        running[stateMachineArn.split(':muster-').at(-1) ?? ''] ?? clientError('AccessDeniedException'),
    });
    expect(await listRunningOperations(environment)).toEqual([OPERATION_ID, 'failback-blog-1']);
    expect(calls.map(({ input }) => input['statusFilter'])).toEqual(Object.keys(running).map(() => 'RUNNING'));
  });
  test('listing executions ignores a missing state machine and rethrows other errors', async () => {
    fakeAws({ ListExecutions: clientError('StateMachineDoesNotExist') });
    expect(await listRunningOperations(environment)).toEqual([]);
    for (const error of [clientError('AccessDeniedException'), serverError(), timeoutError()]) {
      fakeAws({ ListExecutions: error });
      await expect(listRunningOperations(environment)).rejects.toBe(error);
    }
  });
  test('only logs the error when a task token has timed out', async () => {
    const log = vi.spyOn(console, 'info').mockImplementation(() => undefined);
    const calls = fakeAws({ SendTaskSuccess: clientError('TaskTimedOut') });
    await wakeExecution(environment, 'token');
    expect(listInputs(calls, 'SendTaskSuccess')).toEqual([{ taskToken: 'token', output: '{}' }]);
    expect(JSON.stringify(log.mock.calls)).toContain('TaskTimedOut');
  });
});

describe('invokeApprove', () => {
  const inbound = { body: 'b' } as unknown as Parameters<typeof invokeApprove>[1];
  const asked = (answer: FakeAwsAnswer, type: 'Event' | 'RequestResponse' = 'RequestResponse') => {
    const calls = fakeAws({ Invoke: answer });
    return { calls, says: invokeApprove(ENVIRONMENT, inbound, type) };
  };
  const payload = (text: string) => ({ Payload: Buffer.from(text) });
  test('returns the approve function’s payload, or null when it is empty', async () => {
    expect(await asked(payload('{"errors":{"a":"b"}}')).says).toEqual({ errors: { a: 'b' } });
    expect(await asked(payload('null')).says).toBeNull();
    expect(await asked(payload('')).says).toBeNull();
    expect(await asked({}, 'Event').says).toBeNull();
  });
  test('throws when the approve function fails or returns invalid JSON', async () => {
    await expect(asked({ FunctionError: 'Unhandled', ...payload('{"errorMessage":"boom"}') }).says).rejects.toThrow(
      'boom',
    );
    await expect(asked({ FunctionError: 'Unhandled' }).says).rejects.toThrow('approve');
    await expect(asked(payload('not json')).says).rejects.toThrow();
    await expect(asked(timeoutError()).says).rejects.toMatchObject(SILENT);
  });
  test('invokes the approve function with the requested invocation type', async () => {
    for (const type of ['Event', 'RequestResponse'] as const) {
      const { calls, says } = asked({}, type);
      await says;
      expect(calls).toMatchObject([
        { region: 'us-west-2', input: { FunctionName: 'muster-approve', InvocationType: type } },
      ]);
      expect(Buffer.from(calls[0]?.input['Payload'] as Uint8Array).toString()).toBe('{"body":"b"}');
    }
  });
});

test('invokes the notify function asynchronously to refresh a Slack message', async () => {
  const calls = fakeAws({ Invoke: {} });
  await invokeRedraw(ENVIRONMENT, OPERATION_ID);
  expect(calls).toMatchObject([{ input: { FunctionName: 'muster-notify', InvocationType: 'Event' } }]);
  expect(Buffer.from(calls[0]?.input['Payload'] as Uint8Array).toString()).toBe(`{"redraw":["${OPERATION_ID}"]}`);
});

describe('publishPagerMessage', () => {
  const TOPIC = 'arn:aws:sns:eu-west-1:1:pages';
  const config = { paging: { topicArn: TOPIC }, slack: { ...buildTestConfig().slack, command: '/dr-staging' } };
  const page = {
    incidentName: OPERATION_ID,
    subject: 'approval needed',
    text: 'You are paged because "no one" answered.',
  };
  const sent = async (change: object = {}) => {
    const calls = fakeAws({ Publish: {} });
    await publishPagerMessage(config, { ...page, ...change });
    const { Subject, Message, ...rest } = calls[0]?.input ?? {};
    const texts = JSON.parse(String(Message)) as Record<string, string>;
    return { region: calls[0]?.region, subject: String(Subject), texts, rest };
  };

  test('names the team’s own slash command in the subject and the text', async () => {
    const { subject, texts } = await sent({ subject: 'type /dr status', text: 'Type /dr promote shop.' });
    expect([subject, texts['default']]).toEqual(['ALARM: type /dr-staging status', 'Type /dr-staging promote shop.']);
  });
  test('publishes in the topic’s region with a subject that SNS accepts', async () => {
    const { region, subject, rest } = await sent({ subject: `Café “shop” ${'x'.repeat(200)}` });
    expect([region, rest]).toEqual(['eu-west-1', { TopicArn: TOPIC, MessageStructure: 'json' }]);
    expect([subject.length, subject.slice(0, 19)]).toEqual([99, 'ALARM: Café “shop” ']);
    expect((await sent({ subject: 'two\nlines' })).subject).toBe('ALARM: two lines');
  });
  test.each([
    [{}, 'ALARM'],
    [{ isResolved: true }, 'OK'],
  ])('formats the pager message %j as a CloudWatch alarm in the state %s', async (change, state) => {
    const { subject, texts } = await sent(change);
    expect(subject).toMatch(new RegExp(`^${state}: `));
    expect(JSON.parse(texts['https'] ?? '')).toMatchObject({
      AlarmName: OPERATION_ID,
      NewStateValue: state,
      NewStateReason: page.text,
    });
    expect(texts['http']).toBe(texts['https']);
    expect([texts['default'], texts['sms']]).toEqual([page.text, subject]);
  });
  test('names the manual where the team has installed it', async () => {
    const { texts } = await sent({ text: 'Use the scripts: docs/on-call/no-muster.md.' });
    for (const protocol of ['default', 'https'])
      expect(texts[protocol]).toContain(': node_modules/muster/docs/on-call/no-muster.md.');
  });
  test('throws when SNS rejects the pager message', async () => {
    fakeAws({ Publish: clientError('NotFound') });
    await expect(publishPagerMessage(config, page)).rejects.toThrow('NotFound');
  });
});
