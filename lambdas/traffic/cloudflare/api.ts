import * as v from 'valibot';
import type { DriverError } from '../../../core/drivers/answers.ts';
import { fetchAndClose } from '../../base/connections.ts';

export interface Zone {
  readonly zoneId: string;
  readonly token: string;
}

/** Its text has only Muster's words and numbers. The text of another error, or of an answer, might quote the token. */
export class CloudflareError extends Error {
  readonly kind: DriverError['kind'];
  readonly status: number | undefined;
  constructor(kind: DriverError['kind'], detail: string, status?: number) {
    super(detail);
    this.kind = kind;
    this.status = status;
  }
}

const TIMEOUT_MS = 8_000;
const CnameSchema = v.object({
  id: v.string(),
  name: v.string(),
  content: v.string(),
  proxied: v.optional(v.boolean(), false),
  ttl: v.number(),
  modified_on: v.string(),
});
export type Cname = v.InferOutput<typeof CnameSchema>;

function toError(status: number, zoneId: string): CloudflareError {
  const what = `Cloudflare answers HTTP ${status} for the zone ${zoneId}`;
  if (status === 429)
    return new CloudflareError('throttled', `${what}: the token’s rate limit is used up, for up to 5 minutes`, status);
  if (status < 400 || status >= 500) return new CloudflareError('failing', what, status);
  return new CloudflareError('refused', `${what}: the token must be valid, and have DNS Write for that zone`, status);
}

async function call<T>({ zoneId, token }: Zone, path: string, result: v.GenericSchema<unknown, T>, body?: object) {
  const response = await fetchAndClose(`https://api.cloudflare.com/client/v4/zones/${zoneId}/dns_records${path}`, {
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => {
    throw new CloudflareError('silent', 'Cloudflare’s API does not answer');
  });

  const answer = v.safeParse(v.object({ success: v.literal(true), result }), await response.json().catch(() => null));
  if (!answer.success) throw toError(response.status, zoneId);
  return answer.output.result as T;
}

/** Makes one call for all names. The page size is the largest that Cloudflare's schema allows. */
export function listCnames(zone: Zone, [name = '', ...others]: readonly string[]): Promise<readonly Cname[]> {
  const filter = others.length === 0 ? `name.exact=${encodeURIComponent(name)}` : 'per_page=5000000';
  return call(zone, `?type=CNAME&${filter}`, v.array(CnameSchema));
}

/** Changes all records or none. A patch keeps the proxy, the TTL and the comment, which a put would reset. */
export const patchCnames = (zone: Zone, patches: readonly Pick<Cname, 'id' | 'content'>[]): Promise<unknown> =>
  call(zone, '/batch', v.unknown(), { patches: patches.map((patch) => ({ ...patch, type: 'CNAME' })) });

/**
 * Tries the right to edit with an empty batch, because a write of the current values could undo a move. Assumes that
 * Cloudflare checks the right before the batch (docs/internals/aws-checks.md).
 */
export async function isEditDenied(zone: Zone): Promise<boolean> {
  try {
    await patchCnames(zone, []);
    return false;
  } catch (error) {
    if (!(error instanceof CloudflareError) || error.kind !== 'refused') throw error;
    return error.status !== 400;
  }
}
