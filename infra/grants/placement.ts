import { SIDES } from '../../core/base/side.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { allowReadComputeCounts, allowReadStopping } from './compute-kinds.ts';
import { allowDatabaseAccess } from './database-kinds.ts';
import type { Grant } from './grant.ts';
import { allowReadRotation } from './rotation.ts';
import { allowReadSwitches } from './switches.ts';
import { allowReadListeners } from './traffic.ts';
import { allowObserveTrafficDrivers } from './traffic-kinds.ts';
import { allowReadWorkers } from './workers.ts';

const allowReadComputeAndTraffic = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowReadComputeCounts(deployment, SIDES),
  ...allowReadWorkers(deployment, SIDES),
  ...allowReadListeners(deployment),
  ...allowObserveTrafficDrivers(deployment),
  ...allowReadRotation(deployment),
];

/** The rights that `observePlacement` needs when lambdas/steps/guard.ts calls it, which does not read `switches`. */
export const allowReadPlacement = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowReadComputeAndTraffic(deployment),
  ...allowReadStopping(deployment, SIDES),
  ...allowDatabaseAccess('readParts', 'readMembers')(deployment),
];

export const allowReadWholePlacement = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowReadPlacement(deployment),
  ...allowReadSwitches(deployment),
];

/** The rights that `observePlacement` needs in both regions, except those for the database. */
export const allowReadNonDatabasePlacement = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowReadComputeAndTraffic(deployment),
  ...allowReadSwitches(deployment),
];
