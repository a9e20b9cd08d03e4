import type { AskFlag } from '../core/aws/flag-answer.ts';
import { askFlag } from '../lambdas/aws/ask-flag.ts';

/** Returns undefined against a stand-in for AWS, such as the sandbox: the hosts of its health checks are made up. */
export const chooseFlagAsker = (): AskFlag | undefined => (process.env['AWS_ENDPOINT_URL'] ? undefined : askFlag);
