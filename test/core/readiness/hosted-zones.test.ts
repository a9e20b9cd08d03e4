import { expect, test } from 'vitest';
import type { CheckContext, ReadAws } from '../../../core/checks/check.ts';
import { readHostedZones } from '../../../core/readiness/hosted-zones.ts';
import { createCachedReader } from '../../../lambdas/checks/cached-reader.ts';
import { getShop } from '../fixture.ts';

/** Returns the reader of one run, for a zone whose second page has `db.example.com`. */
const openReader = (target: string): ReadAws =>
  createCachedReader({
    send: async ({ action, input }) => {
      if (action === 'route53:ListHostedZones') return { HostedZones: [{ Id: 'Z1', Name: 'example.com.' }] };
      const toSets = (Name: string, Value: string) => [{ Name, Type: 'CNAME', ResourceRecords: [{ Value }] }];
      return input['StartRecordName'] === undefined
        ? { ResourceRecordSets: toSets('a.example.com.', 'b.test'), NextRecordName: 'db.example.com.' }
        : { ResourceRecordSets: toSets('db.example.com.', target) };
    },
    rateLimiter: null,
    deadline_ms: Number.POSITIVE_INFINITY,
    suggestPermissionFix: () => 'allow it',
    suggestRetry: () => 'wait',
  }).read;

/** Each application wraps the account's reader. */
async function readIndex(read: ReadAws) {
  const context: Partial<CheckContext> = { app: getShop(), read: (request) => read(request) };
  return (await readHostedZones(context as CheckContext, [])).zones[0]?.setsByName;
}

test('the applications of a run share one index of a zone', async () => {
  const read = openReader('old.test');
  const [first, second] = await Promise.all([readIndex(read), readIndex(read)]);

  expect(first?.size).toBe(2);
  expect(second).toBe(first);
});

test('the next run of a warm function sees a changed record', async () => {
  await readIndex(openReader('old.test'));

  expect((await readIndex(openReader('new.test')))?.get('db.example.com')).toMatchObject([{ target: 'new.test' }]);
});
