import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { isAccessDenied, toCallFailure } from '../lambdas/base/errors.ts';
import { UsageError } from './usage.ts';

/** These limits keep a command from hanging. A throttled call gets three attempts. */
const REQUEST_TIMEOUT_MS = 10_000;
const MAX_ATTEMPTS = 3;

/** Returns the settings of every SDK client of the command line. Credentials and endpoint come from the SDK's own chain. */
export function createCliClientConfig(region: string) {
  return {
    region,
    maxAttempts: MAX_ATTEMPTS,
    requestHandler: { connectionTimeout: 3_000, requestTimeout: REQUEST_TIMEOUT_MS, throwOnRequestTimeout: true },
    customUserAgent: [['muster', 'cli']] as [string, string][],
  };
}

/** There are no valid credentials. `todo` is what to do about it. */
export class NoCredentials extends Error {
  override readonly name = 'NoCredentials';
  readonly todo: string;
  constructor(message: string, todo: string, cause: unknown) {
    super(message, { cause });
    this.todo = todo;
  }
}

export interface AwsIdentity {
  readonly account: string;
  readonly arn: string;
  /** AWS's clock minus this machine's, from the answer's Date header (whole seconds). */
  readonly clockSkew_ms: number | undefined;
}

/**
 * Returns the caller's identity. GetCallerIdentity needs no permission (STS API reference), so a rejected call means
 * that the credentials are invalid.
 */
export async function readCallerIdentity(region: string): Promise<AwsIdentity> {
  const sts = new STSClient(createCliClientConfig(region));
  let dateHeader: string | undefined;
  sts.middlewareStack.add(
    (next) => async (request) => {
      const answer = await next(request);
      dateHeader = (answer.response as { headers?: Record<string, string> }).headers?.['date'];
      return answer;
    },
    { step: 'deserialize', name: 'musterDate' },
  );
  const sentAt_ms = Date.now();
  try {
    const { Account = '?', Arn = '?' } = await sts.send(new GetCallerIdentityCommand({}));
    const midpoint_ms = (sentAt_ms + Date.now()) / 2;
    // The Date header is truncated to whole seconds, so add half a second for the best estimate.
    const clockSkew_ms = dateHeader === undefined ? undefined : Math.round(Date.parse(dateHeader) + 500 - midpoint_ms);
    return { account: Account, arn: Arn, clockSkew_ms };
  } catch (error) {
    throw toEndpointError(error) ?? toCredentialsError(error, region) ?? error;
  }
}

/** Returns why `readCallerIdentity` failed, and what to do about it. */
export function describeIdentityFailure(
  error: unknown,
  region: string,
): { readonly what: string; readonly todo: string } {
  if (error instanceof NoCredentials) return { what: error.message, todo: error.todo };
  return {
    what: `STS in ${region} failed: ${describeAwsError(error).text}`,
    todo: "check this machine's network and status.aws",
  };
}

/** Returns a UsageError if the endpoint in the environment or profile is not a URL. The SDK notices at its first call. */
function toEndpointError(error: unknown): UsageError | undefined {
  const { code, input } = (error ?? {}) as { code?: string; input?: string };
  return code === 'ERR_INVALID_URL'
    ? new UsageError(
        `the endpoint '${input}' is not a URL`,
        'Correct AWS_ENDPOINT_URL, or endpoint_url in your profile.',
      )
    : undefined;
}

const EXPIRED_PATTERN = /^(ExpiredToken\w*|RequestExpired)$/;
const UNKNOWN_KEY_PATTERN =
  /^(InvalidClientTokenId|UnrecognizedClientException|InvalidAccessKeyId|SignatureDoesNotMatch)$/;

function toCredentialsError(error: unknown, region: string): NoCredentials | undefined {
  const { name = '' } = (error ?? {}) as { name?: string };
  const profile = process.env['AWS_PROFILE'];
  const profileNote = profile === undefined ? 'AWS_PROFILE is not set' : `the profile '${profile}' (AWS_PROFILE)`;
  if (name === 'CredentialsProviderError') {
    return new NoCredentials(
      `there are no AWS credentials: neither AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY nor a profile (${profileNote})`,
      'set AWS_PROFILE to a profile of ~/.aws/config and sign in (aws sso login), or export the two keys',
      error,
    );
  }
  if (EXPIRED_PATTERN.test(name)) {
    const todo = 'sign in again (aws sso login), or export fresh keys with AWS_SESSION_TOKEN';
    return new NoCredentials(`the AWS credentials have expired (${name}; ${profileNote})`, todo, error);
  }
  if (UNKNOWN_KEY_PATTERN.test(name)) {
    // The advice mentions the region, because a disabled opt-in region returns the same error for valid credentials.
    const todo = `check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, or the profile they come from, and that the account has enabled ${region}`;
    return new NoCredentials(`AWS does not know these credentials (${name}; ${profileNote})`, todo, error);
  }
  return undefined;
}

/** Describes a failed AWS call. `isDenied` is true if the caller lacks the permission. */
export function describeAwsError(error: unknown): { readonly isDenied: boolean; readonly text: string } {
  const failure = toCallFailure(error);
  if (failure.kind === 'refused') {
    const isDenied = isAccessDenied(error);
    return { isDenied, text: isDenied ? `AccessDenied (${failure.code})` : failure.text };
  }
  // Include the original network error, which the user needs to repair the connection.
  if (failure.kind === 'silent') return { isDenied: false, text: `no answer (${String(error)})` };
  return { isDenied: false, text: failure.text };
}
