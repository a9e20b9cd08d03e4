import type { DeploymentConfiguration } from '@aws-sdk/client-ecs';
import type { SeedChanges } from '../../world/seed-changes.ts';
import { define, type Setting } from './define-setting.ts';

const shiftWeb = (web: DeploymentConfiguration): SeedChanges => ({
  blueGreen: ['web'],
  deploymentConfigurations: { web },
});

/** The ways in which a team deploys the ECS service `web`. */
export const WEB_DEPLOYMENTS = {
  rolling: {},
  'blue-green': shiftWeb({ strategy: 'BLUE_GREEN', bakeTimeInMinutes: 5 }),
  hook: shiftWeb({
    strategy: 'BLUE_GREEN',
    bakeTimeInMinutes: 1,
    lifecycleHooks: [{ lifecycleStages: ['POST_SCALE_UP'] }],
  }),
  linear: shiftWeb({
    strategy: 'LINEAR',
    bakeTimeInMinutes: 1,
    linearConfiguration: { stepPercent: 50, stepBakeTimeInMinutes: 1 },
  }),
  canary: shiftWeb({
    strategy: 'CANARY',
    bakeTimeInMinutes: 1,
    canaryConfiguration: { canaryPercent: 10, canaryBakeTimeInMinutes: 1 },
  }),
  codedeploy: { codeDeploy: ['web'] },
  external: { externalController: ['web'] },
} as const satisfies Record<string, SeedChanges>;

export const RESTART_SETTINGS: Readonly<Record<string, Setting>> = {
  webDeployment: define<keyof typeof WEB_DEPLOYMENTS>({
    values: [
      'rolling',
      'rolling',
      'blue-green',
      'blue-green',
      'blue-green',
      'hook',
      'linear',
      'canary',
      'codedeploy',
      'external',
    ],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { restartTasks, ec2, driver, noServices }) =>
      restartTasks === true && (ec2 ?? driver ?? noServices) === undefined,
    seed: (value) => WEB_DEPLOYMENTS[value],
  }),
};
