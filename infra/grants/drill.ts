import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { collectFromSides, type Grant, grantIfAnyResource } from './grant.ts';

/** The rights that a rehearsal needs besides those of a promote. `drill` of muster.yaml names each resource. */

/** The team's own functions in the standby that are smoke tests, and no other. */
export const allowRunSmokeTests = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'RunSmokeTests',
    actions: ['lambda:InvokeFunction'],
    resources: collectFromSides(deployment, ['standby'], ({ drill, standby }) =>
      (drill?.smokeTests ?? []).flatMap((test) =>
        test.kind === 'lambda' ? [buildArn('lambda', standby, `function:${test.function}`)] : [],
      ),
    ),
  });
