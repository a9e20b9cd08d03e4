import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { splitIntoChunks } from '../../core/base/chunks.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { getRunbookBucketName } from '../../core/base/names.ts';
import { withSlashCommand } from '../../core/base/slash-command.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { createBestEffortRetry, createClientConfig, type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import { toCallFailure } from '../base/errors.ts';
import { logError } from '../base/log.ts';

/** Exports run in parallel, because exporting 100 applications sequentially would exceed the function's timeout. */
const MAX_PARALLEL_APPLICATIONS = 8;

interface DeploymentLocation {
  /** The region where Muster runs. */
  readonly region: string;
  readonly account: string;
}

/**
 * Exports each application's runbook for a move without Muster. It goes to a bucket in each of the two regions, so that
 * one copy survives an outage. Throws if the export to Muster's region fails. A failed export to a home region is
 * logged, and the next daily run retries it.
 */
export async function exportRunbooks(config: Config, { region, account }: DeploymentLocation): Promise<void> {
  const exportTo = async (bucketRegion: string, names: readonly string[], retry: RetryPolicy): Promise<void> => {
    const s3 = new S3Client(createClientConfig(bucketRegion, retry));
    const exportOne = async (application: string): Promise<void> => {
      for (const { name, text } of renderRunbook(config, application)) {
        await s3.send(
          new PutObjectCommand({
            Bucket: getRunbookBucketName(account, bucketRegion),
            // Bucket names are global, so a bucket of another account must not get the file.
            ExpectedBucketOwner: account,
            Key: `${application}/${name}`,
            Body: withSlashCommand(text, config.slack.command),
            ContentType: 'text/plain; charset=utf-8',
          }),
        );
      }
    };
    for (const chunk of splitIntoChunks(names, MAX_PARALLEL_APPLICATIONS)) await Promise.all(chunk.map(exportOne));
  };
  await exportTo(region, Object.keys(config.applications), STANDARD_RETRY);
  await Promise.all(
    [...groupBy(Object.entries(config.applications), ([, { home }]) => home)].map(([home, apps]) =>
      exportTo(
        home,
        apps.map(([name]) => name),
        createBestEffortRetry(5_000),
      ).catch((error: unknown) =>
        logError('the runbooks were not exported', { region: home, why: toCallFailure(error).text }),
      ),
    ),
  );
}
