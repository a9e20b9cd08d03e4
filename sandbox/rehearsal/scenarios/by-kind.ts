import type { Config } from '../../../core/base/config/schema.ts';
import type { Scenario } from '../scenario.ts';
import { listBothRegionsScenarios } from './both-regions.ts';
import { listReprotectScenarios } from './reprotect.ts';

/** Each returns the scenarios that fit one application of any file. */
const SOURCES: readonly ((config: Config, application: string) => readonly Scenario[])[] = [
  listBothRegionsScenarios,
  listReprotectScenarios,
];

/**
 * Returns the scenarios that are identified by operation kind and name, since two kinds may share a name. Each uses the
 * first of `applications` that it fits, and reports the last request of its kind once the reconciler is idle.
 */
export function listScenariosByKind(config: Config, applications: readonly string[]): readonly Scenario[] {
  const all = applications.flatMap((application) => SOURCES.flatMap((list) => list(config, application)));
  return all
    .filter((scenario) => scenario === all.find(({ kind, name }) => kind === scenario.kind && name === scenario.name))
    .map((scenario) => ({ ...scenario, kind: scenario.kind ?? 'promote', which: 'last-request' }));
}
