import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { tryCall } from '../base/errors.ts';
import { type ApplicationAnswer, askApplication } from './application-request.ts';
import { resolveFirstAddress } from './web.ts';

type WriteRequest =
  | { readonly isSent: false; readonly why: string }
  | { readonly isSent: true; readonly address: string; readonly result: ApplicationAnswer };

/**
 * Sends one POST to `verify.writeUrl`, at the address that the configured resolvers return. All test writes go through
 * this function. Never rejects.
 */
export async function sendWriteRequest(
  app: ApplicationConfig,
  timeout_ms: number,
  /** A load balancer that gets the request in place of the URL's host, or the address of an earlier write. */
  target?: string | { readonly address: string },
): Promise<WriteRequest> {
  const { resolvers, writeUrl } = app.verify;
  // Enforce the application's mode here, because IAM cannot block a plain HTTP request.
  if (!mayMove(app)) return { isSent: false, why: `Muster sends no test write with mode: ${app.mode}` };
  if (writeUrl === undefined) return { isSent: false, why: 'muster.yaml has no verify.writeUrl' };
  const sendTo = async (address: string): Promise<WriteRequest> => {
    const result = await askApplication(app, { purpose: 'write', url: writeUrl, address, timeout_ms });
    return result.ok || !result.isUnsent
      ? { isSent: true, address, result }
      : { isSent: false, why: result.failure.text };
  };
  if (typeof target === 'object') return sendTo(target.address);
  const lookup = await tryCall(resolveFirstAddress(resolvers, target ?? new URL(writeUrl).hostname, timeout_ms));
  const address = lookup.ok ? lookup.value : undefined;
  if (address === undefined)
    return { isSent: false, why: `${resolvers.join(', ')} have no address for ${target ?? writeUrl}` };
  return sendTo(address);
}
