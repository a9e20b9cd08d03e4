import { toNameStem } from '../../core/base/name-stem.ts';
import { discoverApps } from './discover-apps.ts';
import type { DiscoveredApp } from './discovered-app.ts';
import type { Inventory } from './inventory.ts';
import { claimUniqueName, toConfigKey } from './names.ts';

interface NamedApp {
  readonly app: DiscoveredApp;
  readonly name: string;
}

export function nameApps(apps: readonly DiscoveredApp[]): readonly NamedApp[] {
  const takenNames = new Set<string>();
  return apps.map((app) => ({ app, name: claimUniqueName(toConfigKey(app.title), takenNames) }));
}

/**
 * Replaces a name that no draft has by the drafts of the workload that it names, such as an ECS cluster. A pipeline's
 * `--leave-out` then survives a second load balancer, which renames the drafts. Unknown names stay.
 */
export function expandWorkloadNames(given: readonly string[], inventory: Inventory): readonly string[] {
  if (given.length === 0) return given;
  const named = nameApps(discoverApps(inventory));
  const toStem = (name: string): string => toNameStem(name, [inventory.home.region, inventory.standby.region]);
  const expand = (word: string): readonly string[] => {
    const findDrafts = (matches: (workload: string) => boolean): readonly NamedApp[] =>
      named.filter(({ app }) => app.workloadName !== undefined && matches(app.workloadName));
    const candidates = [
      named.filter(({ name }) => name === word),
      findDrafts((workload) => [workload, toConfigKey(workload)].includes(word)),
      findDrafts((workload) => toConfigKey(toStem(workload) || workload) === word),
      // The name may keep some of the workload's words for its region or side, but add none.
      findDrafts((workload) => toStem(word) !== '' && toStem(workload) === toStem(word) && hasAllWords(workload, word)),
    ];
    return candidates.find((drafts) => drafts.length > 0)?.map(({ name }) => name) ?? [word];
  };
  return [...new Set(given.flatMap(expand))];
}

const hasAllWords = (workload: string, name: string): boolean =>
  name.split('-').every((word) => toNameWords(workload).includes(word));

const toNameWords = (name: string): readonly string[] => name.toLowerCase().split(/[^a-z0-9]+/);
