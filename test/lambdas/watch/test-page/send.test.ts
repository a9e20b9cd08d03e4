import { afterEach, expect, test, vi } from 'vitest';
import { TEST_PAGE_FORM } from '../../../../core/watch/test-page/test-page.ts';
import { signAsCaller } from '../../../../lambdas/slack/caller.ts';
import { sendTestPage } from '../../../../lambdas/watch/test-page/send.ts';
import { buildTestConfig } from '../../../core/fixture.ts';
import { fakeAws, listInputs } from '../../aws.ts';
import { ENVIRONMENT } from '../../memory-ledger.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['a person who is not listed', TEST_PAGE_FORM, 'not under people'],
  ['another request', 'text=status', 'not for a test page'],
])('no test page is sent for %s', async (_, form, refusal) => {
  const calls = fakeAws({ Publish: {} });
  vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('<Arn>arn:aws:iam::111122223333:user/unlisted</Arn>'));
  const signed = await signAsCaller(
    form,
    ENVIRONMENT.region,
    { accessKeyId: 'a', secretAccessKey: 'b' },
    Math.floor(Date.now() / 1000),
  );
  await expect(
    sendTestPage({ config: buildTestConfig(), environment: ENVIRONMENT }, { testPage: 'open', signed }),
  ).rejects.toThrow(refusal);
  expect(listInputs(calls, 'Publish')).toEqual([]);
});
