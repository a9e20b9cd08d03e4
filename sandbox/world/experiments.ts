import type { Config } from '../../core/base/config/schema.ts';
import type { RunningApplication } from './applications.ts';

const toTemplateId = (application: string): string => `EXT${application}`;

/** The variables that the stack gives the step `isolate`. */
export function getExperimentVariables({ applications }: Config): Record<string, string> {
  const names = Object.keys(applications).filter((name) => applications[name]?.drill?.isolate !== undefined);
  const ids = Object.fromEntries(names.map((name) => [name, toTemplateId(name)]));
  return { MUSTER_EXPERIMENT_TEMPLATES: JSON.stringify(ids) };
}

/** The FIS templates of Muster's stack. */
export function seedExperimentTemplates(applications: readonly RunningApplication[]): void {
  for (const { name, config, services, setCutOff } of applications) {
    if (config.drill?.isolate === undefined) continue;
    services.fis.seedTemplate({
      id: toTemplateId(name),
      region: config.standby,
      duration_ms: config.drill.isolate.for_minutes * 60_000,
      alarms: config.verify.alarms,
      setDisrupted: setCutOff,
    });
  }
}
