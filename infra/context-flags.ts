import type { Stage } from 'aws-cdk-lib';
import * as v from 'valibot';
import { DeploymentSchema } from '../core/base/config/deployment.ts';
import type { Config } from '../core/base/config/schema.ts';
import { InvalidConfigError } from './config-file.ts';

type DeploymentConfig = Config['deployment'];

/** The flags `-c NAME=VALUE` of the first release, each with the key of `deployment` that came after it. */
const DEPLOYMENT_CONTEXT_FLAGS = {
  email: { key: 'alarmEmail', schema: DeploymentSchema.entries.alarmEmail },
  // Any text that leads people to it, as it always was.
  runbook: { key: 'runbookUrl', schema: v.string() },
  warm: {
    key: 'warmReceiver',
    schema: v.pipe(
      v.picklist(['yes', 'true', 'no', 'false'], 'write yes or no'),
      v.transform((input) => input === 'yes' || input === 'true'),
    ),
  },
} as const;

/** A value that `cdk deploy -c NAME=VALUE` gives to one deployment. */
export function getContextFlag(app: Stage, name: string): string | undefined {
  const value: unknown = app.node.tryGetContext(name);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/**
 * `deploymentConfig` of muster.yaml, with what the flags say instead. Each flag is reported on the standard error. Throws InvalidConfigError if
 * a flag has a value that its key cannot have.
 */
export function applyContextFlags(app: Stage, deploymentConfig: DeploymentConfig): DeploymentConfig {
  const overrides = Object.entries(DEPLOYMENT_CONTEXT_FLAGS).flatMap(([name, { key, schema }]) => {
    const input = getContextFlag(app, name);
    if (input === undefined) return [];
    const parsed = v.safeParse(schema, input);
    if (!parsed.success) throw new InvalidConfigError(`-c ${name}=${input}: ${parsed.issues[0].message}`);
    console.error(
      `muster: -c ${name}=${input} sets deployment.${key} for this deployment only. To keep it, write the key into muster.yaml.`,
    );
    return [[key, parsed.output] as const];
  });
  return { ...deploymentConfig, ...Object.fromEntries(overrides) };
}
