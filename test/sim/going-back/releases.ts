import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Failure } from '../../../sandbox/explorer/rules/judge.ts';
import type { Setup } from '../../../sandbox/explorer/settings/settings.ts';
import type { Artifacts } from '../../../sandbox/world/deployment.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { extractPreviousRelease } from '../../released/previous.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SOURCES = ['cli', 'client', 'core', 'infra', 'lambdas', 'sandbox', 'scripts', 'simulator', 'statemachines'];
const BUILD = "await (await import('./scripts/build.ts')).buildDirect()";

let previousTree: string | undefined;

function buildPreviousRelease(): string {
  if (previousTree !== undefined) return previousTree;
  previousTree = extractPreviousRelease([...SOURCES, 'package-lock.json', 'tsconfig.json']);
  execFileSync(process.execPath, ['--input-type=module', '-e', BUILD], { cwd: previousTree });
  return previousTree;
}

export function removePreviousRelease(): void {
  if (previousTree !== undefined) rmSync(previousTree, { recursive: true });
  previousTree = undefined;
}

/** Imports a module of the previous release. `Module` is the type of the same module in this checkout. */
export const importPrevious = <Module>(file: string): Promise<Module> =>
  import(pathToFileURL(join(buildPreviousRelease(), file)).href);

function readFolder(folder: string, ending: string): Record<string, string> {
  const path = join(buildPreviousRelease(), folder);
  const names = readdirSync(path).filter((name) => name.endsWith(ending));
  return Object.fromEntries(
    names.map((name) => [name.slice(0, -ending.length), readFileSync(join(path, name), 'utf8')]),
  );
}

/** The previous release reads muster.yaml with its own parser, and so with its own defaults. */
async function loadPreviousArtifacts(text: string): Promise<Artifacts> {
  const { parseConfig } = await importPrevious<typeof import('../../../core/config/parse.ts')>('core/config/parse.ts');
  const { formatRightsConstant } = await importPrevious<typeof import('../../../infra/bundles.ts')>('infra/bundles.ts');
  const parsed = parseConfig(text);
  if (!parsed.ok) throw new Error(`the previous release refuses the file: ${JSON.stringify(parsed.failure)}`);

  const { config } = parsed.value;
  return {
    bundles: readFolder('dist/direct', '.cjs'),
    machines: readFolder('statemachines', '.asl.json'),
    constants: { MUSTER_CONFIG: JSON.stringify(config), MUSTER_RIGHTS: formatRightsConstant(config) },
  };
}

type Release = 'previous' | 'current';

export interface Deployer {
  /** Deploys a release, and throws if its deploy check refuses. `operation` is the value of `deployDuringOperation`. */
  deploy(release: Release, operation?: string): Promise<void>;
  /** Replaces the functions without the deploy check, as CloudFormation's rollback of a failed update does. */
  replace(release: Release): void;
}

/** Plays a story in one deployment, which begins with the previous release and keeps its ledger. */
export async function tellAcrossReleases(
  text: string,
  tell: (story: Story, deployer: Deployer) => Promise<void>,
  setup: Setup = {},
): Promise<Failure[]> {
  const config = parseConfigOrThrow(text);
  const { artifacts: current } = await loadWithDirectTransport(config, { name: 'story' });
  const previous = await loadPreviousArtifacts(text);
  // A simulated update deletes no function, so one that the previous release lacks keeps its code.
  const artifacts = { current, previous: { ...previous, bundles: { ...current.bundles, ...previous.bundles } } };

  let deployer: Deployer;
  const prepare = ({ deployment, updates }: World): void => {
    const { define, defineMachines } = deployment;
    let [running, coming]: [Release, Release] = ['previous', 'previous'];
    // An update passes the first deployment's artifacts, which have `next`, only to roll its check back.
    deployment.define = (_, { next }, has) => define(config, artifacts[next === undefined ? coming : running], has);
    deployment.defineMachines = () => defineMachines(config, artifacts[coming]);

    deployer = {
      async deploy(release, operation) {
        coming = release;
        const outcome = await updates.deploy(operation);
        if (!outcome.ok) throw new Error(`the deploy check of the ${release} release refuses: ${outcome.why}`);
        running = release;
      },
      replace(release) {
        define(config, artifacts[release], () => true);
        defineMachines(config, artifacts[release]);
        running = release;
      },
    };
    deployer.replace('previous');
  };
  const options = { redeploys: (same: Config) => same, setup, prepare };
  const brokenRules = await tellStory(config, (story) => tell(story, deployer), options);
  return brokenRules;
}
