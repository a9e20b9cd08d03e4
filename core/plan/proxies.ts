import { needsWritesStopped } from '../data/kinds.ts';
import type { Topology } from './placement/topology.ts';
import type { Plan, PlanFacts } from './plan.ts';

export const formatProxyNames = (names: readonly string[]): string => `proxy ${names.join(' and the proxy ')}`;

export const planProxies = ({ formerProxies = [] }: Topology): Pick<Plan, 'proxies'> =>
  formerProxies.length === 0 ? {} : { proxies: formerProxies };

/** A proxy keeps idle connections for a day, so only a person can end the wait for the old database's clients. */
export const toIdlePoolFacts = (
  plan: Plan,
  { oldWriterProxies = [] }: Topology,
): Pick<PlanFacts, 'isDowntimeOpen' | 'oldWriterProxies'> =>
  oldWriterProxies.length > 0 && needsWritesStopped(plan) ? { oldWriterProxies, isDowntimeOpen: true } : {};

export function listIdlePoolWarnings(plan: Plan, topology: Topology): readonly string[] {
  const { oldWriterProxies: names } = toIdlePoolFacts(plan, topology);
  if (names === undefined) return [];
  return [
    `The move will pause for a Skip, because the ${formatProxyNames(names)} stays connected in ${plan.from}. It hides whether other clients write to that database. Users are down meanwhile, so stay at hand.`,
  ];
}
