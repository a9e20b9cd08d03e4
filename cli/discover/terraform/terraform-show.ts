import * as v from 'valibot';

const ShowResourceSchema = v.object({
  mode: v.string(),
  type: v.string(),
  name: v.string(),
  values: v.nullish(v.record(v.string(), v.unknown())),
  tainted: v.optional(v.boolean()),
  deposed_key: v.optional(v.string()),
});
const ShowModuleSchema = v.object({
  address: v.optional(v.string(), ''),
  resources: v.optional(v.array(ShowResourceSchema), []),
  child_modules: v.optional(v.array(v.unknown()), []),
});
/** The output of `terraform show -json`. An empty state has no `values`. A plan is rejected by its `planned_values`. */
const ShowOutputSchema = v.object({
  format_version: v.pipe(v.string(), v.regex(/^[01]\./)),
  values: v.optional(v.object({ root_module: v.optional(v.unknown(), {}) }), {}),
  planned_values: v.optional(v.never()),
  provider_schemas: v.optional(v.never()),
});

/**
 * Converts the output of `terraform show -json` to the state file format (Terraform, "JSON Output Format"). Returns
 * other JSON unchanged. That output has no provider aliases, so the module's address is used as the provider.
 */
export function convertTerraformShowOutput(json: unknown): unknown {
  const parsed = v.safeParse(ShowOutputSchema, json);
  if (!parsed.success) return json;
  const modules: unknown[] = [parsed.output.values.root_module];
  const resources: object[] = [];
  for (const rawModule of modules) {
    const module = v.safeParse(ShowModuleSchema, rawModule);
    if (!module.success) return json;
    for (const child of module.output.child_modules) modules.push(child);
    for (const { mode, type, name, values, tainted, deposed_key } of module.output.resources) {
      const instance = { attributes: values, deposed: deposed_key, status: tainted === true ? 'tainted' : undefined };
      resources.push({ mode, type, name, provider: module.output.address, instances: [instance] });
    }
  }
  return { version: 4, resources };
}
