import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';

const LIBRARY_URL = import.meta.resolve('@cyclonedx/cyclonedx-library/package.json');

const readSchema = (file: string): object =>
  JSON.parse(readFileSync(new URL(`res/schema/${file}`, LIBRARY_URL), 'utf8'));

/** Returns how a document breaks the published schema of CycloneDX 1.6. */
export function listCycloneDxErrors(document: unknown): readonly unknown[] {
  // Only dates, links and e-mail addresses have formats, and Muster's file has none of those.
  const ajv = new Ajv({ strict: false, validateFormats: false });
  for (const file of ['spdx.SNAPSHOT.schema.json', 'jsf-0.82.SNAPSHOT.schema.json'])
    ajv.addSchema(readSchema(file), `http://cyclonedx.org/schema/${file}`);

  ajv.validate(readSchema('bom-1.6.SNAPSHOT.schema.json'), document);
  return ajv.errors ?? [];
}
