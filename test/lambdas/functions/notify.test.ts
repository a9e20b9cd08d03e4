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
