import { afterEach, expect, test, vi } from 'vitest';
import { clientError, fakeAws } from '../lambdas/aws.ts';

vi.stubEnv('AWS_REGION', 'us-west-2');
vi.stubEnv('TABLE', 'notes');
const EXAMPLE_URL = new URL('../../examples/serverless/index.mjs', import.meta.url).href;
const { handler } = (await import(EXAMPLE_URL)) as { handler(event: object): Promise<object> };

const send = (method: string, id?: string): Promise<object> =>
  handler({
    requestContext: { http: { method } },
    body: 'a caller’s text',
    ...(id !== undefined && { queryStringParameters: { id } }),
  });

afterEach(() => {
  vi.restoreAllMocks();
});

test.each(['0', '9999', undefined])('a POST with the id %s stores only the region and the time', async (id) => {
  const calls = fakeAws({ PutItem: {} });
  expect(await send('POST', id)).toMatchObject({ statusCode: 200, headers: { 'x-region': 'us-west-2' } });
  const Item = { id: { S: id ?? 'muster-check' }, region: { S: 'us-west-2' }, writtenAt: { S: expect.any(String) } };
  expect(calls.map(({ input }) => input)).toEqual([{ TableName: 'notes', Item }]);
});

test.each(['10000', '007', '-1', '1,2', '1\n', 'text', ''])('the id %j never reaches the table', async (id) => {
  const calls = fakeAws();
  expect(await send('POST', id)).toMatchObject({ statusCode: 400 });
  expect(calls).toEqual([]);
});

test('an empty table is healthy, and has no note', async () => {
  fakeAws({ GetItem: {} });
  expect([await send('GET'), await send('GET', '1')]).toMatchObject([{ statusCode: 200 }, { statusCode: 404 }]);
});

test('a note names the region that wrote it', async () => {
  fakeAws({ GetItem: { Item: { region: { S: 'us-east-2' }, writtenAt: { S: '2026-12-18T02:14:00.000Z' } } } });
  expect(await send('GET', '1')).toMatchObject({ body: expect.stringMatching(/from us-west-2.*written in us-east-2/) });
});

test.each(['GET', 'POST'])('a %s fails if DynamoDB refuses it', async (method) => {
  fakeAws({ GetItem: clientError('AccessDeniedException'), PutItem: clientError('AccessDeniedException') });
  await expect(send(method)).rejects.toMatchObject({ name: 'AccessDeniedException' });
});
