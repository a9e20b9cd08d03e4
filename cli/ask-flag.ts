import type { AskFlag } from '../core/aws/flag-answer.ts';
import { askFlag } from '../lambdas/aws/ask-flag.ts';

/** A stand-in for AWS, such as the sandbox, makes up its hosts, so no request may go to them. */
export const usesAwsStandIn = (): boolean => Boolean(process.env['AWS_ENDPOINT_URL']);

export const chooseFlagAsker = (): AskFlag | undefined => (usesAwsStandIn() ? undefined : askFlag);
