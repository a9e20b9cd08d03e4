import { paginateListObjectsV2, S3Client } from '@aws-sdk/client-s3';
import type { Config } from '../../core/base/config/schema.ts';
import { getDeployedFunctionName, getRunbookBucketName } from '../../core/base/names.ts';
import { SETUP_COMMAND } from '../../core/base/printed-commands.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { readAllPages } from '../discover/account/reader.ts';
import type { DeploymentTarget } from './deployment-target.ts';
import { type DoctorFinding, ok, runAwsCheck, warn } from './finding.ts';

const AREA = 'deployment';

/**
 * Checks that the applications' runbooks were exported to their home region. Only warns, because no operation needs
 * them.
 */
export async function checkHomeRunbooks(
  config: Config,
  account: string,
  { region }: DeploymentTarget,
  home: string,
): Promise<readonly DoctorFinding[]> {
  const bucket = getRunbookBucketName(account, home);
  const applications = Object.entries(config.applications).flatMap(([name, app]) => (app.home === home ? [name] : []));
  const means = `if ${region} is lost after a promote, only your own copy of the runbooks can move users home`;
  const copyCommand = `aws lambda invoke --region ${region} --function-name ${getDeployedFunctionName('archive')} /dev/null`;
  const findings = await runAwsCheck({
    area: AREA,
    resource: `bucket ${bucket} for the runbooks`,
    region: home,
    action: 's3:ListBucket',
    read: () => readObjectKeys(bucket, account, home),
    evaluate: (keys) => {
      const appsWithoutCopy = applications.filter((application) =>
        renderRunbook(config, application).some(({ name }) => !keys.includes(`${application}/${name}`)),
      );
      if (appsWithoutCopy.length === 0) return [ok(AREA, `${home} has a copy of the runbooks`)];
      const what = `${home} has no copy of the runbook of ${appsWithoutCopy.join(', ')}`;
      return [warn(AREA, { what, means, todo: `wait for the daily copy, or run ${copyCommand}` })];
    },
    adviceIfAbsent: {
      means,
      todo: `${SETUP_COMMAND}, or keep what npx --no-install muster runbook writes outside ${region}`,
    },
  });
  return findings.map((finding) => (finding.status === 'ok' ? finding : { ...finding, status: 'warn' }));
}

async function readObjectKeys(
  bucket: string,
  account: string,
  region: string,
): Promise<readonly (string | undefined)[]> {
  const s3 = new S3Client(createCliClientConfig(region));
  const objects = await readAllPages(
    paginateListObjectsV2({ client: s3 }, { Bucket: bucket, ExpectedBucketOwner: account }),
    (page) => page.Contents,
  );
  return objects.map(({ Key }) => Key);
}
