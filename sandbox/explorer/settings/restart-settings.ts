import type { DeploymentConfiguration } from '@aws-sdk/client-ecs';
import type { SeedChanges } from '../../world/seed-changes.ts';
import { define, inShop, oneIn, type Setting, type Setup } from './define-setting.ts';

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

const runsOnEcs = ({ ec2, driver, noServices, lambda }: Setup): boolean =>
  (ec2 ?? driver ?? noServices ?? lambda) === undefined;

export const RESTART_SETTINGS: Readonly<Record<string, Setting>> = {
  /** The file has no `restartTasks`, where the example has `false`. */
  restartUnset: define({
    values: oneIn(2),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { restartTasks }) => restartTasks === undefined,
    configure: inShop(() => ({ restartTasks: undefined })),
  }),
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
    fits: (_, setup) => ('restartTasks' in setup || 'restartUnset' in setup) && runsOnEcs(setup),
    seed: (value) => WEB_DEPLOYMENTS[value],
  }),
  /** Only a rolling restart ends such connections in time, and only in a move's target. Only a test write shows them. */
  poolsKeepReadOnly: define({
    values: oneIn(2),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, setup) =>
      ('restartTasks' in setup || 'restartUnset' in setup) &&
      runsOnEcs(setup) &&
      setup['acceptedRisk'] !== 'test-write' &&
      ['webDeployment', 'servesBoth', 'bothDials', 'mode'].every((key) => !(key in setup)),
    seed: () => ({ poolsKeepReadOnly: true }),
  }),
};
