import { doesStatusPass } from '../../core/aws/answer-meaning.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import { askApplication } from '../aws/application-request.ts';
import { queryAddressRegion } from '../aws/reverse-dns.ts';
import { findSideByHeader } from '../aws/traffic.ts';
import { resolveFirstAddress } from '../aws/web.ts';

const TIMEOUT_MS = 3_000;

/**
 * Returns whether a reverse DNS name or the region header shows the region of a side's API Gateway. Returns undefined
 * if an outage may hide them. Never rejects.
 */
export async function canLocateGateway(app: ApplicationConfig, side: Side): Promise<boolean | undefined> {
  const { healthUrl: url, regionHeader, resolvers } = app.verify;
  const address = await resolveFirstAddress(resolvers, app.traffic[side].target, TIMEOUT_MS).catch(() => undefined);
  if (address === undefined) return undefined;
  if ((await queryAddressRegion(address, resolvers, TIMEOUT_MS)) === app[side]) return true;
  const answer = await askApplication(app, { purpose: 'probe', url, address, timeout_ms: TIMEOUT_MS });
  if (!answer.ok) return undefined;
  if (findSideByHeader(answer.value, app) === side) return true;
  // A gateway's own error never has the header.
  return regionHeader === undefined || doesStatusPass(answer.value.status) ? false : undefined;
}
