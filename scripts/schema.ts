import { readFileSync, writeFileSync } from 'node:fs';
import { toJsonSchema } from '@valibot/to-json-schema';
import { ConfigSchema } from '../core/base/config/schema.ts';
import { SHORT_FORMS } from '../core/base/config/short-forms.ts';
import { withInstalledManual } from '../core/base/manual-path.ts';
import { resolvePackagePath } from '../infra/package-path.ts';
import { configurationPage, described, type Node } from './configuration.ts';

export const SCHEMA_FILE = resolvePackagePath('muster.schema.json');
const CONFIGURATION_PAGE = resolvePackagePath('docs/reference/configuration.md');

/** Rules that JSON Schema cannot express; `parseConfig` checks them. */
const UNSAID = ['check', 'trim', 'transform', 'raw_transform', 'metadata'];

/** `muster.schema.json`: what an editor checks `muster.yaml` by while it is written, and what it shows of each key. */
export function configSchema(): string {
  const schema = toJsonSchema(ConfigSchema, { typeMode: 'input', ignoreActions: UNSAID });
  allowShortForms(schema);
  for (const form of SHORT_FORMS) allowShortForm(schema as Node, form);
  const title = 'muster.yaml';
  const description =
    'The configuration of Muster. Generated from core/base/config/schema.ts and core/base/config/descriptions.ts by npm run schema.';
  const head = { $schema: schema.$schema, title, description };
  return withInstalledManual(`${JSON.stringify({ ...head, ...described(schema as Node) }, undefined, 2)}\n`);
}

function allowShortForm(schema: Node, { path, means }: (typeof SHORT_FORMS)[number]): void {
  const node = path.reduce(
    (parent, key) => (key === '*' ? parent.additionalProperties : parent.properties?.[key]) as Node,
    schema,
  );
  const { default: _, ...longForm } = node;
  for (const key of Object.keys(longForm)) Reflect.deleteProperty(node, key);
  Object.assign(node, { anyOf: [longForm, means === 'left-out' ? { const: false } : longForm.items] });
}

/** Muster reads `database: none` as `{ kind: none }` (core/base/config/normalize.ts), so editors must accept it too. */
function allowShortForms(node: unknown): void {
  if (typeof node !== 'object' || node === null) return;
  for (const child of Object.values(node)) allowShortForms(child);
  const forms = (node as { oneOf?: Node[] }).oneOf;
  for (const { properties = {} } of [...(forms ?? [])])
    if (Object.keys(properties).join() === 'kind') forms?.push({ const: properties['kind']?.const });
}

if (import.meta.main) {
  const schema = configSchema();
  writeFileSync(SCHEMA_FILE, schema);
  writeFileSync(CONFIGURATION_PAGE, configurationPage(readFileSync(CONFIGURATION_PAGE, 'utf8'), JSON.parse(schema)));
  console.log('muster.schema.json and docs/reference/configuration.md');
}
