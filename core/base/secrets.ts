/** The names of Muster's secrets, after the deployment's prefix. Each holds one plain token, and is granted separately. */
export const SECRET_NAME_SUFFIXES = {
  /** Proves that a request is Slack's. */
  signing: 'slack-signing-secret',
  /** The token with which Muster posts in Slack. */
  botToken: 'slack-bot-token',
  /** Proves that a request is the daily self-test's. The deployment creates it. */
  selfTest: 'self-test-key',
} as const;
export type SecretKind = keyof typeof SECRET_NAME_SUFFIXES;

export const getSecretName = (prefix: string, secret: SecretKind): string =>
  `${prefix}/${SECRET_NAME_SUFFIXES[secret]}`;

/**
 * Returns the name of the secret that holds the tokens of the webhook's callers, separated by white space. The secret
 * exists only if webhooks are enabled.
 */
export const getWebhookSecretName = (prefix: string): string => `${prefix}/webhook-secrets`;

/** Returns whether a secret is one plain token. JSON, quotes or several words mean that it was entered wrongly. */
export const isBareSecret = (text: string): boolean => /^[^\s"'`{}]+$/.test(text);
