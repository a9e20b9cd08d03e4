import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../base/clients.ts';

const getKmsClient = cachePerRegion(
  (region, options: ClientOptions) => new KMSClient(createClientConfig(region, options)),
);

/** Returns `KeyState` as KMS gives it, such as `Enabled`. */
export async function readKmsKeyState(region: string, options: ClientOptions, KeyId: string): Promise<string> {
  const { KeyMetadata } = await getKmsClient(region, options).send(new DescribeKeyCommand({ KeyId }));
  return KeyMetadata?.KeyState ?? 'unknown';
}
