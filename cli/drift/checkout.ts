import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { printNote } from '../../client/layout.ts';
import { FILE_LIMITS, formatTooLarge, isJsonTooDeep, TOO_DEEP_TEXT } from '../../core/base/file-limits.ts';
import { err, ok, type Result } from '../../core/base/result.ts';
import { isUnmarkedUtf16, UNMARKED_UTF16_TEXT } from '../../core/base/unmarked-utf16.ts';
import { decodeText, readFileWithinLimit } from '../../infra/user-file.ts';
import { exists } from '../files.ts';
import { UsageError } from '../usage.ts';
import { getCodeFileKind } from './values.ts';

export interface CodeFile {
  /** The path as it appears in a patch: relative to the repository's root, with `/` as separator. */
  readonly path: string;
  readonly text: string;
  /** What a patch must put before `text`: the byte order mark, or nothing. Undefined if the file is not UTF-8. */
  readonly utf8Prefix: string | undefined;
  /** True if the user named the file itself, and not only its folder. */
  readonly isNamed?: boolean;
}

/** Folders whose files come from tools, not from the team. */
const SKIPPED_FOLDERS = ['node_modules', 'cdk.out'];

/**
 * Reads the named Terraform and CDK files, and those in the named folders that can set a variable. Throws UsageError for
 * any other path.
 */
export async function readCodeFiles(paths: readonly string[]): Promise<readonly CodeFile[]> {
  const sources = await Promise.all(paths.map(expandPath));
  const repositoryRoot = await findRepositoryRoot(sources.map(({ folder }) => folder).reduce(findCommonFolder));
  const files = [...new Set(sources.flatMap((source) => source.files))];
  return files.flatMap((file) => {
    const path = relative(repositoryRoot, file).split(sep).join('/');
    const content = readContent(file);
    if (content.ok) return [{ path, ...content.value, isNamed: paths.some((each) => resolve(each) === file) }];
    // Warn and skip the file, so that one huge generated file does not prevent the patch for the others.
    printNote(`warning: ${path} ${content.failure}`);
    return [];
  });
}

/** Fails with the cause and the next action. */
function readContent(file: string): Result<Pick<CodeFile, 'text' | 'utf8Prefix'>, string> {
  const bytes = readFileWithinLimit(file, FILE_LIMITS.codeFile_bytes);
  if (bytes === undefined) return err(`${formatTooLarge(FILE_LIMITS.codeFile_bytes)}: check its variables yourself`);

  const text = decodeText(bytes);
  if (isUnmarkedUtf16(text)) return err(`${UNMARKED_UTF16_TEXT}: save it as UTF-8`);
  if (file.endsWith('.json') && isJsonTooDeep(text)) return err(`${TOO_DEEP_TEXT}: check its variables yourself`);

  // A patch is UTF-8, and `git apply` refuses it unless its lines have exactly the file's bytes.
  return ok({ text, utf8Prefix: ['', '\ufeff'].find((prefix) => bytes.equals(Buffer.from(prefix + text))) });
}

async function expandPath(path: string): Promise<{ readonly folder: string; readonly files: readonly string[] }> {
  const fullPath = resolve(path);
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isDirectory()) return { folder: fullPath, files: await listCodeFiles(fullPath) };
  if (stats?.isFile() && getCodeFileKind(basename(path))) return { folder: dirname(fullPath), files: [fullPath] };
  throw new UsageError(
    `${path} is no folder, and no *.tfvars, *.tfvars.json, *.tf or cdk.json file: name a checkout of the infrastructure code`,
  );
}

const findCommonFolder = (one: string, other: string): string =>
  relative(one, other).split(sep)[0] === '..' ? findCommonFolder(dirname(one), other) : one;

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
