/** The deployment's secrets, by what follows its prefix. Each is one bare word, and each has readers of its own. */
export const SECRET_NAME_SUFFIXES = {
  /** Proves that a request is Slack's. */
  signing: 'slack-signing-secret',
  /** Posts in Slack. */
  botToken: 'slack-bot-token',
  /** Proves that a request is the daily self-test's. The deployment creates it. */
  selfTest: 'self-test-key',
} as const;
export type SecretKind = keyof typeof SECRET_NAME_SUFFIXES;

export const getSecretName = (prefix: string, secret: SecretKind): string =>
  `${prefix}/${SECRET_NAME_SUFFIXES[secret]}`;

/**
 * The secrets of the webhook's callers, one word each, separated by white space. It exists only if the webhook does.
 */
export const getWebhookSecretName = (prefix: string): string => `${prefix}/webhook-secrets`;

/** A value that is JSON, quoted or several words was entered by mistake. */
export const isBareSecret = (text: string): boolean => /^[^\s"'`{}]+$/.test(text);
