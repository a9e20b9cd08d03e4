/** The receiver's environment variables, set by the deployment. */
export interface ReceiverEnvironment {
  readonly region: string;
  /** The names or ARNs of the secrets. Each secret holds a single plain token. */
  readonly secretIds: { readonly signing: string; readonly botToken: string; readonly selfTest: string };
  readonly slackAppId: string;
  readonly slackTeamId: string;
  /**
   * The Slack user ids in muster.yaml. If undefined, the receiver forwards every user's request, and `command` and
   * `approve` refuse the unlisted users.
   */
  readonly listedSlackUserIds: ReadonlySet<string> | undefined;
  readonly credentials: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
  };
  readonly endpoints: { readonly lambda: URL; readonly secretsManager: URL };
}

type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/**
 * Throws an error that names a missing variable. A receiver that does not know its own app and team accepts no request.
 */
export function readReceiverEnvironment(variables: EnvironmentVariables): ReceiverEnvironment {
  const region = requireVariable(variables, 'AWS_REGION');
  const sessionToken = variables['AWS_SESSION_TOKEN'];
  return {
    region,
    secretIds: {
      signing: requireVariable(variables, 'MUSTER_SIGNING_SECRET_ID'),
      botToken: requireVariable(variables, 'MUSTER_BOT_TOKEN_ID'),
      selfTest: requireVariable(variables, 'MUSTER_SELF_TEST_KEY_ID'),
    },
    slackAppId: requireVariable(variables, 'MUSTER_SLACK_APP_ID'),
    slackTeamId: requireVariable(variables, 'MUSTER_SLACK_TEAM_ID'),
    listedSlackUserIds: parseSlackUserIds(variables['MUSTER_SLACK_LISTED']),
    credentials: {
      accessKeyId: requireVariable(variables, 'AWS_ACCESS_KEY_ID'),
      secretAccessKey: requireVariable(variables, 'AWS_SECRET_ACCESS_KEY'),
      ...(sessionToken ? { sessionToken } : {}),
    },
    endpoints: {
      lambda: resolveEndpoint(variables, 'AWS_ENDPOINT_URL_LAMBDA', `https://lambda.${region}.amazonaws.com`),
      secretsManager: resolveEndpoint(
        variables,
        'AWS_ENDPOINT_URL_SECRETS_MANAGER',
        `https://secretsmanager.${region}.amazonaws.com`,
      ),
    },
  };
}

function requireVariable(variables: EnvironmentVariables, name: string): string {
  const value = variables[name];
  if (value === undefined || value === '') throw new Error(`the environment variable ${name} is not set`);
  return value;
}

const parseSlackUserIds = (idsText: string | undefined): ReadonlySet<string> | undefined =>
  idsText === undefined || idsText.trim() === '' ? undefined : new Set(idsText.trim().split(/\s+/));

/**
 * Reads the standard variables of the AWS tools:
 * https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html
 */
function resolveEndpoint(variables: EnvironmentVariables, name: string, defaultUrl: string): URL {
  return new URL(variables[name] || variables['AWS_ENDPOINT_URL'] || defaultUrl);
}
