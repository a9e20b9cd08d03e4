import { createReceiverHandler } from '../slack/receiver/handler.ts';

/**
 * The function URL that Slack calls. It verifies a request, passes it to `command` or `approve`, and answers within
 * Slack's 3 s.
 */
export const handler = createReceiverHandler({ variables: process.env, getNow_ms: () => Date.now() });
