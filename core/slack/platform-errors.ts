const TRANSIENT_ERROR_CODES = [
  'internal_error',
  'fatal_error',
  'service_unavailable',
  'request_timeout',
  'update_failed',
  'team_added_to_org',
  'org_login_required',
];

/** Returns whether an error is Slack's own trouble, which passes: https://docs.slack.dev/reference/methods */
export const isTransientSlackError = (code: string): boolean => TRANSIENT_ERROR_CODES.includes(code);

/** Slack refuses the token itself, so the call had no effect. */
export const TOKEN_ERROR_CODES: readonly string[] = [
  'invalid_auth',
  'not_authed',
  'account_inactive',
  'token_revoked',
  'token_expired',
];
