const TRANSIENT_ERROR_CODES = [
  'internal_error',
  'fatal_error',
  'service_unavailable',
  'request_timeout',
  'update_failed',
  'team_added_to_org',
  'org_login_required',
];

/** Returns whether an error code means a temporary failure on Slack's side: https://docs.slack.dev/reference/methods */
export const isTransientSlackError = (code: string): boolean => TRANSIENT_ERROR_CODES.includes(code);

/** The errors with which Slack rejects the token. The call then had no effect. */
export const TOKEN_ERROR_CODES: readonly string[] = [
  'invalid_auth',
  'not_authed',
  'account_inactive',
  'token_revoked',
  'token_expired',
];
