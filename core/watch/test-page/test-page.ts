import type { SignedRequest } from '../../slack/inbound.ts';

/** The whole body of the command line's request for a test page. The requester chooses no text and no topic. */
export const TEST_PAGE_FORM = 'test_page=1';

/** The function that pages for unanswered requests. The watch and the reconciler run one at a time, so they must not wait. */
export const TEST_PAGE_FUNCTION = 'step-read-approval';

export const TEST_INCIDENT_NAME = 'muster-test';

/** How long the test's incident stays open. A paging service may not ring for an incident that is already closed. */
export const TEST_INCIDENT_OPEN_S = 60;

export interface TestPageRequest {
  readonly testPage: 'open' | 'close';
  readonly signed: SignedRequest;
}

export type TestPageResult =
  | { readonly outcome: 'sent'; readonly topicArn: string }
  | { readonly outcome: 'sent-stays-open'; readonly topicArn: string }
  | { readonly outcome: 'failed'; readonly topicArn: string; readonly error: string };
