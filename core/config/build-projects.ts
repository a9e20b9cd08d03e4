import type { ApplicationConfig } from '../base/config/schema.ts';
import { getDatabaseRules } from '../data/kinds.ts';

/** Returns the application's CodeBuild projects, each with the key of muster.yaml that names it. */
export function listBuildProjects(
  app: ApplicationConfig,
): readonly Readonly<Record<'project' | 'region' | 'key', string>>[] {
  const { recreate } = getDatabaseRules(app);
  return [
    ...(app.infrastructureCode?.plans ?? []).map((plan) => ({ ...plan, key: 'infrastructureCode.plans' })),
    ...(recreate !== null && typeof recreate === 'object' ? [{ ...recreate.terraform, key: 'database.recreate' }] : []),
  ];
}
