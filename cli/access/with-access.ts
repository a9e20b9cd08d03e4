import { useSharedLookups } from './lookups.ts';
import { useCompanyNetwork } from './network.ts';
import { withSharedSignIn } from './sign-in.ts';

/** Runs a command with this machine's proxy, certificates and sign-in. */
export function withAccess(run: () => Promise<number>): Promise<number> {
  useSharedLookups();
  if (['HTTPS_PROXY', 'https_proxy', 'AWS_CA_BUNDLE'].some((name) => process.env[name])) useCompanyNetwork();

  return withSharedSignIn(run);
}
