import { readFile } from 'node:fs/promises';
import { stringify } from 'yaml';
import type { Config } from '../core/base/config/schema.ts';
import { KINDS } from '../core/base/kinds.ts';
import { parseConfig } from '../core/config/parse.ts';
import { withConfig } from '../infra/bundles.ts';
import { loadConfigFile, requireValidConfig } from '../infra/config-file.ts';
import { packagePath } from '../infra/package-path.ts';
import type { Scenario } from '../sandbox/rehearsal/scenario.ts';
import type { Artifacts } from '../sandbox/world/deployment.ts';
import { loadBundles, type SdkTransport } from './built.ts';

/** The example. Throws InvalidConfigError. */
export async function loadConfig(file = packagePath('muster.yaml')): Promise<Config> {
  return loadConfigFile(file);
}

/** The bundles, built if anything changed, and the committed state machines. */
export async function loadArtifacts(config: Config, transport: SdkTransport = 'wire'): Promise<Artifacts> {
  const bundleTexts = await loadBundles(transport);
  const code =
    transport === 'direct'
      ? { bundles: bundleTexts, constants: { MUSTER_CONFIG: JSON.stringify(config) } }
      : {
          bundles: Object.fromEntries(
            Object.entries(bundleTexts).map(([name, text]) => [name, withConfig(text, config)]),
          ),
        };
  const machines = await Promise.all(
    KINDS.map(async (name) => [name, await readFile(packagePath(`statemachines/${name}.asl.json`), 'utf8')] as const),
  );
  return { ...code, machines: Object.fromEntries(machines) };
}

/** A configuration, and the bundles that carry it. */
export interface LoadedDeployment {
  readonly config: Config;
  readonly artifacts: Artifacts;
}

/**
 * A scenario's own configuration, checked like any other, and bundles that carry it; with what it deploys in the middle.
 */
export async function loadScenario(
  base: Config,
  scenario: Pick<Scenario, 'name' | 'config' | 'redeploys'>,
  transport: SdkTransport = 'wire',
): Promise<LoadedDeployment> {
  const { name, config: change, redeploys } = scenario;
  const { config, artifacts } =
    change === undefined
      ? { config: base, artifacts: await loadArtifacts(base, transport) }
      : await loadChanged(change(base), name, transport);
  if (redeploys === undefined) return { config, artifacts };
  return { config, artifacts: { ...artifacts, next: await loadChanged(redeploys(config), name, transport) } };
}

async function loadChanged(config: Config, scenario: string, transport: SdkTransport): Promise<LoadedDeployment> {
  const yamlText = stringify(config, { aliasDuplicateObjects: false });
  const validConfig = requireValidConfig(parseConfig(yamlText), scenario);
  return { config: validConfig, artifacts: await loadArtifacts(validConfig, transport) };
}
