import * as schemas from '@aws-sdk/client-s3-control';
import type { Clock } from '../../../clock.ts';
import type { Random } from '../../../random.ts';
import { AwsError, type Call, type Service } from '../../service.ts';
import { type Bucket, bucketFor } from './buckets.ts';
import type { JobFilter, Replication } from './replication.ts';

interface BatchLinks {
  readonly clock: Clock;
  readonly random: Random;
  readonly buckets: ReadonlyMap<string, Bucket>;
  readonly replication: Replication;
}

interface Job {
  readonly id: string;
  readonly region: string;
  readonly description: string | undefined;
  readonly priority: number | undefined;
  readonly created_ms: number;
  status: schemas.JobStatus;
  total: number;
  copied: number;
  failed: number;
}

/** S3 lists the objects first. How long that takes is a guess. */
const LISTED_MS = [30_000, 90_000] as const;

/** Simulates S3 Batch Replication, which copies objects that were written before a replication rule existed. */
export function createBatch({ clock, random, buckets, replication }: BatchLinks): Service {
  const jobs: Job[] = [];
  const draws = random.split('s3-batch');

  const begin = (job: Job, source: string, filter: JobFilter): void => {
    const bucket = buckets.get(source);
    const onEnded = (isCopied: boolean): void => {
      job[isCopied ? 'copied' : 'failed'] += 1;
      if (job.copied + job.failed === job.total) job.status = 'Complete';
    };
    job.total = bucket === undefined ? 0 : replication.copyExisting(bucket, filter, onEnded);
    // "Manifest generation found no keys matching the filter criteria" (User Guide, "Troubleshooting").
    job.status = job.total === 0 ? 'Failed' : 'Active';
  };

  const create = (input: schemas.CreateJobRequest, call: Call): schemas.CreateJobResult => {
    const generator = input.ManifestGenerator?.S3JobManifestGenerator;
    if (input.Operation?.S3ReplicateObject === undefined || generator === undefined)
      throw new AwsError('NotImplemented', 'Only S3ReplicateObject with a generated manifest is simulated');
    const { SourceBucket = '', Filter } = generator;
    const source = bucketFor(buckets, SourceBucket.split(':').at(-1), call).name;
    const job: Job = {
      id: draws.uuid(),
      region: call.region,
      description: input.Description,
      priority: input.Priority,
      created_ms: clock.now_ms(),
      status: 'Preparing',
      total: 0,
      copied: 0,
      failed: 0,
    };
    jobs.push(job);
    const after_ms = Filter?.CreatedAfter === undefined ? 0 : new Date(Filter.CreatedAfter).getTime();
    clock.after(draws.between(...LISTED_MS), () =>
      begin(job, source, { after_ms, statuses: Filter?.ObjectReplicationStatuses }),
    );
    return { JobId: job.id };
  };

  const list = (_: schemas.ListJobsRequest, { region }: Call): schemas.ListJobsResult => ({
    Jobs: jobs
      .filter((job) => job.region === region)
      .map(({ id, description, priority, created_ms, status, total, copied, failed }) => ({
        JobId: id,
        Description: description,
        Operation: 'S3ReplicateObject',
        Priority: priority,
        Status: status,
        CreationTime: new Date(created_ms),
        ProgressSummary: { TotalNumberOfTasks: total, NumberOfTasksSucceeded: copied, NumberOfTasksFailed: failed },
      })),
  });

  return { id: 's3-control', schemas, operations: { CreateJob: create, ListJobs: list } };
}
