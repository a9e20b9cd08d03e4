import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import type { Team } from './team.ts';

/** The standby passes its health checks and test writes, but fails every other page. */
export const breakPages = (team: Team): void =>
  team.failRequests(({ isStandby, isProbe, isWrite }) => isStandby && !isProbe && !isWrite && 500);

export function breakStart({ app }: Team): void {
  for (const service of app.config.services)
    getComputeKind(service).setStartFailure(app, service, 'standby', 'Capacity is unavailable at this time.');
}

export const removeQuota = ({ app, world }: Team): void =>
  world.services.quotas.seedQuota(app.config.standby, 'fargate', 'L-3032A538', 0);

/** Lets every request to the standby fail, for long enough that the watch reports it. */
export const failStandby =
  (status: number) =>
  (team: Team): Promise<void> => {
    team.failRequests(({ isStandby }) => isStandby && status);
    return team.pass(270);
  };
