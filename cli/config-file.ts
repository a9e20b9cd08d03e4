import type { ApplicationConfig, Config } from '../core/base/config/schema.ts';
import { findNearestWord } from '../core/base/nearest.ts';
import type { ConfigResult } from '../core/config/parse.ts';
import { InvalidConfigError, loadConfigFile, parseConfigFile, printConfigWarnings } from '../infra/config-file.ts';
import { UsageError } from './usage.ts';

/** `muster.yaml`, valid; throws UsageError with every problem in words. */
export const readConfig = async (file: string): Promise<Config> => withConfigErrors(file, () => loadConfigFile(file));

/** `muster.yaml` with its problems, for a command that lists them itself; throws UsageError where there is no file. */
export const checkConfig = (file: string): ConfigResult => withConfigErrors(file, () => parseConfigFile(file));

export function checkConfigAndPrintWarnings(file: string): ConfigResult {
  const result = checkConfig(file);
  printConfigWarnings(result, file);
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
    throw new UsageError(`there is no ${file}`, "'npx muster init' writes one, and --config names another.");
  }
}

/** Muster runs in the standby region, which all applications share (core/config/rules.ts). */
export async function readStandbyRegion(file: string): Promise<string> {
  const [app] = Object.values((await readConfig(file)).applications);
  if (app === undefined) throw new UsageError(`${file} has no application, so it does not say where Muster runs`);
  return app.standby;
}
