import { dirname, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { withLocalManual } from '../../../client/local-manual.ts';
import { resolvePackagePath } from '../../../infra/package-path.ts';
import { writeWholeFile } from '../../files.ts';

const SCHEMA_FILE = 'muster.schema.json';

/** Writes the drafted `muster.yaml`, whose paths of the schema and the manual lead from its own folder. */
export const writeDraftConfigFile = (file: string, text: string, shouldOverwrite: boolean): Promise<void> =>
  writeWholeFile(
    file,
    withLocalManual(text, dirname(file)).replace(
      `$schema=./${SCHEMA_FILE}`,
      () => `$schema=${formatSchemaLink(file, resolvePackagePath(SCHEMA_FILE))}`,
    ),
    shouldOverwrite,
  );

/** Returns the schema's path from the folder of `file`. yaml-language-server cuts a path at a space, so such a one becomes a URL. */
export function formatSchemaLink(file: string, schemaFile: string): string {
  const path = relative(dirname(resolve(file)), schemaFile).replaceAll('\\', '/');
  if (/\s/.test(path)) return pathToFileURL(schemaFile).href;
  return path.startsWith('.') ? path : `./${path}`;
}
