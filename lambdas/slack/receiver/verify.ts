import { createHmac, timingSafeEqual } from 'node:crypto';
import { err, ok, type Result } from '../../../core/base/result.ts';
import type { SignedRequest } from '../../../core/slack/inbound.ts';

/** The fields of a function URL event that Muster reads. The input is untrusted, so any field may be missing. */
export interface FunctionUrlEvent {
  readonly headers?: Readonly<Record<string, string | undefined>>;
  readonly body?: string | null;
  readonly isBase64Encoded?: boolean;
  readonly requestContext?: { readonly http?: { readonly method?: string } };
}

export interface FunctionUrlResponse {
  readonly statusCode: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

type ContentType = 'application/x-www-form-urlencoded' | 'application/json';

/** A request in Slack's form. Its sender is not verified yet. */
export interface ReceivedRequest {
  readonly contentType: ContentType;
  readonly body: Buffer;
  readonly timestamp: string;
  readonly signature: string;
  /** The request claims to be the daily self-test. Only its signature proves that. */
  readonly claimsToBeSelfTest: boolean;
}

/**
 * Slack's largest requests contain a whole message, which is some tens of kilobytes. Lambda accepts 256 KB
 * asynchronously.
 */
const BODY_LIMIT_BYTES = 256 * 1024;
const MAX_SIGNATURE_AGE_S = 5 * 60;
const MAX_CLOCK_SKEW_S = 60;

/** Checks the method, size and content type, before the body is parsed or a secret is read. */
export function parseUrlEvent(event: FunctionUrlEvent): Result<ReceivedRequest, FunctionUrlResponse> {
  if (event.requestContext?.http?.method !== 'POST') return rejectRequest(405, 'Only POST.', { allow: 'POST' });
  const text = event.body ?? '';
  if (text === '') return rejectRequest(400, 'The request has no body.');
  if (text.length > BODY_LIMIT_BYTES * 2) return rejectRequest(413, 'The request is too large.');
  const body = Buffer.from(text, event.isBase64Encoded === true ? 'base64' : 'utf8');
  if (body.length > BODY_LIMIT_BYTES) return rejectRequest(413, 'The request is too large.');
  const contentType = parseContentType(getHeader(event, 'content-type'));
  if (contentType === undefined) return rejectRequest(415, 'Only forms and JSON.');
  const timestamp = getHeader(event, 'x-slack-request-timestamp');
  const signature = getHeader(event, 'x-slack-signature');
  const hasSelfTestHeader = getHeader(event, 'x-muster-self-test') !== '';
  return ok({ contentType, body, timestamp, signature, claimsToBeSelfTest: hasSelfTestHeader });
}

/**
 * Returns whether the key signed the request within the last five minutes. The signature is an HMAC-SHA256 of the raw
 * body (https://docs.slack.dev/authentication/verifying-requests-from-slack). Unlike Bolt, this rejects timestamps far
 * in the future, which would allow replays for any length of time. The self-test signs in the same way with its own
 * key. The functions behind the receiver repeat the check, so that a principal that invokes them cannot pose as Slack.
 */
export function isSignedWithKey(request: ReceivedRequest | SignedRequest, key: string, now_ms: number): boolean {
  // Anyone can make an HMAC with an empty key.
  if (key === '' || !hasCurrentTimestamp(request, now_ms)) return false;
  const hmac = createHmac('sha256', key).update(`v0:${request.timestamp}:`).update(request.body);
  const expected = Buffer.from(`v0=${hmac.digest('hex')}`);
  const actual = Buffer.from(request.signature);
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}

export function hasCurrentTimestamp({ timestamp }: Pick<SignedRequest, 'timestamp'>, now_ms: number): boolean {
  const age_s = now_ms / 1000 - Number(timestamp);
  return /^\d{1,12}$/.test(timestamp) && age_s <= MAX_SIGNATURE_AGE_S && age_s >= -MAX_CLOCK_SKEW_S;
}

/**
 * Returns the request for `command` and `approve` to verify again. Undefined if the body is not UTF-8, which Slack's
 * always is.
 */
export function toSignedRequest(request: ReceivedRequest): SignedRequest | undefined {
  const body = request.body.toString('utf8');
  if (!Buffer.from(body, 'utf8').equals(request.body)) return undefined;
  return { body, timestamp: request.timestamp, signature: request.signature };
}

/**
 * Returns whether the request is Slack's certificate check, an unsigned POST with `ssl_check=1`
 * (https://docs.slack.dev/interactivity/implementing-slash-commands). It gets an empty response and is not forwarded.
 */
export function isCertificateCheck(request: ReceivedRequest): boolean {
  if (request.contentType !== 'application/x-www-form-urlencoded' || request.body.length > 1_024) return false;
  const values = new URLSearchParams(request.body.toString('utf8')).getAll('ssl_check');
  return values.length === 1 && values[0] === '1';
}

function rejectRequest(
  statusCode: number,
  text: string,
  headers: Readonly<Record<string, string>> = {},
): Result<never, FunctionUrlResponse> {
  return err(createTextResponse(statusCode, text, headers));
}

export function createTextResponse(
  statusCode: number,
  text: string,
  headers: Readonly<Record<string, string>> = {},
): FunctionUrlResponse {
  return { statusCode, headers: { 'content-type': 'text/plain; charset=utf-8', ...headers }, body: text };
}

/** Slack may add parameters such as `; charset=utf-8`, but Bolt compares the whole header. */
function parseContentType(value: string): ContentType | undefined {
  const type = value.split(';')[0]?.trim().toLowerCase();
  return type === 'application/x-www-form-urlencoded' || type === 'application/json' ? type : undefined;
}

/** Returns the header with this lower-case name, or '' if there is none. */
export function getHeader(event: FunctionUrlEvent, name: string): string {
  const header = Object.entries(event.headers ?? {}).find(([key]) => key.toLowerCase() === name);
  return header?.[1] ?? '';
}
