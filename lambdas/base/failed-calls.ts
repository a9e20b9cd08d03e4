import type { Logger } from '@smithy/types';

export interface FailedCall {
  /** The service and its operation, such as `KMS DescribeKey`. AWS's errors do not always name them. */
  readonly call: string;
  readonly error: Error & { readonly $metadata?: { readonly httpStatusCode?: number } };
}

const openLists = new Set<FailedCall[]>();

/** Collects every SDK call that fails from now on, even if its caller swallows the error. The returned function ends that. */
export function collectFailedCalls(): () => readonly FailedCall[] {
  const calls: FailedCall[] = [];
  openLists.add(calls);
  return () => {
    openLists.delete(calls);
    return calls;
  };
}

/** The logger of every SDK client. The SDK passes a failed call to `error` after its last attempt. */
export const FAILED_CALL_LOGGER: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: (...content: unknown[]) => console.warn(...content),
  error: ({
    clientName = '',
    commandName = '',
    error,
  }: {
    clientName?: string;
    commandName?: string;
    error?: Error;
  }) => {
    if (error === undefined) return;
    const call = `${clientName.replace(/Client$/, '')} ${commandName.replace(/Command$/, '')}`;
    for (const calls of openLists) calls.push({ call, error });
  },
};
