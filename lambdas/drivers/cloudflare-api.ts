import * as v from 'valibot';
import type { DriverError } from '../../core/drivers/answers.ts';
import { fetchAndClose } from '../base/connections.ts';
import { readCachedSecret } from '../base/secrets.ts';

/** A zone at Cloudflare, and where its token is. */
export interface Zone {
  readonly zoneId: string;
  readonly tokenSecret: string;
  readonly region: string;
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
  proxied: v.optional(v.boolean()),
  ttl: v.number(),
});
export type Cname = v.InferOutput<typeof CnameSchema>;

async function call<T>(zone: Zone, path: string, result: v.GenericSchema<unknown, T>, body?: object): Promise<T> {
  const { zoneId, tokenSecret, region } = zone;
  const token = await readCachedSecret(region, tokenSecret).catch(() => {
    throw new CloudflareError('failing', `the secret ${tokenSecret} in ${region} cannot be read, or is not one token`);
  });
  const response = await fetchAndClose(`https://api.cloudflare.com/client/v4/zones/${zoneId}/dns_records${path}`, {
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => {
    throw new CloudflareError('silent', 'Cloudflare’s API does not answer');
  });
  const { status } = response;
  const answer = v.safeParse(v.object({ success: v.literal(true), result }), await response.json().catch(() => null));
  if (answer.success) return answer.output.result as T;
  const kind = status === 429 ? 'throttled' : status >= 400 && status < 500 ? 'refused' : 'failing';
  const advice = kind === 'refused' ? `: check that id, and that the token in ${tokenSecret} has DNS Write for it` : '';
  throw new CloudflareError(kind, `Cloudflare answers HTTP ${status} for the zone ${zoneId}${advice}`, status);
}

/** Makes one call for all names, because the 1,201st call in 5 minutes blocks the token's owner for 5 minutes. */
export function listCnames(zone: Zone, [name = '', ...others]: readonly string[]): Promise<readonly Cname[]> {
  const filter = others.length === 0 ? `name.exact=${encodeURIComponent(name)}` : 'per_page=5000000';
  return call(zone, `?type=CNAME&${filter}`, v.array(CnameSchema));
}

/** Changes all records or none. A patch keeps the proxy, the TTL and the comment, which a put would reset. */
export const patchCnames = (zone: Zone, patches: readonly Pick<Cname, 'id' | 'content'>[]): Promise<unknown> =>
  call(zone, '/batch', v.unknown(), { patches: patches.map((patch) => ({ ...patch, type: 'CNAME' })) });

const RIGHT_VALID_MS = 10 * 60_000;
const provedAt_ms = new Map<string, number>();

/** Returns whether the token lacks the right to edit. An empty batch needs that right, and cannot undo a move. */
export async function isEditDenied(zone: Zone): Promise<boolean> {
  const key = JSON.stringify(zone);
  if (Date.now() - (provedAt_ms.get(key) ?? 0) < RIGHT_VALID_MS) return false;
  const status = await patchCnames(zone, []).then(
    () => 200,
    (error: CloudflareError) => error.status,
  );
  if (status === 200 || status === 400) provedAt_ms.set(key, Date.now());
  return status === 401 || status === 403;
}
