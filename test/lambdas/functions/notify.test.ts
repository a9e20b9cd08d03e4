import { afterEach, expect, test, vi } from 'vitest';
import './handler-world.ts';
import { handler } from '../../../lambdas/functions/notify.ts';
import { fakeAws, timeoutError } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

test('notify processes the other operations before failing the batch for an unreadable one', async () => {
  const asked = new Set<string>();
  fakeAws({
    GetSecretValue: { SecretString: 'xoxb-1' },
    Query: (input: { ExpressionAttributeValues: object }) => {
      const values = JSON.stringify(input.ExpressionAttributeValues);
      for (const id of ['promote-one', 'promote-two']) if (values.includes(id)) asked.add(id);
      return values.includes('promote-one') ? timeoutError() : { Items: [] };
    },
  });
  await expect(handler({ redraw: ['promote-one', 'promote-two'] })).rejects.toMatchObject({
    errors: [expect.objectContaining({ name: 'TimeoutError' })],
  });
  expect([...asked]).toEqual(['promote-one', 'promote-two']);
});

test('a failed search for questions does not stop the batch’s own updates', async () => {
  const streams: string[] = [];
  fakeAws({
    GetSecretValue: { SecretString: 'xoxb-1' },
    Query: (input: { ExpressionAttributeValues: object }) => {
      streams.push(JSON.stringify(input.ExpressionAttributeValues));
      return streams.at(-1)?.includes('app#') ? timeoutError() : { Items: [] };
    },
  });
  await handler({ redraw: ['promote-three'] });
  expect(streams[0]).toContain('app#');
  expect(streams.at(-1)).toContain('promote-three');
});

test('records that belong to no operation cause no search', async () => {
  const Query = vi.fn(() => ({ Items: [] }));
  fakeAws({ GetSecretValue: { SecretString: 'xoxb-1' }, Query });
  const Keys = { stream: { S: 'placement#us-west-2#shop' }, seq: { N: '1' } };
  await handler({ Records: [{ eventName: 'INSERT', dynamodb: { Keys } }] });
  expect(Query).not.toHaveBeenCalled();
});
