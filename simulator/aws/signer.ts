import type { Clock } from '../clock.ts';
import type { AssumedRole, Caller, WireRequest } from '../wire.ts';
import type { Identities } from './identities.ts';
import { scopeOf } from './wire/address.ts';
import { isSignedWith } from './wire/signature.ts';

export interface KnownIdentities {
  readonly known: Identities;
  /** Returns whether an access key is a Lambda function's own temporary key, rather than one from AssumeRole. */
  readonly isFunction: (accessKeyId: string) => boolean;
  /** Returns a function's role if the function is deployed outside the world's first account. */
  readonly findFunctionRole?: (accessKeyId: string) => AssumedRole | undefined;
}

interface World {
  readonly identities?: KnownIdentities;
  readonly clock: Clock;
}

/** Why AWS refuses credentials, for every caller and action. */
export type Stale = 'expired' | 'unknown' | 'forged' | 'misplaced';
export const SAYS_STALE: Readonly<Record<Stale, string>> = {
  expired: 'The security token included in the request is expired',
  unknown: 'The security token included in the request is invalid.',
  misplaced: 'Credential should be scoped to a valid region.',
  forged: 'The request signature we calculated does not match the signature you provided.',
};

export interface Signer {
  readonly caller: Caller;
  readonly stale?: Stale;
}

/** Keys that begin so are temporary (IAM user guide, "IAM identifiers", unique ID prefixes). */
const TEMPORARY = /^ASIA/;

/** Returns the caller whose credentials signed a request. It verifies a session's token, but not the signature. */
export function identify(
  { identities, clock }: World,
  accessKeyId: string | undefined,
  sessionToken: string | undefined,
  from: Caller,
): Signer {
  const key = accessKeyId ?? '';
  const user = identities?.known.user(key);
  if (user !== undefined) return { caller: { ...from, name: `person:${user.name}` } };
  if (identities === undefined || !TEMPORARY.test(key) || identities.isFunction(key)) return { caller: from };
  const session = identities.known.session(key);
  const functionRole = session === undefined ? identities.findFunctionRole?.(key) : undefined;
  if (functionRole !== undefined) return { caller: { ...from, role: functionRole } };
  if (session === undefined || session.sessionToken !== sessionToken) return { caller: from, stale: 'unknown' };
  // A person's session, unlike a function's, is theirs wherever the request with it comes from.
  const name = session.secretAccessKey === undefined ? from.name : `person:${session.role.session}`;
  const caller = { ...from, name, role: session.role };
  return clock.now_ms() < session.expires_ms ? { caller } : { caller, stale: 'expired' };
}

/** These services prove the caller's identity by the signature. The simulator verifies it for every key that it knows. */
const PROVES = ['sts', 'lambda'];

/** Like `identify`, but takes the credentials from an HTTP request. */
export function signerOf(world: World, request: WireRequest, from: Caller): Signer {
  const { accessKeyId, signingName = '' } = scopeOf(request) ?? {};
  const token = request.headers['x-amz-security-token'] ?? request.url.searchParams.get('X-Amz-Security-Token');
  const signer = identify(world, accessKeyId, token ?? undefined, from);
  const secret = world.identities?.known.secretOf(accessKeyId ?? '');
  const isForged = secret !== undefined && PROVES.includes(signingName) && !isSignedWith(secret, request);
  return isForged ? { caller: signer.caller, stale: 'forged' } : signer;
}
