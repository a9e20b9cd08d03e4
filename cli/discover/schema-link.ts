import { dirname, relative, resolve } from 'node:path';
import { packagePath } from '../../infra/package-path.ts';
import { writeWholeFile } from '../files.ts';

const SCHEMA_FILE = 'muster.schema.json';

/** `muster.yaml` as it was drafted, with a schema that editors find from where the file lies. */
export const writeDraftConfigFile = (file: string, text: string, overwrite: boolean): Promise<void> =>
  writeWholeFile(file, text.replace(`$schema=./${SCHEMA_FILE}`, `$schema=${relativeSchemaPath(file)}`), overwrite);

/** As an editor finds it from the folder of `file`. */
function relativeSchemaPath(file: string): string {
  const path = relative(dirname(resolve(file)), packagePath(SCHEMA_FILE)).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
}
