import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../base/clients.ts';

const getKmsClient = cachePerRegion(
  (region, clientOptions: ClientOptions) => new KMSClient(createClientConfig(region, clientOptions)),
);

/** Returns `KeyState` as KMS gives it, such as `Enabled`. */
export async function readKmsKeyState(region: string, clientOptions: ClientOptions, KeyId: string): Promise<string> {
  const { KeyMetadata } = await getKmsClient(region, clientOptions).send(new DescribeKeyCommand({ KeyId }));
  return KeyMetadata?.KeyState ?? 'unknown';
}
