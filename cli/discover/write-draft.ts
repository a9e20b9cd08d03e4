import { dirname, relative, resolve } from 'node:path';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { writeWholeFile } from '../files.ts';

const SCHEMA_FILE = 'muster.schema.json';

/** Writes the drafted `muster.yaml`, with a `$schema` path relative to the file so that editors find the schema. */
export const writeDraftConfigFile = (file: string, text: string, shouldOverwrite: boolean): Promise<void> =>
  writeWholeFile(
    file,
    text.replace(`$schema=./${SCHEMA_FILE}`, `$schema=${getRelativeSchemaPath(file)}`),
    shouldOverwrite,
  );

/** Returns the path of the JSON schema, relative to the folder of `file`. */
function getRelativeSchemaPath(file: string): string {
  const path = relative(dirname(resolve(file)), resolvePackagePath(SCHEMA_FILE)).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
}
