import { withLocalManual } from '../client/local-manual.ts';
import type { ApplicationConfig, Config } from '../core/base/config/schema.ts';
import { findNearestWord } from '../core/base/nearest.ts';
import type { ConfigResult } from '../core/config/parse.ts';
import { InvalidConfigError, loadConfigFile, parseConfigFile, printConfigWarnings } from '../infra/config-file.ts';
import { UsageError } from './usage.ts';

/** Loads and validates `muster.yaml`. Throws a UsageError that lists every problem. */
export const readConfig = async (file: string): Promise<Config> => withConfigErrors(file, () => loadConfigFile(file));

/** Parses `muster.yaml` and returns any problems for the caller to print. Throws UsageError if the file is missing. */
export const checkConfig = (file: string): ConfigResult => withConfigErrors(file, () => parseConfigFile(file));

export function checkConfigAndPrintWarnings(file: string): ConfigResult {
  const result = checkConfig(file);
  printConfigWarnings(result, file, withLocalManual);
  return result;
}

/** Throws UsageError if the file has no application of this name. */
export function requireApplication({ applications }: Config, name: string): ApplicationConfig {
  const app = Object.hasOwn(applications, name) ? applications[name] : undefined;
  if (app !== undefined) return app;
  const suggestion = findNearestWord(name, Object.keys(applications));
  throw new UsageError(
    `muster.yaml has no application '${name}'${suggestion === undefined ? '' : `; did you mean '${suggestion}'?`}`,
  );
}

function withConfigErrors<T>(file: string, read: () => T): T {
  if (file === '') throw new UsageError('--config needs the name of a file');
  try {
    return read();
  } catch (error) {
    if (error instanceof InvalidConfigError) {
      throw new UsageError(error.message, `Correct ${file}, or name another file with --config.`);
    }
    const isMissing = (error as { code?: unknown }).code === 'ENOENT';
    if (!isMissing) throw error;
    throw new UsageError(
      `there is no ${file}`,
      "'npx --no-install muster init' writes one, and --config names another.",
    );
  }
}

/** Muster runs in the standby region, which all applications share (core/config/rules.ts). */
export async function readStandbyRegion(file: string): Promise<string> {
  const [app] = Object.values((await readConfig(file)).applications);
  if (app === undefined) throw new UsageError(`${file} has no application, so it does not say where Muster runs`);
  return app.standby;
}
