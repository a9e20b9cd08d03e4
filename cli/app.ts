import { parseArgs } from 'node:util';
import type { App } from 'aws-cdk-lib';
import { printNote } from '../client/layout.ts';
import type { Config } from '../core/base/config/schema.ts';
import { formatDeployCommand } from '../core/base/printed-commands.ts';
import { InvalidConfigError } from '../infra/config-file.ts';
import { listTemplateLimitProblems, NO_RESOURCE_LIMIT_CONTEXT } from '../infra/limits.ts';
import { createMusterApp } from '../infra/muster-app.ts';
import { ensureBuilt } from './built.ts';
import { readConfig } from './config-file.ts';
import { printHelp, runWithUsageErrors, UsageError } from './usage.ts';

const USAGE = `usage: muster app [--config muster.yaml]

  Describes the stacks of muster.yaml to CDK, which calls it (cdk.json). Type '${formatDeployCommand()}' instead.
  --config FILE     another muster.yaml

exit status: 0 described, 1 CloudFormation would refuse it, 2 wrong usage`;

/** Creates the CDK app. Its output goes to CDK_OUTDIR, which the CDK CLI sets, or else to CDK's default, `cdk.out`. */
function createApp(config: Config): App {
  try {
    return createMusterApp(config, {
      outdir: process.env['CDK_OUTDIR'] ?? 'cdk.out',
      context: NO_RESOURCE_LIMIT_CONTEXT,
    }).app;
  } catch (error) {
    // A context flag of `cdk deploy` has a value that is invalid for its configuration key.
    if (error instanceof InvalidConfigError) throw new UsageError(error.message);
    throw error;
  }
}

export function appCommand(args: readonly string[]): Promise<number> {
  return runWithUsageErrors('app', USAGE, async () => {
    const { values } = parseArgs({
      args: [...args],
      options: {
        config: { type: 'string', default: 'muster.yaml' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    if (values.help === true) {
      printHelp(USAGE);
      return 0;
    }
    const config = await readConfig(values.config);
    await ensureBuilt('wire');
    const { stacks } = createApp(config).synth();
    const limitProblems = listTemplateLimitProblems(stacks, config.deployment.resourcePrefix);
    for (const problem of limitProblems) printNote(`muster app: ${problem}`);
    return limitProblems.length === 0 ? 0 : 1;
  });
}
