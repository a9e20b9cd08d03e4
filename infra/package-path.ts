import { fileURLToPath } from 'node:url';

/** Sources and compiled files both lie one folder below it: a checkout, or node_modules/muster. */
const PACKAGE_ROOT = new URL('..', import.meta.url);

/** The path of a file that every installation has (`files` in package.json), such as `muster.schema.json`. */
export const resolvePackagePath = (path: string): string => fileURLToPath(new URL(path, PACKAGE_ROOT));
