import * as v from 'valibot';
import { expect, test } from 'vitest';
import { readDriver } from '../../../core/checks/drivers.ts';
import { listSchema } from '../../../core/checks/response-schemas.ts';
import { createCachedReader } from '../../../lambdas/checks/cached-reader.ts';

const REQUEST = {
  action: 'ec2:DescribeInstanceTypes',
  region: 'us-west-2',
  input: { Filters: 'kept' },
  schema: listSchema('Items', v.string()),
} as const;

const openReader = (answer: (input: Readonly<Record<string, unknown>>) => unknown) =>
  createCachedReader({
    send: async ({ input }) => answer(input),
    rateLimiter: null,
    deadline_ms: Number.POSITIVE_INFINITY,
    suggestPermissionFix: () => 'allow it',
    suggestRetry: () => 'wait',
  });

test.each([
  ['NextToken', 'NextToken'],
  ['nextToken', 'nextToken'],
  ['Marker', 'Marker'],
  ['NextMarker', 'Marker'],
])('the reader follows %s past an empty page, once for all checks', async (answered, asked) => {
  const pages = [
    { Items: [], [answered]: '1' },
    { Items: ['a'], [answered]: '2' },
    { Items: ['b'], [answered]: '3' },
    {},
  ];
  const { read, countCalls } = openReader((input) => input['Filters'] && pages[Number(input[asked] ?? 0)]);
  expect(await read(REQUEST)).toEqual(['a', 'b']);
  await read(REQUEST);
  expect(countCalls()).toBe(4);
  expect(await read({ ...REQUEST, isFirstPageOnly: true })).toEqual([]);
});

test('the marker that Route 53 repeats on its last page is no token', async () => {
  const { read } = openReader(({ Marker }) =>
    Marker ? { Items: ['b'], Marker, IsTruncated: false } : { Items: ['a'], NextMarker: 'b', IsTruncated: true },
  );
  expect(await read(REQUEST)).toEqual(['a', 'b']);
});

test.each([
  ['the same', '', 2],
  ['a new', '+', 200],
])('a list that always has %s token is unread', async (_, suffix, callCount) => {
  const { read, countCalls } = openReader(({ NextToken = 'a' }) => ({ Items: [], NextToken: `${NextToken}${suffix}` }));
  await expect(read(REQUEST)).rejects.toThrow('the pages of ec2:DescribeInstanceTypes in us-west-2 do not end');
  expect(countCalls()).toBe(callCount);
});

test('a list is unread if a later page fails', async () => {
  const { read } = openReader(({ NextToken }) =>
    NextToken ? Promise.reject(new Error('lost')) : { Items: ['a'], NextToken: 'b' },
  );
  await expect(read(REQUEST)).rejects.toMatchObject({ why: 'silent' });
});

test.each([
  [true, true],
  [false, false],
])('after unanswered calls with isIsolated %s, the service is still asked: %s', async (isIsolated, isAsked) => {
  const { read, countCalls } = openReader(() =>
    Promise.reject(Object.assign(new Error('late'), { name: 'TimeoutError' })),
  );
  for (const Id of [1, 2])
    await expect(read({ ...REQUEST, input: { Id }, isIsolated })).rejects.toThrow('does not answer');
  await expect(read(REQUEST)).rejects.toThrow('does not answer');
  expect(countCalls()).toBe(isAsked ? 3 : 2);
});

test('callers share the parsed answer of one call and one schema', async () => {
  const { read } = openReader(({ Filters }) => ({ Items: [Filters] }));
  const [first, second] = await Promise.all([read(REQUEST), read(REQUEST)]);

  expect(second).toBe(first);
  expect(await read({ ...REQUEST, input: { Filters: 'other' } })).toEqual(['other']);
  expect(await read({ ...REQUEST, schema: v.unknown() })).toEqual({ Items: ['kept'] });
});

test('a driver that hangs does not stop the reads of another application’s driver', async () => {
  const { read } = openReader(({ FunctionName }) =>
    FunctionName === 'shop'
      ? { Payload: new TextEncoder().encode('{}') }
      : Promise.reject(Object.assign(new Error('late'), { name: 'TimeoutError' })),
  );
  const question = { region: 'us-west-2', event: {} as never, format: { schema: v.object({}), expected: 'an object' } };
  for (const functionName of ['blog-web', 'blog-jobs'])
    await expect(readDriver(read, { ...question, functionName })).rejects.toMatchObject({ why: 'silent' });
  expect(await readDriver(read, { ...question, functionName: 'shop' })).toMatchObject({ ok: true });
});

test.each([
  ['KmsAccessDeniedException', 'denied'],
  ['KmsInvalidStateException', 'denied'],
  ['KmsThrottlingException', 'silent'],
])('a workflow’s encrypted definition that fails with %s is %s', async (name, why) => {
  const error = Object.assign(new Error('no key'), { name, $fault: 'client', $metadata: { httpStatusCode: 400 } });
  const { read } = openReader(() => Promise.reject(error));
  await expect(read({ ...REQUEST, action: 'states:DescribeStateMachine' })).rejects.toMatchObject({ why });
});
