import { readFile } from 'node:fs/promises';
import { brotliDecompressSync } from 'node:zlib';
import { LAMBDA_BUNDLES } from '../core/operations/functions.ts';
import { resolvePackagePath } from '../infra/package-path.ts';

/** Defined in a package alone (scripts/build-cli.ts): it has all that is built, and nothing to build with. */
declare const MUSTER_IS_PACKAGED: true | undefined;

/**
 * How the functions' AWS calls travel in the sandbox. `wire`: by the SDK over HTTP, in the bundles that are deployed.
 * `direct`: without, in bundles of their own (simulator/lambda/direct); the same run, and several times as fast.
 */
export type SdkTransport = 'wire' | 'direct';

/** In a checkout, builds the bundles of which a source has changed. */
export async function ensureBuilt(transport: SdkTransport): Promise<void> {
  // In this form esbuild leaves the build itself out of the package.
  if (typeof MUSTER_IS_PACKAGED === 'undefined') {
    const { buildDeployed, buildDirect } = await import('../scripts/build.ts');
    await (transport === 'direct' ? buildDirect() : buildDeployed());
  }
}

const bundleCache = new Map<SdkTransport, Promise<Readonly<Record<string, string>>>>();

/** The text of each bundle, without a configuration. Read once a process: a test file plays dozens of scenarios. */
export function loadBundles(transport: SdkTransport): Promise<Readonly<Record<string, string>>> {
  const texts = bundleCache.get(transport) ?? ensureBuilt(transport).then(() => readBundles(transport));
  bundleCache.set(transport, texts);
  return texts;
}

async function readBundles(transport: SdkTransport): Promise<Readonly<Record<string, string>>> {
  if (transport === 'wire') return readTextFiles('dist/lambdas', LAMBDA_BUNDLES, '.cjs');
  if (typeof MUSTER_IS_PACKAGED === 'undefined') return readTextFiles('dist/direct', LAMBDA_BUNDLES, '.cjs');
  return JSON.parse(brotliDecompressSync(await readFile(resolvePackagePath('dist/direct.json.br'))).toString());
}

/** The files of the page that `muster sandbox --browser` serves, by name. */
export async function loadSandboxPage(): Promise<Readonly<Record<string, string>>> {
  if (typeof MUSTER_IS_PACKAGED === 'undefined') {
    const { buildBrowser } = await import('../scripts/build-browser.ts');
    await buildBrowser();
  }
  return readTextFiles('dist/browser', ['index.html', 'main.js', 'main.css']);
}

async function readTextFiles(
  folder: string,
  names: readonly string[],
  extension = '',
): Promise<Readonly<Record<string, string>>> {
  const texts = await Promise.all(
    names.map(
      async (name) => [name, await readFile(resolvePackagePath(`${folder}/${name}${extension}`), 'utf8')] as const,
    ),
  );
  return Object.fromEntries(texts);
}
