import type { Logger } from '@smithy/types';
import { formatLoggedCall, parseDenial } from '../../core/base/failed-call-log.ts';
import { logInfo } from './log.ts';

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
    const [service, operation] = [clientName.replace(/Client$/, ''), commandName.replace(/Command$/, '')];
    for (const calls of openLists) calls.push({ call: `${service} ${operation}`, error });
    logOnce(service, operation, error);
  },
};

/** Errors that belong to normal work: another writer came first, the failover flag is not set, or a wait has ended. */
const EXPECTED_PATTERNS = [
  /^DynamoDB \w+ ConditionalCheckFailedException$/,
  /^S3 (Head|Get)Object (NotFound|NoSuchKey)$/,
  /^SFN SendTaskSuccess (TaskTimedOut|TaskDoesNotExist)$/,
];

const loggedTexts = new Set<string>();

/** Logs each kind of failure once in an execution environment, so that `muster debug` also finds the swallowed ones. */
function logOnce(service: string, operation: string, error: NodeJS.ErrnoException): void {
  // The command line uses these clients too, and programs read its output.
  if (process.env['AWS_LAMBDA_FUNCTION_NAME'] === undefined) return;

  // A broken connection has only the system's code, such as `ECONNRESET`.
  const code = error.name === 'Error' ? (error.code ?? error.name) : error.name;
  if (EXPECTED_PATTERNS.some((pattern) => pattern.test(`${service} ${operation} ${code}`))) return;

  const text = formatLoggedCall({ service, operation, code, denial: parseDenial(error.message) });
  if (!loggedTexts.has(text)) logInfo(text);
  loggedTexts.add(text);
}
