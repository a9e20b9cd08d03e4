import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { FILE_LIMITS, formatTooLarge, isJsonTooDeep, TOO_DEEP_TEXT } from '../../core/base/file-limits.ts';
import { readFileWithinLimit } from '../../infra/read-limited.ts';
import { exists } from '../files.ts';
import { UsageError } from '../usage.ts';
import { getCodeFileKind } from './values.ts';

export interface CodeFile {
  /** The path as it appears in a patch: relative to the repository's root, with `/` as separator. */
  readonly path: string;
  readonly text: string;
}

/** Folders whose files come from tools, not from the team. */
const SKIPPED_FOLDERS = ['node_modules', 'cdk.out'];

/** Reads all Terraform and CDK files in a checkout that can set a variable. Throws UsageError if the folder is missing. */
export async function readCodeFiles(folder: string): Promise<readonly CodeFile[]> {
  const stats = await stat(folder).catch(() => undefined);
  if (stats?.isDirectory() !== true)
    throw new UsageError(`${folder} is no folder: name a checkout of the infrastructure code`);
  const repositoryRoot = await findRepositoryRoot(resolve(folder));
  const files = await listCodeFiles(resolve(folder));
  return files.flatMap((file) => {
    const path = relative(repositoryRoot, file).split(sep).join('/');
    const text = readFileWithinLimit(file, FILE_LIMITS.codeFile_bytes)?.toString('utf8');
    if (text !== undefined && !(file.endsWith('.json') && isJsonTooDeep(text))) return [{ path, text }];
    // Warn and skip the file, so that one huge generated file does not prevent the patch for the others.
    const reason = text === undefined ? formatTooLarge(FILE_LIMITS.codeFile_bytes) : TOO_DEEP_TEXT;
    console.error(`warning: ${path} ${reason}: check its variables yourself`);
    return [];
  });
}

async function listCodeFiles(folder: string): Promise<readonly string[]> {
  const entries = (await readdir(folder, { withFileTypes: true })).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const pathLists = await Promise.all(
    entries.map((entry): Promise<readonly string[]> | readonly string[] => {
      const path = join(folder, entry.name);
      if (entry.isDirectory())
        return entry.name.startsWith('.') || SKIPPED_FOLDERS.includes(entry.name) ? [] : listCodeFiles(path);
      return entry.isFile() && getCodeFileKind(basename(path)) !== undefined ? [path] : [];
    }),
  );
  return pathLists.flat();
}

/** Returns the folder that `git apply` resolves paths from: the repository's root, or `folder` if there is no repository. */
async function findRepositoryRoot(folder: string): Promise<string> {
  for (let current = folder; ; current = dirname(current)) {
    if (await exists(join(current, '.git'))) return current;
    if (dirname(current) === current) return folder;
  }
}
