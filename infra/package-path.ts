import { fileURLToPath } from 'node:url';

/** The root of the checkout, or node_modules/muster. This file is one folder below it, both as source and compiled. */
const PACKAGE_ROOT = new URL('..', import.meta.url);

/** The path of a file that every installation has (`files` in package.json), such as `muster.schema.json`. */
export const resolvePackagePath = (path: string): string => fileURLToPath(new URL(path, PACKAGE_ROOT));
