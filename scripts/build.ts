import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { build, type BuildOptions as EsbuildOptions, type Metafile, type Plugin } from 'esbuild';
import type { Config } from '../core/base/config/schema.ts';
import { LAMBDA_BUNDLES } from '../core/flows/functions.ts';
import { embedConfigInBundle } from '../infra/bundles.ts';
import { directAws } from '../simulator/lambda/direct/plugin.ts';
import { absentModules } from './absent-modules.ts';
import { entryPoints, formatEntryPoint } from './entry-points.ts';
import { ROOT, unlessUnchanged, writeWhole } from './unless-unchanged.ts';

/** How every bundle is made; the bench makes its contenders so too. */
export const BUNDLING = {
  bundle: true,
  minify: true,
  platform: 'node',
  target: 'node24',
  format: 'cjs',
  // The AWS packages' ES modules can be shaken, their CommonJS cannot: half the size.
  mainFields: ['module', 'main'],
  conditions: ['module'],
  legalComments: 'none',
  logLevel: 'silent',
} as const satisfies EsbuildOptions;

export interface BuildOptions {
  readonly outdir: string;
  /** Only these bundles; all of core/flows/functions.ts when left out. */
  readonly only?: readonly string[];
  /** Besides our own, each with the file that it stands in. */
  readonly plugins?: readonly { readonly plugin: Plugin; readonly file: string }[];
}

export interface Bundle {
  readonly bundle: string;
  readonly file: string;
  readonly bytes: number;
  /** Every source file in it, relative to the repository. */
  readonly inputs: readonly string[];
  /** Bytes of it by package, once minified; `muster` is what is ours. */
  readonly packages: Readonly<Record<string, number>>;
}

/** The two sets of bundles that a package has: what is deployed, and what a rehearsal runs faster (simulator/lambda/direct). */
export const buildDeployed = (): Promise<readonly Bundle[]> => buildLambdas({ outdir: join(ROOT, 'dist/lambdas') });
export const buildDirect = (): Promise<readonly Bundle[]> =>
  buildLambdas({
    outdir: join(ROOT, 'dist/direct'),
    plugins: [{ plugin: directAws, file: 'simulator/lambda/direct/plugin.ts' }],
  });

/**
 * One CommonJS file a bundle: `<outdir>/<bundle>.cjs` from `lambdas/functions/<bundle>.ts`. CommonJS because Bolt calls `require`
 * at run time, which an ES module output refuses. The configuration is left open: infra/bundles.ts joins it, so that one
 * build serves every muster.yaml. What has not changed since the last build is left as it is.
 */
export async function buildLambdas({ outdir, only, plugins = [] }: BuildOptions): Promise<readonly Bundle[]> {
  const names = only ?? LAMBDA_BUNDLES;
  const rules = [...RULES, ...plugins.map(({ file }) => file)];

  await mkdir(outdir, { recursive: true });
  await removeFormerBundles(outdir);

  return unlessUnchanged(join(outdir, '.build.json'), [names, rules], async () => {
    const { metafile, outputFiles } = await build({
      absWorkingDir: ROOT,
      entryPoints: names.map((name) => ({ in: formatEntryPoint(name), out: name })),
      outdir,
      outExtension: { '.js': '.cjs' },
      ...BUNDLING,
      metafile: true,
      write: false,
      plugins: [entryPoints, absentModules, ...plugins.map(({ plugin }) => plugin)],
    });
    await Promise.all(outputFiles.map(({ path, contents }) => writeWhole(path, contents)));
    const bundles = bundlesOf(metafile, outdir, names);
    const sources = new Set(bundles.flatMap(({ inputs }) => inputs));
    return { result: bundles, inputs: [...sources, ...rules], outputs: bundles.map(({ file }) => file) };
  });
}

/**
 * `npm pack` takes every bundle in the folder, also that of a function which no longer exists. The folder is never emptied,
 * because another process may be reading or writing a current bundle.
 */
async function removeFormerBundles(outdir: string): Promise<void> {
  const current = LAMBDA_BUNDLES.map((bundle) => `${bundle}.cjs`);
  const former = (await readdir(outdir)).filter((name) => name.endsWith('.cjs') && !current.includes(name));
  await Promise.all(former.map((name) => rm(join(outdir, name), { force: true })));
}

/** The deployed bundles with a configuration, in a folder of their own: for whatever loads them as files. */
export async function buildConfigured(config: Config, outdir: string): Promise<readonly Bundle[]> {
  const bundles = await buildDeployed();
  await mkdir(outdir, { recursive: true });
  return Promise.all(
    bundles.map(async (each) => {
      const text = embedConfigInBundle(await readFile(each.file, 'utf8'), config);
      const file = join(outdir, `${each.bundle}.cjs`);
      await writeWhole(file, text);
      const bytes = Buffer.byteLength(text);
      const packages = bytes === each.bytes ? each.packages : { ...each.packages, 'muster.yaml': bytes - each.bytes };
      return { ...each, file, bytes, packages };
    }),
  );
}

const RULES = ['package-lock.json', 'scripts/build.ts', 'scripts/absent-modules.ts', 'scripts/entry-points.ts'];

function bundlesOf(metafile: Metafile, outdir: string, names: readonly string[]): readonly Bundle[] {
  return names.map((bundle) => {
    const output = Object.values(metafile.outputs).find((each) => each.entryPoint === formatEntryPoint(bundle));
    if (output === undefined) throw new Error(`esbuild wrote nothing for lambdas/functions/${bundle}.ts`);
    const inputs = Object.keys(output.inputs).filter((path) => !/^(entry|absent(-\w+)?):/.test(path));
    return { bundle, file: join(outdir, `${bundle}.cjs`), bytes: output.bytes, inputs, packages: packagesOf(output) };
  });
}

function packagesOf({ inputs }: Metafile['outputs'][string]): Readonly<Record<string, number>> {
  const bytes: Record<string, number> = {};
  for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
    const name = packageOf(path);
    bytes[name] = (bytes[name] ?? 0) + bytesInOutput;
  }
  return bytes;
}

/** Returns `@b/c` for `node_modules/a/node_modules/@b/c/d.js`, and `muster` for our own files and stand-ins. */
const packageOf = (path: string): string => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? 'muster';

if (import.meta.main) {
  for (const { bundle, bytes } of await buildDeployed()) {
    console.log(`dist/lambdas/${bundle}.cjs  ${(bytes / 1000).toFixed(0)} KB`);
  }
}
