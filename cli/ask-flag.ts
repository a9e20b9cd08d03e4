import type { AskFlag } from '../core/aws/flag-answer.ts';
import { askFlag } from '../lambdas/aws/ask-flag.ts';

/** Returns whether a mock of AWS, such as the sandbox, is in use. A mock invents host names, so never request them. */
export const usesAwsStandIn = (): boolean => Boolean(process.env['AWS_ENDPOINT_URL']);

export const chooseFlagAsker = (): AskFlag | undefined => (usesAwsStandIn() ? undefined : askFlag);
