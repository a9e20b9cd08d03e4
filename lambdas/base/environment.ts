/** The environment variables that the deployment sets for every function. `readEnvironment` throws if one is missing. */
export interface Environment {
  /** The standby region, where Muster runs. */
  readonly region: string;
  readonly ledgerTableName: string;
  /** The KMS key (HMAC_256) that signs the ledger's chain. */
  readonly macKeyId: string;
  /** The ids of the secrets. Each holds a single plain token, and has its own read permissions (infra/grants.ts). */
  readonly secretIds: {
    /** The signing secret, which authenticates requests from Slack. */
    readonly signing: string;
    readonly botToken: string;
    /** The key that authenticates the requests of the daily self-test. */
    readonly selfTest: string;
  };
  /** The common prefix of the ARNs of all state machines: `arn:aws:states:...:stateMachine:muster`, then `-promote`. */
  readonly stateMachineArnPrefix: string;
  /** The ids of the FIS templates, by application. Only the step `isolate` has them. */
  readonly experimentTemplateIds?: Readonly<Record<string, string>>;
}

export function readEnvironment(): Environment {
  return {
    region: requireEnvVariable('AWS_REGION'),
    ledgerTableName: requireEnvVariable('MUSTER_TABLE'),
    macKeyId: requireEnvVariable('MUSTER_MAC_KEY_ID'),
    secretIds: {
      signing: requireEnvVariable('MUSTER_SIGNING_SECRET_ID'),
      botToken: requireEnvVariable('MUSTER_BOT_TOKEN_ID'),
      selfTest: requireEnvVariable('MUSTER_SELF_TEST_KEY_ID'),
    },
    stateMachineArnPrefix: requireEnvVariable('MUSTER_MACHINES'),
    experimentTemplateIds: JSON.parse(process.env['MUSTER_EXPERIMENT_TEMPLATES'] ?? '{}') as Record<string, string>,
  };
}

/** Returns true in a deployed Lambda function, and false in the CLI, which shares some of this code. */
export const isDeployedFunction = (): boolean => process.env['MUSTER_MACHINES'] !== undefined;

export function requireEnvVariable(name: string): string {
  const value = process.env[name];
  if (value === undefined || value === '') {
    throw new Error(`environment variable ${name} is not set: deploy Muster again, its stack sets it`);
  }
  return value;
}
