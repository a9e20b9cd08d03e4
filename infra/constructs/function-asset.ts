import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Stack, Stage } from 'aws-cdk-lib';
import { Code } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import type { Config } from '../../core/base/config/schema.ts';
import type { EksConfig } from '../../core/compute/eks/clusters.ts';
import { embedConfigInBundle, readBuiltBundle } from '../bundles.ts';

/**
 * Returns the Lambda code for a bundle with its configuration embedded: a folder with only `index.cjs`, so that the
 * handler is `index.handler`. Functions with the same bundle share one asset. The folder is inside the synth output, so
 * that it still exists for a deployment with asset staging turned off.
 */
export function writeFunctionAsset(scope: Construct, bundleName: string, config: Config | EksConfig): Code {
  const stack = Stack.of(scope);
  const written = writtenBundles.get(stack) ?? [];
  const known = written.find((one) => one.bundleName === bundleName && one.config === config);
  const folder = known?.folder ?? writeBundle(scope, bundleName, config);
  if (known === undefined) writtenBundles.set(stack, [...written, { bundleName, config, folder }]);
  return Code.fromAsset(folder);
}

interface WrittenBundle {
  readonly bundleName: string;
  readonly config: Config | EksConfig;
  readonly folder: string;
}

/** Caches bundles per stack. Dozens of steps share the largest, and rehashing it would take a quarter of the synth time. */
const writtenBundles = new WeakMap<Stack, readonly WrittenBundle[]>();

/** Writes a bundle into a folder named after its content hash, and returns that folder. */
function writeBundle(scope: Construct, bundleName: string, config: Config | EksConfig): string {
  const text = embedConfigInBundle(readBuiltBundle(bundleName), config);
  const contentHash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const folder = join(Stage.of(scope)?.outdir ?? '', 'functions', contentHash);
  const file = join(folder, 'index.cjs');
  if (!existsSync(file)) {
    mkdirSync(folder, { recursive: true });
    // Write atomically, so that a concurrent synth never picks up a half-written file.
    const temporaryFile = `${folder}.${process.pid}`;
    writeFileSync(temporaryFile, text);
    renameSync(temporaryFile, file);
  }
  return folder;
}
