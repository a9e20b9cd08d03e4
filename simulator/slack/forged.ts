import type { WireRequest } from '../wire.ts';
import { headersOf, signatureOf } from './signature.ts';

/**
 * Requests that Slack would never send, made from one that it would: what an attacker or a broken client posts to the
 * app's URL. Each answers a new request and leaves the given one alone.
 */

const bodyOf = (request: WireRequest): string => new TextDecoder().decode(request.body);
const bytes = (body: string): Uint8Array => new TextEncoder().encode(body);

function without(request: WireRequest, ...names: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(request.headers).filter(([name]) => !names.includes(name)));
}

/** Without the signal of the first sending, which has already fired: this client never gives up. */
function again(request: WireRequest, changes: Partial<WireRequest>): WireRequest {
  const { signal: _, ...rest } = request;
  return { ...rest, ...changes };
}

/** Returns an exact copy of the request, whose signature stays valid for five minutes. */
export function replayed(request: WireRequest): WireRequest {
  return again(request, {});
}

export function unsigned(request: WireRequest): WireRequest {
  return again(request, { headers: without(request, 'x-slack-signature', 'x-slack-request-timestamp') });
}

/** Returns the request signed with the wrong secret. */
export function wrongSecret(request: WireRequest): WireRequest {
  return resigned(request, bodyOf(request), timestampOf(request), 'not-the-signing-secret');
}

/** Returns the request with a changed body and the original signature. */
export function altered(request: WireRequest, change: (body: string) => string): WireRequest {
  return again(request, { body: bytes(change(bodyOf(request))) });
}

/** Returns the request correctly signed with a timestamp shifted by `shift_s`. Negative values lie in the past. */
export function dated(request: WireRequest, shift_s: number, secret: string): WireRequest {
  return resigned(request, bodyOf(request), timestampOf(request) + shift_s, secret);
}

/** Returns the request with another body, correctly signed: for example a malformed, empty or oversized one. */
export function withBody(request: WireRequest, body: string, secret: string): WireRequest {
  return resigned(request, body, timestampOf(request), secret);
}

export function malformed(request: WireRequest, secret: string): WireRequest {
  return withBody(request, 'payload=%7B%22type%22%3A%22block_actions%22%2C', secret);
}

export function bodyless(request: WireRequest, secret: string): WireRequest {
  return withBody(request, '', secret);
}

export function oversized(request: WireRequest, size_bytes: number, secret: string): WireRequest {
  return withBody(request, `${bodyOf(request)}&padding=${'x'.repeat(size_bytes)}`, secret);
}

/** Returns the request with `; charset=utf-8` added to its content type, which a strict comparison does not recognise. */
export function withCharset(request: WireRequest): WireRequest {
  return again(request, {
    headers: { ...request.headers, 'content-type': 'application/x-www-form-urlencoded; charset=utf-8' },
  });
}

/** Returns the request with a content type that Lambda function URLs treat as binary and encode in base64. */
export function asBinary(request: WireRequest): WireRequest {
  return again(request, { headers: { ...request.headers, 'content-type': 'application/octet-stream' } });
}

/** Returns the request, correctly signed, with non-ASCII letters added as raw UTF-8 instead of percent-encoded. */
export function rawUtf8(request: WireRequest, secret: string): WireRequest {
  return withBody(request, `${bodyOf(request)}&note=größer`, secret);
}

/** Returns the request disguised as Slack's unsigned `ssl_check`, with the command still in its body. */
export function sslCheck(request: WireRequest, value: string): WireRequest {
  const headers = without(request, 'x-slack-signature', 'x-slack-request-timestamp');
  return again(request, { headers, body: bytes(`${bodyOf(request)}&ssl_check=${value}`) });
}

function timestampOf(request: WireRequest): number {
  return Number(request.headers['x-slack-request-timestamp'] ?? 0);
}

function resigned(request: WireRequest, body: string, timestamp_s: number, secret: string): WireRequest {
  const headers = { ...request.headers, ...headersOf({ body, secret, timestamp_s }) };
  const signature = signatureOf(secret, timestamp_s, body);
  return again(request, { headers: { ...headers, 'x-slack-signature': signature }, body: bytes(body) });
}
