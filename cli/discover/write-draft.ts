import { dirname, relative, resolve } from 'node:path';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { writeWholeFile } from '../files.ts';

const SCHEMA_FILE = 'muster.schema.json';

/** `muster.yaml` as it was drafted, with a schema that editors find from where the file lies. */
export const writeDraftConfigFile = (file: string, text: string, shouldOverwrite: boolean): Promise<void> =>
  writeWholeFile(
    file,
    text.replace(`$schema=./${SCHEMA_FILE}`, `$schema=${getRelativeSchemaPath(file)}`),
    shouldOverwrite,
  );

/** As an editor finds it from the folder of `file`. */
function getRelativeSchemaPath(file: string): string {
  const path = relative(dirname(resolve(file)), resolvePackagePath(SCHEMA_FILE)).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
}
