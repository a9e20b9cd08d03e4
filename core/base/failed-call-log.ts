/** A failed call to AWS, as the functions log it and `muster debug` reads it. It holds no text of the error. */
export interface LoggedCall {
  /** The SDK's names, such as `RDS` and `FailoverGlobalCluster`. */
  readonly service: string;
  readonly operation: string;
  readonly code: string;
  readonly denial: Denial;
}

/** What the text of a denial names. Some services name neither. */
export interface Denial {
  readonly action: string | undefined;
  readonly policy: string | undefined;
}

/** Begins each such log entry. Logs outlive a deployment, so these words and the fields' names must stay. */
export const FAILED_CALL_PHRASE = 'an AWS call failed';

/** The types of policy that a denial can name (IAM User Guide, "Troubleshoot access denied error messages"). */
export const POLICY_TYPES = [
  'service-control',
  'resource-control',
  'permissions-boundary',
  'session',
  'vpc-endpoint',
  'role-trust',
  'resource-based',
  'identity-based',
] as const;

export function parseDenial(text: string): Denial {
  // SNS writes its prefix in capitals.
  const [, prefix, name] = /(?:not authorized to perform:?|AWS denied) ([A-Za-z][\w-]*):([A-Z]\w*)/.exec(text) ?? [];
  const [, cause = ''] = /(?:explicit deny in (?:an?|the)|because no) ([\w -]+)/.exec(text) ?? [];
  const policyWords = cause.toLowerCase().replace('identity policy', 'identity-based').replaceAll(' ', '-');

  return {
    action: prefix && `${prefix.toLowerCase()}:${name}`,
    policy: POLICY_TYPES.find((type) => policyWords.startsWith(type)),
  };
}

/** Returns, for example, `an AWS call failed: service=RDS operation=DescribeDBClusters code=Throttling`. */
export function formatLoggedCall({ denial, ...call }: LoggedCall): string {
  const fields = Object.entries({ ...call, ...denial }).flatMap(([name, value]) => (value ? `${name}=${value}` : []));
  return `${FAILED_CALL_PHRASE}: ${fields.join(' ')}`;
}

/** Finds the call in a log event, whatever Lambda's log format has put around it. */
export function parseLoggedCall(message: string): LoggedCall | undefined {
  const [, fields = ''] = new RegExp(`${FAILED_CALL_PHRASE}:((?: \\w+=[\\w.:-]+)+)`).exec(message) ?? [];
  const [service, operation, code, action, policy] = ['service', 'operation', 'code', 'action', 'policy'].map(
    (name) => new RegExp(` ${name}=(\\S+)`).exec(fields)?.[1],
  );
  return service && operation && code ? { service, operation, code, denial: { action, policy } } : undefined;
}
