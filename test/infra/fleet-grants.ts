import type { Config } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import type { Grant } from '../../infra/grants/grant.ts';
import { getFunctionGrants } from '../../infra/grants.ts';

const ARNS = {
  secretArns: { signing: 'signing', botToken: 'bot-token', selfTest: 'self-test' },
  macKeyArn: 'mac-key',
  dataKeyArn: 'data-key',
  streamArn: 'stream',
  archiveBucketArn: 'archive',
  deadLetterQueueArn: 'dropped',
};

/** Returns the grants of each function's role, without a synth. */
export const listRoleGrants = (config: Config): readonly (readonly Grant[])[] =>
  MAIN_FUNCTIONS.map((spec) => getFunctionGrants(spec, createDeploymentTarget(config), ARNS));

/** Returns each right once, as `action resource conditions`, sorted. */
export const listRights = (grants: readonly Grant[]): readonly string[] =>
  [
    ...new Set(
      grants.flatMap(({ actions, resources, conditions = {} }) =>
        actions.flatMap((action) => resources.map((arn) => `${action} ${arn} ${JSON.stringify(conditions)}`)),
      ),
    ),
  ].sort();
