import { createHash } from 'node:crypto';
import { GenerateMacCommand, type KMSClient, VerifyMacCommand } from '@aws-sdk/client-kms';
import type { LedgerRecord } from '../../core/events/events.ts';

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

/** Returns whether exactly this text was signed with this key. Throws if the KMS call fails. */
export async function verifyMac(
  kms: KMSClient,
  keyId: string,
  { body, mac }: Pick<LedgerRecord, 'body' | 'mac'>,
): Promise<boolean> {
  const Mac = Buffer.from(mac, 'base64url');
  // An empty MAC is never valid, and KMS would reject it as malformed.
  if (Mac.length === 0) return false;
  try {
    const command = new VerifyMacCommand({ KeyId: keyId, MacAlgorithm: ALGORITHM, Message: hashBody(body), Mac });
    return (await kms.send(command)).MacValid === true;
  } catch (error) {
    // KMS throws this error for a wrong MAC (API reference, VerifyMac). Match by name, because errors cross bundles.
    if ((error as { name?: unknown } | null)?.name === 'KMSInvalidMacException') return false;
    throw error;
  }
}
