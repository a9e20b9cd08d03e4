import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import type { PackageManager } from '../core/base/cdk-versions.ts';
import { quoteIfNeeded } from '../core/base/shell.ts';
import { resolvePackagePath } from '../infra/package-path.ts';
import { readTextFile } from '../infra/user-file.ts';
import { exists } from './files.ts';

const SCHEMA_PACKAGE = '@aws-cdk/cloud-assembly-schema';

/** CDK's tool or its library. */
export interface InstalledCdkPackage {
  readonly version: string;
  /** The cloud assembly schema that the library writes, or the newest that the tool reads. Undefined if not stated. */
  readonly schemaVersion: number | undefined;
}

/** Returns how to run CDK: through the `cdk.json` beside a `muster.yaml`, or else with an explicit `--app`. */
export async function resolveCdkApp(
  file: string,
): Promise<{ readonly cwd: string; readonly appArgs: readonly string[] }> {
  const cwd = dirname(resolve(file));
  if (basename(file) === 'muster.yaml' && (await exists(join(cwd, 'cdk.json')))) return { cwd, appArgs: [] };
  return { cwd: process.cwd(), appArgs: ['--app', `npx --no-install muster app --config ${quoteIfNeeded(file)}`] };
}

export const formatFolder = (cwd: string): string => (cwd === process.cwd() ? '' : `, from ${cwd}`);

/** Returns a path in a folder and in each of its parents, nearest first. */
const listUpwards = (folder: string, path: string): readonly string[] => [
  join(folder, path),
  ...(dirname(folder) === folder ? [] : listUpwards(dirname(folder), path)),
];

/** Returns the PATH for `cdk`. It begins with the folders where npm, pnpm and yarn link a repository's commands. */
export const getCdkSearchPath = (cwd: string): string =>
  [...listUpwards(cwd, 'node_modules/.bin'), process.env['PATH']].join(delimiter);

export const findCdkCommand = (cwd: string): string | undefined =>
  getCdkSearchPath(cwd)
    .split(delimiter)
    .map((folder) => resolve(cwd, folder, 'cdk'))
    .find((path) => existsSync(path));

/**
 * Returns the package behind a command `cdk`, or undefined for a version manager's wrapper. npm and yarn link the
 * command into the package, and pnpm writes a script beside it.
 */
export const readCdkTool = (command: string): InstalledCdkPackage | undefined =>
  readFirstPackage('aws-cdk', [
    join(realpathSync(command), '../../package.json'),
    join(command, '../../aws-cdk/package.json'),
  ]);

/** Returns the repository's library, or else the one that was installed as Muster's peer. */
export const readCdkLibrary = (cwd: string): InstalledCdkPackage | undefined =>
  readFirstPackage(
    'aws-cdk-lib',
    [cwd, resolvePackagePath('.')].flatMap((folder) => listUpwards(folder, 'node_modules/aws-cdk-lib/package.json')),
  );

function readFirstPackage(wantedName: string, files: readonly string[]): InstalledCdkPackage | undefined {
  for (const file of files) {
    try {
      const { name, version, dependencies, devDependencies } = JSON.parse(readTextFile(file));
      if (name !== wantedName) continue;
      // The schema's version is the major version of its package. The tool bundles it, as a development dependency.
      const major = /\d+/.exec({ ...devDependencies, ...dependencies }[SCHEMA_PACKAGE] ?? '')?.[0];
      return { version, schemaVersion: major === undefined ? undefined : Number(major) };
    } catch {
      // A missing or damaged file is no installed package.
    }
  }
  return undefined;
}

export function findPackageManager(cwd: string): PackageManager {
  const hasFile = (name: string): boolean => listUpwards(cwd, name).some((path) => existsSync(path));
  if (existsSync(join(cwd, 'package-lock.json'))) return 'npm';
  if (hasFile('pnpm-lock.yaml')) return 'pnpm';
  return hasFile('yarn.lock') ? 'yarn' : 'npm';
}
