import type { SignedRequest } from '../../../core/slack/inbound.ts';
import {
  TEST_PAGE_FUNCTION,
  type TestPageRequest,
  type TestPageResult,
} from '../../../core/watch/test-page/test-page.ts';
import { invokeAsync, invokeMusterFunction } from '../../aws/functions.ts';
import type { RetryPolicy } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';

const OPEN_RETRY: RetryPolicy = { timeout_ms: 20_000, attempts: 1, isBestEffort: false };

/** Returns SNS's answer to a test page. The incident closes in the background, because API Gateway does not wait that long. */
export async function forwardTestPage(
  { environment }: Pick<Dependencies, 'environment'>,
  signed: SignedRequest,
): Promise<TestPageResult> {
  const open: TestPageRequest = { testPage: 'open', signed };
  const result = await invokeMusterFunction<TestPageResult>(
    environment,
    TEST_PAGE_FUNCTION,
    open,
    'RequestResponse',
    OPEN_RETRY,
  );
  if (result.outcome !== 'sent') return result;
  const close: TestPageRequest = { testPage: 'close', signed };
  const closing = await tryCall(invokeAsync(environment, TEST_PAGE_FUNCTION, close));
  return closing.ok ? result : { ...result, outcome: 'sent-stays-open' };
}
