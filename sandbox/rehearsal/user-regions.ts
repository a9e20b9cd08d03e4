import type { GetHealthCheckResponse, ResourceRecordSet } from '@aws-sdk/client-route-53';
import { getHostToResolve } from '../../core/aws/alias.ts';
import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { authoritativeAnswer } from '../../simulator/aws/services/route-53/answers.ts';
import type { DnsView } from '../../simulator/aws/services/route-53/view.ts';
import type { RunningApplication } from '../world/applications.ts';
import { createDirectReader } from '../world/kinds/site.ts';
import { readTrafficLeadsTo } from '../world/traffic-switches.ts';
import type { World } from '../world/world.ts';
import { recordsOf } from './led.ts';

/** Draws from one end of the range to the other, so that every weight above 0 of two sets is chosen once. */
const DRAWS = [0, 0.2, 0.4, 0.6, 0.8, 1 - 1e-9];
/** Users on other continents, for the default of geolocation sets. */
const FAR_REGIONS = ['sa-east-1', 'ap-southeast-2'];
const MAX_CNAME_DEPTH = 8;

function resolveAtNameServers(view: DnsView, name: string, at_ms: number, from: string, depth = 0): readonly string[] {
  return authoritativeAnswer(view, name, 'A', at_ms, from).records.flatMap(({ type, data }) => {
    if (type !== 'CNAME') return data;
    return depth < MAX_CNAME_DEPTH ? resolveAtNameServers(view, data, at_ms, from, depth + 1) : [];
  });
}

/** Returns every region to which Route 53 sends any user now, home first. */
export function listUserRegions(
  world: World,
  { config: app, application }: Pick<RunningApplication, 'config' | 'application'>,
): readonly string[] {
  const now_ms = world.clock.now_ms();
  const askers = [...app.verify.resolvers, ...[app.home, app.standby, ...FAR_REGIONS].map((one) => `platform/${one}`)];
  const regions = DRAWS.flatMap((draw) => {
    const view = { ...world.route53.view, draw: () => draw };
    return askers
      .flatMap((from) => resolveAtNameServers(view, getHostToResolve(app), now_ms, from))
      .map((address) => application.regionOf(address, now_ms));
  });
  regions.push(application.trafficSwitch?.findRegion(now_ms, true));
  return [app.home, app.standby].filter((region) => regions.includes(region));
}

/** Returns whether a health check of the application's record sets, or a child of one, is disabled, or a serving standby's dial is 0. */
export function isPinned(world: World, running: RunningApplication): boolean {
  const leadsTo = readTrafficLeadsTo(running.config, running.services, world.switchStandIns);
  if (leadsTo !== undefined) return servesBoth(running.config) && !leadsTo.includes(running.config.standby);
  const { route53 } = world.accounts.of(running.config);
  const read = createDirectReader(world, running)<GetHealthCheckResponse>;
  const isDisabled = (HealthCheckId: string | undefined): boolean => {
    if (HealthCheckId === undefined || !route53.hasCheck(HealthCheckId)) return false;
    const check = read(ROUTE_53_REGION, route53.service, 'GetHealthCheck', { HealthCheckId }).HealthCheck;
    return (
      check?.HealthCheckConfig?.Disabled === true ||
      (check?.HealthCheckConfig?.ChildHealthChecks ?? []).some(isDisabled)
    );
  };
  const sets = recordsOf(world, running, world.clock.now_ms()) as readonly ResourceRecordSet[];
  return sets.some(({ HealthCheckId }) => isDisabled(HealthCheckId));
}
