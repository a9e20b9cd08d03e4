import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { shareLookups } from '../../lambdas/base/shared-lookup.ts';

/** Applies `shareLookups` to every connection of this process, including the SDK's sign-in and `fetch`. */
export function useSharedLookups(): void {
  const systemLookup: LookupFunction = dns.lookup;
  const sharedLookup = shareLookups(systemLookup);
  // Connections always pass options. Other callers may pass an address family, or only a callback.
  const lookup: LookupFunction = (...args) => (typeof args[1] === 'object' ? sharedLookup : systemLookup)(...args);
  Object.assign(dns, { lookup });
}
