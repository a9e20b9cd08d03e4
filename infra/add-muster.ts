import type { Stack, Stage } from 'aws-cdk-lib';
import { loadConfigFile } from './config-file.ts';
import { addMusterStacks, listMusterStacks } from './muster-app.ts';

export interface MusterOptions {
  /** Relative to the folder where CDK runs. Default: `muster.yaml`. */
  readonly config?: string;
}

/**
 * Adds Muster's stacks to a CDK app of your own, as `muster app` makes them: with the same ids and names, and with tags on
 * these stacks alone. Returns them, the stack `Muster` first. Throws an error that names every problem of the configuration.
 */
export function addMuster(app: Stage, options: MusterOptions = {}): readonly Stack[] {
  return listMusterStacks(addMusterStacks(app, loadConfigFile(options.config ?? 'muster.yaml')));
}
