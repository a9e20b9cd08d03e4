import { OWN_STEP_POINTS, type OwnStepPoint } from '../../core/base/config/own-steps.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { listOwnStepRegions } from '../../core/plan/own-steps.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { allowReadFollower } from './database-kinds.ts';
import { type Grant, grantIfAnyResource, listApplications, mapApplications, unique } from './grant.ts';

/** Returns the ARNs of the team's function in `steps.<point>`, one for each region in which it runs. */
function listOwnStepFunctionArns(app: ApplicationConfig, point: OwnStepPoint): readonly string[] {
  const step = app.steps?.[point];
  if (step?.function === undefined) return [];
  return listOwnStepRegions(step, app).map((region) => buildArn('lambda', region, `function:${step.function}`));
}

const allowInvokeOwnStepFunctions = (
  sid: string,
  apps: readonly ApplicationConfig[],
  point: OwnStepPoint,
): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions: ['lambda:InvokeFunction'],
    resources: unique(apps.flatMap((app) => listOwnStepFunctionArns(app, point))),
  });

export const allowCheckOwnStepFunctions = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'FindOwnFunctions',
    actions: ['lambda:GetFunctionConcurrency'],
    isReadOnly: true,
    resources: unique(
      listApplications(deployment).flatMap((app) =>
        OWN_STEP_POINTS.flatMap((point) => listOwnStepFunctionArns(app, point)),
      ),
    ),
  });

/** Lets the step for one extension point invoke only the team's functions that are configured in `steps.<point>`. */
export const allowRunOwnStep =
  (point: OwnStepPoint) =>
  (deployment: DeploymentTarget): readonly Grant[] =>
    allowInvokeOwnStepFunctions('RunOwnStep', listApplications(deployment), point);

/** In a failback, this step first checks home's database (lambdas/steps/follower-check.ts). */
export const allowRunOwnCapacityStep = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowRunOwnStep('capacity')(deployment),
  ...allowReadFollower(mapApplications(deployment, (app) => (app.steps?.capacity ? app : undefined))),
];

export const allowUndoOwnCapacityStep = (deployment: DeploymentTarget): readonly Grant[] =>
  allowInvokeOwnStepFunctions(
    'UndoOwnCapacity',
    listApplications(deployment).filter(({ steps }) => steps?.capacity?.undo),
    'capacity',
  );
