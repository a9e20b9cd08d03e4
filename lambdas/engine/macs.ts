import { createHash } from 'node:crypto';
import { GenerateMacCommand, type KMSClient, VerifyMacCommand } from '@aws-sdk/client-kms';
import type { LedgerRecord } from '../../core/engine/ledger.ts';

const ALGORITHM = 'HMAC_SHA_256';

/** KMS takes at most 4,096 bytes (API reference, GenerateMac), so Muster signs the text's SHA-256. */
const hashBody = (body: string): Uint8Array => createHash('sha256').update(body, 'utf8').digest();

/** The MAC of a stored text, base64url. */
export async function signEventBody(kms: KMSClient, keyId: string, body: string): Promise<string> {
  const answer = await kms.send(
    new GenerateMacCommand({ KeyId: keyId, MacAlgorithm: ALGORITHM, Message: hashBody(body) }),
  );
  if (answer.Mac === undefined) throw new Error('KMS answered GenerateMac without a MAC');
  return Buffer.from(answer.Mac).toString('base64url');
}

/** Was exactly this text signed with this key? Throws when KMS does not say. */
export async function verifyMac(
  kms: KMSClient,
  keyId: string,
  { body, mac }: Pick<LedgerRecord, 'body' | 'mac'>,
): Promise<boolean> {
  const Mac = Buffer.from(mac, 'base64url');
  // KMS refuses an empty one as malformed, and no text has it.
  if (Mac.length === 0) return false;
  try {
    const command = new VerifyMacCommand({ KeyId: keyId, MacAlgorithm: ALGORITHM, Message: hashBody(body), Mac });
    return (await kms.send(command)).MacValid === true;
  } catch (error) {
    // "An HMAC verification fails" (KMS API reference, VerifyMac). Errors cross bundles, so the name identifies it.
    if ((error as { name?: unknown } | null)?.name === 'KMSInvalidMacException') return false;
    throw error;
  }
}
