import { GetFunctionCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { strFromU8, unzipSync } from 'fflate';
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
 * whichever tool has deployed it. Never rejects, because the off switch must not depend on it.
 */
export async function tryReadDeployedConfig(region: string): Promise<Config | undefined> {
  try {
    const command = new GetFunctionCommand({ FunctionName: getDeployedFunctionName('deploy-guard') });
    const { Code } = await new LambdaClient(createCliClientConfig(region)).send(command);
    const answer = await fetch(Code?.Location ?? '', { signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS) });
    const { 'index.cjs': code = new Uint8Array() } = unzipSync(new Uint8Array(await answer.arrayBuffer()));
    // Parsing fills in the defaults of this version, and refuses an old URL with a secret, which must not be shown.
    const embedded = findEmbeddedConfig(strFromU8(code));
    const result = parseConfig(JSON.stringify(unbindSwitchFunctions(withoutApplicationNames(embedded))));
    return result.ok ? result.value.config : undefined;
  } catch {
    // The error may quote the link, which is a credential.
    return undefined;
  }
}
