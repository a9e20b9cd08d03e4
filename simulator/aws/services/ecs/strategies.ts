import type { DeploymentConfiguration, LoadBalancer } from '@aws-sdk/client-ecs';

const MINUTE_MS = 60_000;
/** A real hook takes as long as the team's function does. */
const HOOK_MS = MINUTE_MS;

export const getDefaultStrategy = (loadBalancers: readonly LoadBalancer[]): DeploymentConfiguration =>
  loadBalancers.some((one) => one.advancedConfiguration?.alternateTargetGroupArn !== undefined)
    ? { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 0 }
    : {};

/** Returns for how long the old tasks keep traffic after the new ones are ready. */
export function getShiftTime_ms({
  canaryConfiguration,
  linearConfiguration,
  lifecycleHooks = [],
}: DeploymentConfiguration): number {
  const { stepPercent = 100, stepBakeTimeInMinutes = 0 } = linearConfiguration ?? {};
  const linear_minutes = (Math.ceil(100 / stepPercent) - 1) * stepBakeTimeInMinutes;
  const canary_minutes = canaryConfiguration?.canaryBakeTimeInMinutes ?? 0;
  return (linear_minutes + canary_minutes) * MINUTE_MS + lifecycleHooks.length * HOOK_MS;
}

/** Returns for how long the old tasks keep running after the traffic has left them. */
export const getBakeTime_ms = ({ bakeTimeInMinutes = 0 }: DeploymentConfiguration): number =>
  bakeTimeInMinutes * MINUTE_MS;
