import { HeadBucketCommand, S3Client } from '@aws-sdk/client-s3';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { StopTraffic } from '../../../core/traffic/stop/pair.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { createClientConfig } from '../../base/clients.ts';
import { findOtherBucketRegion, isNotFoundError } from '../../base/errors.ts';
import type { SwitchCheck } from '../client.ts';

const CALL_TIMEOUT_MS = 3_000;

/** Checks that the flag's bucket exists in the standby. Reading the flag would return 404 with or without the bucket. */
export const createStopCheck =
  ({ flag: { bucket } }: StopTraffic, app: ApplicationConfig): SwitchCheck =>
  async ({ configuredApp: { standby }, isReturningHome }) => {
    if (isReturningHome) return undefined;
    const s3 = new S3Client(createClientConfig(standby, getBestEffortOptions(app, CALL_TIMEOUT_MS)));
    try {
      await s3.send(new HeadBucketCommand({ Bucket: bucket }));
      return undefined;
    } catch (error) {
      if (isNotFoundError(error)) return { why: `The flag’s bucket ${bucket} does not exist. Create it in ${standby}` };
      const region = findOtherBucketRegion(error, standby);
      if (region === undefined) return undefined;
      return { why: `The flag’s bucket ${bucket} is in ${region}. Name one of ${standby} in traffic.flag.bucket` };
    }
  };
