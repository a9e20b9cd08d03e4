import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { collectFromSides, type Grant, grantIfAnyResource } from './grant.ts';

/** The rights that a drill needs besides those of a promote. `drill` of muster.yaml names each resource. */

/** The right to invoke exactly the Lambda functions in the standby that `drill.smokeTests` names. */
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
