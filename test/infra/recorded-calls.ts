import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadConfigOrExample, loadScenarioDeployment } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import type { Artifacts } from '../../sandbox/world/deployment.ts';
import { listLowered } from '../../sandbox/world/modes.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { Asked } from '../../simulator/aws/policy-evaluator.ts';
import type { AssumedRole } from '../../simulator/wire.ts';
import { listSources, ROOT } from '../contract/sources.ts';
import { rehearseOrThrow } from '../sim/rehearsed.ts';
import { rightsFor, STAND_INS } from './call-rights.ts';

/** The rights that one function needed in a run, each once. */
export interface Needed extends Asked {
  /** The function's name without the prefix. */
  readonly by: string;
  /** The role in another account whose credentials the call carried; absent: the function's own. */
  readonly role?: Pick<AssumedRole, 'accountId' | 'name'>;
}

export interface Recording {
  readonly config: Config;
  readonly needed: readonly Needed[];
}

const KEPT = join(ROOT, 'dist/recorded-calls');
const PREFIX = 'muster-';

/**
 * What rights a scenario's functions needed. Kept on disk by everything that decides the outcome (bundles, machines,
 * sandbox, this translation): a run that was played already, here or by the tests of the scenarios, is not played again.
 */
export async function recordedNeeds(scenario: Scenario): Promise<Recording> {
  const kept = await findRecording(scenario);
  if (kept !== undefined) return kept;
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const { world } = await rehearseOrThrow({ scenario, seed: SEED, config, artifacts });
  return keepNeeds(scenario, config, artifacts, world);
}

/** Returns undefined if the scenario has not been played on today's code. */
export async function findRecording(scenario: Scenario): Promise<Recording | undefined> {
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
  const kept = read(fileOf(scenario));
  return kept?.stamp === stampOf(config, artifacts) ? { config, needed: kept.needed } : undefined;
}

/** The seed whose runs are kept. */
export const SEED = '1';

export function listNeeds(calls: World['calls']): readonly Needed[] {
  const found = new Map<string, Needed>();
  for (const call of calls) {
    if (!call.caller.name.startsWith(PREFIX)) continue;
    const { name, role } = call.caller;
    for (const asked of rightsFor(call, STAND_INS)) {
      const taken = role === undefined ? {} : { role: { accountId: role.accountId, name: role.name } };
      const one = { by: name.slice(PREFIX.length), ...taken, ...asked };
      found.set(JSON.stringify(one), one);
    }
  }
  return [...found.values()];
}

/** Keeps what a run needed that has just been played. */
export function keepNeeds(
  scenario: Scenario,
  config: Config,
  artifacts: Artifacts,
  world: Pick<World, 'calls' | 'updates'>,
): Recording {
  // A lower mode brings other roles. mode-calls.slow.test.ts judges the calls after its deployment.
  const isLowered = artifacts.next !== undefined && listLowered(artifacts.next.config).length > 0;
  const [until_ms = Number.POSITIVE_INFINITY] = isLowered ? world.updates.replacedAt_ms : [];
  const needed = listNeeds(world.calls.filter(({ at_ms }) => at_ms < until_ms));
  mkdirSync(KEPT, { recursive: true });
  // Renamed, so that another worker never reads half of it.
  const file = fileOf(scenario);
  const written = `${file}.${process.pid}`;
  writeFileSync(written, JSON.stringify({ stamp: stampOf(config, artifacts), needed }));
  renameSync(written, file);
  return { config, needed };
}

const fileOf = (scenario: Scenario): string => join(KEPT, `${scenario.name}.json`);

function stampOf(config: Config, { bundles, machines }: Artifacts): string {
  const bundlesDigest = bundleDigests.get(bundles) ?? hashJson(bundles);
  bundleDigests.set(bundles, bundlesDigest);
  return hashJson([ofSources(), config, machines, bundlesDigest]);
}

/** All runs of a process share their bundles, which have many megabytes. */
const bundleDigests = new WeakMap<Artifacts['bundles'], string>();

const hashJson = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

let sourcesDigest: string | undefined;
/** Read once a process: every run asks, and a thousand files take longer than some runs. */
function ofSources(): string {
  if (sourcesDigest !== undefined) return sourcesDigest;
  const hash = createHash('sha256');
  for (const { path, text } of listSources()) {
    if (/^(sandbox\/|core\/|test\/infra\/(recorded-calls|[\w-]+-rights|[\w-]+-scenarios?)\.ts$)/.test(path))
      hash.update(`${path}\n${text}`);
  }
  sourcesDigest = hash.digest('hex');
  return sourcesDigest;
}

/** Returns undefined for an unreadable recording. Then the run is played again. */
function read(file: string): { readonly stamp: string; readonly needed: readonly Needed[] } | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as { stamp: string; needed: Needed[] };
  } catch {
    return undefined;
  }
}
