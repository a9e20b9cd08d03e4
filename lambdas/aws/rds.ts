import { RDSClient } from '@aws-sdk/client-rds';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../base/clients.ts';
import { toCallFailure } from '../base/errors.ts';

export const getRdsClient = cachePerRegion(
  (region, options: ClientOptions) => new RDSClient(createClientConfig(region, options)),
);

/** Returns undefined if RDS refuses the call because there is no such resource. Any other failure is thrown. */
export const ignoreRdsNotFound = <T>(resourceType: string, call: Promise<T>): Promise<T | undefined> =>
  call.catch((error: unknown) => {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && failure.code.startsWith(`${resourceType}NotFound`)) return undefined;
    throw error;
  });
