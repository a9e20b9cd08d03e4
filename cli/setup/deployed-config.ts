import { GetFunctionCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { strFromU8, unzipSync } from 'fflate';
import { printText } from '../../client/layout.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { withoutApplicationNames } from '../../core/config/application-names.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { unbindSwitchFunctions } from '../../core/config/switches.ts';
import { findEmbeddedConfig } from '../../infra/bundles.ts';
import { createCliClientConfig } from '../aws-account.ts';

const DOWNLOAD_TIMEOUT_MS = 30_000;

/**
 * Returns the configuration that Muster runs with, from the code of a function. So it is true after a rollback, and
 * whichever tool has deployed it. Prints why if it cannot, and never rejects: the off switch must not depend on it.
 */
export async function tryReadDeployedConfig(region: string): Promise<Config | undefined> {
  const FunctionName = getDeployedFunctionName('deploy-guard');
  // An error may quote the signed link or a secret of the old file, so only the stage that has failed is printed.
  let problem = `lambda:GetFunction on ${FunctionName} failed. Allow it to your identity`;
  try {
    const { Code } = await new LambdaClient(createCliClientConfig(region)).send(
      new GetFunctionCommand({ FunctionName }),
    );
    problem = `the download of ${FunctionName} failed. Let your proxy or VPC endpoint reach S3 in ${region}`;
    const answer = await fetch(Code?.Location ?? '', { signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS) });
    const { 'index.cjs': code = new Uint8Array() } = unzipSync(new Uint8Array(await answer.arrayBuffer()));

    // Parsing fills in the defaults of this version, and refuses an old URL with a secret.
    problem = 'this version refuses it. Compare the files in your repository';
    const embedded = findEmbeddedConfig(strFromU8(code));
    const result = parseConfig(JSON.stringify(unbindSwitchFunctions(withoutApplicationNames(embedded))));
    if (result.ok) return result.value.config;
  } catch {}
  printText(`\nWarning: the deployed configuration is not known, because ${problem}.`);
  return undefined;
}
