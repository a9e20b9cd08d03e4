import { existsSync, readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { Config } from '../core/base/config/schema.ts';
import type { EksConfig } from '../core/compute/eks/clusters.ts';
import { resolvePackagePath } from './package-path.ts';
import { listPromoteRights } from './promote-rights.ts';

/** Defined only in the package (scripts/build-cli.ts). */
declare const MUSTER_IS_PACKAGED: true | undefined;

type BundleTexts = Readonly<Record<string, string>>;

/** Returns a folder of bundles, which the package has as one compressed file. */
export const readPackedBundles = (folder: 'lambdas' | 'direct'): BundleTexts =>
  JSON.parse(brotliDecompressSync(readFileSync(resolvePackagePath(`dist/${folder}.json.br`))).toString());

let packedBundles: BundleTexts | undefined;

/** The bundle of a function as scripts/build.ts made it, without a configuration. */
export function readBuiltBundle(bundleName: string): string {
  if (typeof MUSTER_IS_PACKAGED !== 'undefined') packedBundles ??= readPackedBundles('lambdas');
  const packed = packedBundles?.[bundleName];
  if (packed !== undefined) return packed;

  const file = resolvePackagePath(`dist/lambdas/${bundleName}.cjs`);
  if (!existsSync(file)) throw new Error(`the bundle ${bundleName} is not built: run \`npm run build\` first`);
  return readFileSync(file, 'utf8');
}

/**
 * Prepends the constant MUSTER_CONFIG, which lambdas/base/config.ts declares, to a bundle. A bundle that does not use
 * the constant stays unchanged, so that editing muster.yaml does not redeploy it.
 */
export function embedConfigInBundle(source: string, config: Config | EksConfig): string {
  if (!source.includes('MUSTER_CONFIG')) return source;
  const rights =
    'people' in config && source.includes('MUSTER_RIGHTS')
      ? `const MUSTER_RIGHTS=${formatRightsConstant(config)};`
      : '';
  const declaration = `const MUSTER_CONFIG=${JSON.stringify(config)};${rights}`;
  return source.replace(/^("use strict";)?/, (directive) => directive + declaration);
}

/** Reverses `embedConfigInBundle`, also for the bundle of an earlier release. Throws if it has no configuration. */
export const findEmbeddedConfig = (bundle: string): Config =>
  JSON.parse(/const MUSTER_CONFIG=([^";]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^";]*)*);/.exec(bundle)?.[1] ?? '');

const rightsConstants = new WeakMap<Config, string>();

/** Returns MUSTER_RIGHTS as a string literal of JSON, so that a function need not parse it during its cold start. */
export function formatRightsConstant(config: Config): string {
  const constant = rightsConstants.get(config) ?? JSON.stringify(JSON.stringify(listPromoteRights(config)));
  rightsConstants.set(config, constant);
  return constant;
}
