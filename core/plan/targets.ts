import type { ApplicationConfig } from '../base/config/schema.ts';
import { withTarget } from '../base/config/traffic-zone.ts';
import { getTrafficMove } from '../traffic/kinds.ts';
import { orientAppForMove } from './direction.ts';
import type { Plan } from './plan.ts';

/**
 * Returns the application as the steps of an operation must use it. Its capacity, names and traffic targets come from
 * the approved plan, and steps know them from nowhere else. `configuredApp` is the rest, which the plan's hash covers
 * (core/engine/terms.ts). Today's muster.yaml changes none of it. Pure.
 */
export function applyPlanToApp(plan: Plan, configuredApp: ApplicationConfig): ApplicationConfig {
  const app = orientAppForMove(configuredApp, plan.rotation?.isOut ? { from: plan.rotation.region } : plan);
  return {
    ...app,
    services: app.services.map((service) => withPlannedCapacity(service, plan)),
    traffic: withPlannedNames(app.traffic, plan),
  };
}

type Service = ApplicationConfig['services'][number];

/** A rehearsal plans no capacity, so it uses what a promote would want. */
function withPlannedCapacity(service: Service, { capacity }: Plan): Service {
  const plannedCapacity = capacity.find((entry) => entry.service === service.name);
  if (plannedCapacity === undefined) return service;
  const { service: _, ...active } = plannedCapacity;
  return { ...service, active };
}

function withPlannedNames(traffic: ApplicationConfig['traffic'], plan: Plan): ApplicationConfig['traffic'] {
  if (getTrafficMove(plan) === undefined) return traffic;
  const { record, names = [], target } = plan.traffic;
  return { ...withTarget(traffic, 'standby', target), record, names: [...names] };
}
