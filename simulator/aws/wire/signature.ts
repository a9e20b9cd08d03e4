import { createHash, createHmac } from 'node:crypto';
import type { WireRequest } from '../../wire.ts';

const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex');
const hmac = (key: string | Buffer, data: string): Buffer => createHmac('sha256', key).update(data).digest();

/**
 * Verifies the SigV4 signature in a request's `authorization` header against a secret key. Supports only paths that
 * need no escaping (IAM user guide, "Create a signed AWS API request").
 */
export function isSignedWith(secretAccessKey: string, { method, url, headers, body }: WireRequest): boolean {
  const given = headers['authorization'] ?? '';
  const [, scope = '', names = '', signature] =
    /Credential=[^/]+\/([^,\s]+),\s*SignedHeaders=([^,\s]+),\s*Signature=([0-9a-f]{64})$/.exec(given) ?? [];
  const [day = '', region = '', service = ''] = scope.split('/');
  const query = [...url.searchParams]
    .map(([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`)
    .sort();
  const signed = names.split(';').map((name) => `${name}:${(headers[name] ?? '').trim().replace(/\s+/g, ' ')}`);
  const request = [method, url.pathname, query.join('&'), ...signed, '', names, sha256(body)].join('\n');
  const toSign = ['AWS4-HMAC-SHA256', headers['x-amz-date'] ?? '', scope, sha256(request)].join('\n');
  const key = [day, region, service, 'aws4_request'].reduce<string | Buffer>(hmac, `AWS4${secretAccessKey}`);
  return hmac(key as Buffer, toSign).toString('hex') === signature;
}
