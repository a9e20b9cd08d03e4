import { NAME_PREFIX } from './names.ts';

/** The names of Muster's secrets, after `muster/`. Each holds one plain token, and is granted separately. */
export const SECRET_NAME_SUFFIXES = {
  /** Proves that a request is Slack's. */
  signing: 'slack-signing-secret',
  /** The token with which Muster posts in Slack. */
  botToken: 'slack-bot-token',
  /** Proves that a request is the daily self-test's. The deployment creates it. */
  selfTest: 'self-test-key',
} as const;
export type SecretKind = keyof typeof SECRET_NAME_SUFFIXES;

export const getSecretName = (secret: SecretKind): string => `${NAME_PREFIX}/${SECRET_NAME_SUFFIXES[secret]}`;

/**
 * The name of the secret that holds the tokens of the webhook's callers, separated by white space. The secret
 * exists only if webhooks are enabled.
 */
export const WEBHOOK_SECRET_NAME = `${NAME_PREFIX}/webhook-secrets`;

/** Returns whether a secret is one plain token. JSON, quotes or several words mean that it was entered wrongly. */
export const isBareSecret = (text: string): boolean => /^[^\s"'`{}]+$/.test(text);
