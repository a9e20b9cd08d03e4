import type { CopyJob, StoreObserved } from '../../../core/aws/stores.ts';
import { known, type Observed } from '../../../core/base/observed.ts';
import { formatJobName } from '../../../core/data/s3-bucket/commands.ts';
import { lacksObjects, listDecidingRules } from '../../../core/data/s3-bucket/coverage.ts';
import { findKnownFaults } from '../../../core/data/store.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { OlderObjects } from '../../../core/steps/await-sync/copy-home.ts';
import { getMetricsClient } from '../../aws/metric-data.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { toObserved, tryCall } from '../../base/errors.ts';
import { readBucketKey } from '../../data/s3-bucket/bucket.ts';
import { findNewestCopyJob, getAccountId, listBatchJobs } from '../../data/s3-bucket/jobs.ts';
import { hadReplicationMetrics } from '../../data/s3-bucket/older-objects.ts';
import type { StepContext } from '../../engine/runner/step.ts';

type Context = Pick<StepContext, 'configured' | 'environment' | 'operation' | 'now_ms'>;

/** Returns the newest job that copies a bucket home. */
export type CopyJobLookup = (source: string) => Observed<CopyJob | undefined>;

/**
 * Asks S3 once for the jobs of all buckets. `earlier` are operations since users left home: a failback that was aborted
 * leaves its job, and nothing is left for another one to copy.
 */
export async function observeJobs(
  context: Context,
  earlierOperations: readonly Operation[],
  bucketCount: number,
): Promise<CopyJobLookup> {
  const { configured, operation, environment } = context;
  const clientOptions = getClientOptions(configured, STANDARD_RETRY);
  const jobs = toObserved(
    await tryCall(listBatchJobs(operation.plan.from, getAccountId(configured, environment), clientOptions)),
  );
  const ids = [...earlierOperations, operation].map(({ id }) => id);
  return (source) =>
    jobs.known
      ? known(
          findNewestCopyJob(
            jobs.value,
            // Earlier versions named the job of an only bucket after the operation alone.
            ids.flatMap((id) => [formatJobName(id, source), ...(bucketCount === 1 ? [id] : [])]),
          ),
        )
      : jobs;
}

/** Returns for each store what shows that a rule or a job has copied its older objects. Only buckets need it. */
export function observeOlderObjects(
  stores: readonly Observed<StoreObserved>[],
  leftAt_ms: number | undefined,
  { configured, operation, environment, now_ms }: Context,
  findJob: CopyJobLookup,
): Promise<readonly (OlderObjects | undefined)[]> {
  const clientOptions = getClientOptions(configured, STANDARD_RETRY);
  const { to } = operation.plan;
  return Promise.all(
    stores.map(async (store): Promise<OlderObjects | undefined> => {
      if (!store.known || store.value.kind !== 's3-bucket' || !store.value.rules.known) return undefined;
      const bucket = store.value;
      const rules = listDecidingRules(store.value.rules.value, bucket).map(({ ID = '' }) => ID);
      const key = await tryCall(
        readBucketKey(bucket.destination, to, getAccountId(configured, environment), clientOptions),
      );
      const replicaKey = key.ok ? key.value : undefined;
      const job = findJob(bucket.source);
      if (hadReplicationGap(operation, bucket.destination)) {
        // A rule that was widened keeps its metrics, and an older job went by the narrow one.
        const isJobOutdated = job.known && (job.value?.created_ms ?? 0) < Date.parse(operation.request.draftedAt);
        return { rulesAreOlder: known(false), job: isJobOutdated ? known(undefined) : job, replicaKey };
      }
      if (leftAt_ms === undefined || rules.length === 0) return { rulesAreOlder: known(false), job, replicaKey };
      const pendingHadMetrics = hadReplicationMetrics(getMetricsClient(to, clientOptions), bucket, rules, {
        before_ms: leftAt_ms,
        now_ms,
      });
      return { rulesAreOlder: toObserved(await tryCall(pendingHadMetrics)), job, replicaKey };
    }),
  );
}

/** Returns whether the rules left out objects when people asked for the failback. `name` is home's bucket. */
const hadReplicationGap = ({ request }: Operation, name: string): boolean =>
  findKnownFaults(request.choices[0]?.facts.data, { kind: 's3-bucket', name }).some(
    (fault) => lacksObjects(fault) && fault.kind !== 'failed',
  );
