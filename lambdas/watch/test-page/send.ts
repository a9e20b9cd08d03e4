import { findIdentity } from '../../../core/base/people.ts';
import {
  TEST_INCIDENT_NAME,
  TEST_INCIDENT_OPEN_S,
  TEST_PAGE_FORM,
  type TestPageRequest,
  type TestPageResult,
} from '../../../core/watch/test-page/test-page.ts';
import { getPagingTopicArn, type PagerMessage, publishPagerMessage } from '../../aws/pager.ts';
import type { RetryPolicy } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import { logInfo } from '../../base/log.ts';
import { sleep } from '../../base/wait-budget.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { verifyCaller } from '../../slack/caller.ts';

const TEST_PAGE: PagerMessage = {
  incidentName: TEST_INCIDENT_NAME,
  subject: 'Muster: this is a test page',
  text: 'This is a test from npx --no-install muster doctor --page. You need to do nothing.',
};
const TEST_PAGE_RETRY: RetryPolicy = { timeout_ms: 3_000, attempts: 2, isBestEffort: false };

/** Opens the test's incident, or waits and closes it. Throws unless a person of muster.yaml has signed for a test page. */
export async function sendTestPage(
  { config, environment }: Pick<Dependencies, 'config' | 'environment'>,
  { testPage, signed }: TestPageRequest,
): Promise<TestPageResult> {
  if (signed.body !== TEST_PAGE_FORM) throw new Error('the signed request is not for a test page: nothing was done');
  const principal = await verifyCaller(signed, environment.region, Math.floor(Date.now() / 1000));
  if (findIdentity(config, principal) === undefined)
    throw new Error(`${principal} is not under people in muster.yaml: nothing was done`);
  const topicArn = getPagingTopicArn(config);
  const isResolved = testPage === 'close';
  if (isResolved) await sleep(TEST_INCIDENT_OPEN_S * 1000);
  const call = await tryCall(
    publishPagerMessage(config, { ...TEST_PAGE, ...(isResolved && { isResolved }) }, TEST_PAGE_RETRY),
  );
  const result: TestPageResult = call.ok
    ? { outcome: 'sent', topicArn }
    : { outcome: 'failed', topicArn, error: call.failure.text };
  logInfo('a person asked for a test page', { principal, testPage, ...result });
  return result;
}
