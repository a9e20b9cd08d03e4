import { existsSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { INSTALLED_FOLDER, withManualIn } from '../core/base/manual-path.ts';

/** Prefers the installed package's usual name, because pnpm links it to a folder whose name changes with each version. */
function findPackageFolder(from: string): string {
  if (existsSync(resolve(from, INSTALLED_FOLDER, 'docs'))) return INSTALLED_FOLDER;

  // This file is one folder below the package's root, both as source and compiled.
  const path = relative(from, fileURLToPath(new URL('..', import.meta.url)));
  return path === '' ? '' : `${path.replaceAll(sep, '/')}/`;
}

/** Makes each path of the manual lead to its page from a folder of this machine: the current one, or that of a written file. */
export const withLocalManual = (text: string, from = '.'): string => withManualIn(text, () => findPackageFolder(from));
