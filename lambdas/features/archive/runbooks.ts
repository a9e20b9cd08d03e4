import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { Config } from '../../../core/base/config/schema.ts';
import { getRunbookBucketName } from '../../../core/base/names.ts';
import { withSlashCommand } from '../../../core/base/slash-command.ts';
import { renderRunbook } from '../../../core/features/runbook/runbook.ts';
import { createBestEffortRetry, createClientConfig, STANDARD_RETRY } from '../../base/clients.ts';
import { toCallFailure } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';

interface DeploymentLocation {
  /** Muster's own. */
  readonly region: string;
  readonly account: string;
  readonly prefix: string;
}

/**
 * Writes the runbooks that move each application without Muster into buckets in both of its regions, so that one of
 * them is available. Throws if Muster's own region does not accept them. A home that does not answer gets them another
 * day.
 */
export async function exportRunbooks(config: Config, { region, account, prefix }: DeploymentLocation): Promise<void> {
  for (const [application, { home }] of Object.entries(config.applications)) {
    for (const bucketRegion of [region, home]) {
      const isMusterRegion = bucketRegion === region;
      const s3 = new S3Client(
        createClientConfig(bucketRegion, isMusterRegion ? STANDARD_RETRY : createBestEffortRetry(5_000)),
      );
      try {
        for (const { name, text } of renderRunbook(config, application)) {
          await s3.send(
            new PutObjectCommand({
              Bucket: getRunbookBucketName(prefix, account, bucketRegion),
              // Bucket names are global, so a bucket of another account must not get the file.
              ExpectedBucketOwner: account,
              Key: `${application}/${name}`,
              Body: withSlashCommand(text, config.slack.command),
              ContentType: 'text/plain; charset=utf-8',
            }),
          );
        }
      } catch (error) {
        if (isMusterRegion) throw error;
        logError('the runbook was not exported', { application, region: bucketRegion, why: toCallFailure(error).text });
      }
    }
  }
}
