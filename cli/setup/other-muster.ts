import type { FunctionConfiguration } from '@aws-sdk/client-lambda';
import { formatOverrideCommand } from '../../core/base/printed-commands.ts';
import { findReplacement } from '../../core/deploy-check/replacement.ts';
import { formatFolder, resolveCdkApp } from '../installed-cdk.ts';
import { RUN_AGAIN_HINT, type SetupContext, SetupError } from './context.ts';
import { addProfile } from './run-cdk.ts';

/**
 * Throws if the deployed Muster belongs to another file. The deploy check would come too late: by then, setup has
 * replaced that Muster's secrets, or has filled the placeholders with its Slack app, which passes the check.
 */
export async function requireNoOtherMuster(
  { config, configFile, target }: SetupContext,
  { FunctionName: name, Environment: environment }: FunctionConfiguration,
): Promise<void> {
  if (environment?.Error !== undefined)
    throw new SetupError(
      `the variables of ${name} cannot be read (${environment.Error.ErrorCode}): sign in with the right to decrypt them, ${RUN_AGAIN_HINT}`,
    );
  const replacement = findReplacement(config, target.region, environment?.Variables ?? {});
  if (replacement === undefined) return;
  const { what, todo, override } = replacement;
  const { cwd, appArgs } = await resolveCdkApp(configFile);
  throw new SetupError(
    `nothing was changed: ${what}. Instead, ${todo}.\nTo replace it, run this${formatFolder(cwd)}, and then setup again with --secrets:\n  ${formatOverrideCommand([override], addProfile(appArgs))}`,
  );
}
