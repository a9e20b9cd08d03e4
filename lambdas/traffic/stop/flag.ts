import { DeleteObjectCommand, HeadObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { type ClientOptions, cachePerRegion, createClientConfig, STANDARD_RETRY } from '../../base/clients.ts';
import { toCallFailure } from '../../base/errors.ts';

/** The application that owns the flag and its health check. */
type AppAccount = Pick<ApplicationConfig, 'account'>;

const getS3Client = cachePerRegion(
  (region, clientOptions: ClientOptions) => new S3Client(createClientConfig(region, clientOptions)),
);

/**
 * Returns whether the flag of the strategy `stop` exists. The inverted health check watches this object in the standby
 * region.
 */
export async function isFlagSet(
  app: AppAccount,
  region: string,
  flag: { readonly bucket: string; readonly key: string },
): Promise<boolean> {
  try {
    await getS3Client(region, getClientOptions(app, STANDARD_RETRY)).send(
      new HeadObjectCommand({ Bucket: flag.bucket, Key: flag.key }),
    );
    return true;
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && (failure.code === 'NotFound' || failure.code === 'NoSuchKey')) return false;
    throw error;
  }
}

/** Deletes the S3 flag object. Route 53 routes users home as soon as the health check notices. Idempotent. */
export async function deleteFlag(
  app: AppAccount,
  region: string,
  flag: { readonly bucket: string; readonly key: string },
): Promise<void> {
  await getS3Client(region, getClientOptions(app, STANDARD_RETRY)).send(
    new DeleteObjectCommand({ Bucket: flag.bucket, Key: flag.key }),
  );
}

export async function setFlag(
  app: AppAccount,
  region: string,
  flag: { readonly bucket: string; readonly key: string },
  operationId: string,
): Promise<void> {
  await getS3Client(region, getClientOptions(app, STANDARD_RETRY)).send(
    new PutObjectCommand({ Bucket: flag.bucket, Key: flag.key, Body: operationId, ContentType: 'text/plain' }),
  );
}
