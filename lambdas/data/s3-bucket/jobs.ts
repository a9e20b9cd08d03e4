import { type JobListDescriptor, ListJobsCommand, S3ControlClient } from '@aws-sdk/client-s3-control';
import type { CopyJob } from '../../../core/aws/stores.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatJobDescription } from '../../../core/data/s3-bucket/commands.ts';
import { type ClientOptions, createClientConfig } from '../../base/clients.ts';
import type { Environment } from '../../base/environment.ts';
import { readJoinedPages } from '../../base/pagination.ts';

/** Returns the account of the application's resources. */
export const getAccountId = (
  { account }: Pick<ApplicationConfig, 'account'>,
  { stateMachineArnPrefix }: Environment,
): string => account?.id ?? stateMachineArnPrefix.split(':')[4] ?? '';

/** Returns the jobs of S3 Batch Operations in a region, of the last 90 days. */
export async function listBatchJobs(
  region: string,
  account: string,
  clientOptions: ClientOptions,
): Promise<readonly JobListDescriptor[]> {
  const client = new S3ControlClient(createClientConfig(region, clientOptions));
  const { Jobs = [] } = await readJoinedPages((cursor) =>
    client.send(new ListJobsCommand({ AccountId: account, MaxResults: 1_000, ...cursor })),
  );
  return Jobs;
}

export function findNewestCopyJob(
  jobs: readonly JobListDescriptor[],
  descriptions: readonly string[],
): CopyJob | undefined {
  const [newest] = jobs
    .filter((job) => descriptions.includes(job.Description ?? '') && job.Operation === 'S3ReplicateObject')
    .toSorted((a, b) => (b.CreationTime?.getTime() ?? 0) - (a.CreationTime?.getTime() ?? 0));
  if (newest === undefined) return undefined;
  const { JobId = '', Status = 'New', CreationTime, ProgressSummary } = newest;
  const failedCount = ProgressSummary?.NumberOfTasksFailed ?? 0;
  const attemptedCount = (ProgressSummary?.NumberOfTasksSucceeded ?? 0) + failedCount;
  return { id: JobId, status: Status, createdAt_ms: CreationTime?.getTime() ?? 0, attemptedCount, failedCount };
}

/** Returns the bucket's newest job that found objects and copied them all, whichever operation it belongs to. */
export function findNewestSuccessfulJob(jobs: readonly JobListDescriptor[], sourceBucket: string): CopyJob | undefined {
  const completeJobs = jobs.filter(
    ({ Description = '', Status, ProgressSummary: { NumberOfTasksSucceeded = 0, NumberOfTasksFailed = 0 } = {} }) =>
      Description.endsWith(formatJobDescription('', sourceBucket)) &&
      Status === 'Complete' &&
      NumberOfTasksSucceeded > 0 &&
      NumberOfTasksFailed === 0,
  );
  return findNewestCopyJob(
    completeJobs,
    completeJobs.map(({ Description = '' }) => Description),
  );
}
