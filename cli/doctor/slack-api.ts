import { setTimeout as sleep } from 'node:timers/promises';
import { truncateText } from '../../core/base/shorten.ts';
import { isTransientSlackError } from '../../core/slack/platform-errors.ts';
import { requireWebUrl } from '../usage.ts';

/** The default URL of Slack's Web API. SLACK_API_URL overrides it, for example for the sandbox. */
const SLACK_API_BASE_URL = 'https://slack.com/api/';
const TIMEOUT_MS = 10_000;
/** List calls are retried after HTTP 429, because paging through a large workspace exceeds Slack's limit per minute. */
const MAX_LIST_ATTEMPTS = 4;

export interface SlackApiResponse {
  readonly ok: boolean;
  /** Slack's code when `ok` is false. */
  readonly error: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** The token's scopes, from a header of every response (docs.slack.dev/authentication/installing-with-oauth). */
  readonly scopes: readonly string[];
}

/** Slack did not respond, returned a transient error, or sent an invalid response. */
export class SlackUnavailableError extends Error {
  override readonly name = 'SlackUnavailableError';
}

export type SlackCall = (method: string, args?: Readonly<Record<string, string>>) => Promise<SlackApiResponse>;

export function createSlackCaller(
  token: string,
  baseUrl = process.env['SLACK_API_URL'] || SLACK_API_BASE_URL,
): SlackCall {
  const { host } = requireWebUrl('SLACK_API_URL', baseUrl, SLACK_API_BASE_URL);
  const baseUrlWithSlash = baseUrl.endsWith('/') ? baseUrl : `${baseUrl}/`;
  const call = async (method: string, args = {}, attempt = 1): Promise<SlackApiResponse> => {
    try {
      const response = await fetch(new URL(method, baseUrlWithSlash), {
        method: 'POST',
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/x-www-form-urlencoded' },
        body: new URLSearchParams(args).toString(),
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      const text = await response.text();
      if (response.status === 429 && 'limit' in args && attempt < MAX_LIST_ATTEMPTS) {
        await sleep(Math.min(Number(response.headers.get('retry-after')) || 1, 60) * 1000);
        return call(method, args, attempt + 1);
      }
      if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${truncateText(text, 100)}`);
      const body = JSON.parse(text) as Readonly<Record<string, unknown>>;
      const error = String(body['error'] ?? '');
      if (isTransientSlackError(error)) throw new Error(error);
      const scopes = (response.headers.get('x-oauth-scopes') ?? '').split(',').map((scope) => scope.trim());
      return { ok: body['ok'] === true, error, body, scopes };
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new SlackUnavailableError(`Slack's ${method} at ${host}: ${reason}`, { cause: error });
    }
  };
  return call;
}
