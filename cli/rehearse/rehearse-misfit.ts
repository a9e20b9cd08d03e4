import { relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Config } from '../../core/base/config/schema.ts';
import { quoteIfNeeded } from '../../core/base/shell.ts';
import { formatList } from '../../core/wording/block-kit.ts';
import { InvalidConfigError } from '../../infra/config-file.ts';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { loadConfigOrExample } from '../artifacts.ts';
import { UsageError } from '../usage.ts';

export const formatExampleAdvice = (kind: string, name: string): string =>
  `To play it on the example, run: npx --no-install muster rehearse ${kind} --scenario ${name} --config ${quoteIfNeeded(relative('.', resolvePackagePath('muster.yaml')))}`;

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function listDifferingKeys(own: unknown, example: unknown, path: readonly string[] = []): readonly string[] {
  if (!isMapping(own) || !isMapping(example)) return isDeepStrictEqual(own, example) ? [] : [path.join('.')];
  return Object.keys({ ...example, ...own }).flatMap((key) =>
    listDifferingKeys(own[key], example[key], [...path, key]),
  );
}

/**
 * Turns the error of a scenario that does not fit a valid file into a UsageError that names keys. Returns any other error
 * unchanged. `exampleKind` is set if the scenario's script is written for the example, which a team may have copied and changed.
 */
export async function explainMisfit(
  error: unknown,
  config: Config,
  name: string,
  exampleKind: string | undefined,
): Promise<unknown> {
  const todo = exampleKind && formatExampleAdvice(exampleKind, name);
  if (error instanceof InvalidConfigError)
    return new UsageError(`the scenario '${name}' adds settings that do not fit this file:\n${error.message}`, todo);
  // An error with a `code` comes from the file system, and has an explanation of its own.
  if (todo === undefined || !(error instanceof Error) || error instanceof UsageError || 'code' in error) return error;
  const keys = listDifferingKeys(config, await loadConfigOrExample());
  if (keys.length === 0) return error;
  return new UsageError(
    `the scenario '${name}' is written for the example, and stopped with this file: ${error.message.split('\n')[0]}\nThis file differs from the example in ${formatList(keys, 12)}.`,
    `With --app NAME, --list names the scenarios that fit any file. ${todo}`,
  );
}
